troupe_protocol(runtime_csi_proto csi registration)
troupe_module(runtime_csi SOURCES plugin.cpp registry.cpp refusals.cpp USES config_base config_pki)
target_link_libraries(runtime_csi PRIVATE runtime_cri runtime_csi_proto)
