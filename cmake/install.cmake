# What `cmake --install build/release` puts below CMAKE_INSTALL_PREFIX: the program, its units, man page,
# completion, pages, and a directory for settings. scripts/package packs the same.
include(GNUInstallDirs)

install(TARGETS troupe RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})

foreach(unit troupe-master troupe-node)
  configure_file(packaging/${unit}.service.in ${PROJECT_BINARY_DIR}/packaging/${unit}.service @ONLY)
  install(FILES ${PROJECT_BINARY_DIR}/packaging/${unit}.service DESTINATION lib/systemd/system)
endforeach()

install(CODE "execute_process(COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/packaging/man_page.py
  ${PROJECT_SOURCE_DIR}/docs/commands.md ${PROJECT_BINARY_DIR}/packaging/troupe.1 COMMAND_ERROR_IS_FATAL ANY)")
install(FILES ${PROJECT_BINARY_DIR}/packaging/troupe.1 DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES packaging/troupe.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions
  RENAME troupe)
install(FILES packaging/master.env packaging/node.env DESTINATION ${CMAKE_INSTALL_FULL_SYSCONFDIR}/troupe
  PERMISSIONS OWNER_READ OWNER_WRITE) # they hold join tokens
install(DIRECTORY docs/ DESTINATION ${CMAKE_INSTALL_DOCDIR} FILES_MATCHING PATTERN "*.md"
  PATTERN "adr" EXCLUDE PATTERN "pictures" EXCLUDE)
