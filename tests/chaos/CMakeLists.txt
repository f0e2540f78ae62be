# The judge of the histories that the chaos tests record; the tests themselves are programs to be
# run against the built troupe (README.md).
add_library(tests_chaos STATIC history.cpp)
target_link_libraries(tests_chaos PUBLIC chaos_linearizability config_base nlohmann_json::nlohmann_json)

add_executable(check-history check_history.cpp)
target_link_libraries(check-history PRIVATE tests_chaos)

add_test(NAME chaos_judges COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/actors_test.py)
add_test(NAME chaos_watch_judge COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/watch_test.py)
