troupe_module(store_seal SOURCES keyring.cpp USES store_base LINKS OpenSSL::Crypto)
# Apart, so that a replica does not link the codecs.
troupe_module(store_seal_configuration SOURCES configuration.cpp resources.cpp
  USES store_seal config_codec config_schema LINKS nlohmann_json::nlohmann_json)
