# Static pods and their mirrors.
troupe_module(actors_kubelet_statics
  SOURCES manifest.cpp mirror.cpp folder.cpp keeper.cpp
  USES actors_kubelet api_rules api_patch api_auth)
