# The judges of the scripts; these are run against the built troupe (README.md).
add_test(NAME chaos_judges COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/actors_test.py)
add_test(NAME chaos_watch_judge COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/watch_test.py)
