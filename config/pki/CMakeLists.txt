troupe_module(config_pki
  SOURCES adoption.cpp algorithm.cpp authority.cpp certificate.cpp cluster.cpp files.cpp jwt.cpp key.cpp
          ownership.cpp signing_request.cpp socket_bio.cpp tls.cpp
  USES config_base config_codec LINKS OpenSSL::SSL OpenSSL::Crypto nlohmann_json::nlohmann_json)
