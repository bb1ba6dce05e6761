# What `cmake --install` installs, and the Debian package that CPack makes of it.
include(GNUInstallDirs)
find_program(GUCCHO_PYTHON python3 REQUIRED)
set(package_files ${CMAKE_SOURCE_DIR}/deploy/package)
set(generated ${CMAKE_BINARY_DIR}/generated)

install(TARGETS guccho guccho-node guccho-operator)
install(PROGRAMS ${CMAKE_BINARY_DIR}/${GUCCHO_RUNTIME_FOLDER}/libstdc++.so.6 DESTINATION ${GUCCHO_RUNTIME_FOLDER})
install(FILES ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/kubectl-guccho TYPE BIN)  # a link to guccho
# Made while installing, since only then the prefix is known.
install(CODE "execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND \"${GUCCHO_PYTHON}\" \"${package_files}/generate.py\"
  \"${CMAKE_RUNTIME_OUTPUT_DIRECTORY}\" \"\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_BINDIR}\" \"${generated}\")")
install(DIRECTORY ${generated}/man1 TYPE MAN)
install(DIRECTORY ${generated}/completions DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion)
install(DIRECTORY ${generated}/system DESTINATION lib/systemd)
install(DIRECTORY deploy/manifests/samples DESTINATION ${CMAKE_INSTALL_DATADIR}/guccho)
install(DIRECTORY deploy/helm/guccho-operator/files/dashboards/ DESTINATION ${CMAKE_INSTALL_DATADIR}/guccho/grafana)
install(FILES deploy/helm/guccho-operator/files/alerts.yaml DESTINATION ${CMAKE_INSTALL_DATADIR}/guccho/prometheus)
install(DIRECTORY docs TYPE DOC)
install(FILES README.md ARCHITECTURE.md CHANGELOG.md CONTRIBUTING.md SECURITY.md TYPE DOC)
install(FILES LICENSE TYPE DOC RENAME copyright)

set(CPACK_GENERATOR DEB)
set(CPACK_SET_DESTDIR ON)  # or the units would name CPack's own folder
set(CPACK_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES OFF)  # stack traces and profiles need the names of the functions
set(CPACK_PACKAGE_CONTACT "The Guccho project")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Redis-compatible in-memory cluster and its operator")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION "The node, the operator, and the command that runs clusters on one machine.")
set(CPACK_DEBIAN_FILE_NAME guccho.deb)
set(CPACK_DEBIAN_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS passwd)
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "age, redis-tools")
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${package_files}/postinst ${package_files}/postrm)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
include(CPack)
