troupe_test(unit_actors_main PCH SOURCES layout_test.cpp trace_view_test.cpp join/token_test.cpp join/protocol_test.cpp
          masters_test.cpp renewal_test.cpp certificates_test.cpp spoiled_files_test.cpp join/admission_test.cpp link_trouble_test.cpp
  ALONE join/protocol_test.cpp
  USES actors_main actors_kernel_simulated)
troupe_test(unit_actors_main_install SOURCES install_test.cpp USES actors_main_install)
troupe_test(unit_main_address SOURCES address/choice_test.cpp address/election_test.cpp USES main_address)

troupe_test(unit_main_figures SOURCES figures_test.cpp USES main_figures LINKS nlohmann_json::nlohmann_json)
