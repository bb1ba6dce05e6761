guccho_library(guccho_time_argument COLD SOURCES time_argument.cc DEPS guccho_base absl::time)
# The operator's program and the guccho command. Both need the nodes' gRPC client.
if(NOT GUCCHO_WITH_GRPC)
  return()
endif()
find_package(CLI11 REQUIRED)
find_package(nlohmann_json REQUIRED)
find_library(UTF8PROC_LIBRARY utf8proc REQUIRED)
guccho_library(guccho_operator_app COLD
  SOURCES
    commands.cc down.cc look.cc last_backup.cc options.cc run.cc screen.cc state_path.cc
    status_json.cc table.cc up.cc
    kubectl.cc live_table.cc plugin.cc resource_file.cc terminal.cc transfer_options.cc
    archiver_process.cc local_archive.cc plugin_backups.cc plugin_job.cc plugin_options.cc
    local_metrics.cc metrics_table.cc operator_metrics.cc top_screen.cc
  DEPS guccho_operator_engine guccho_operator_plan guccho_operator_local guccho_kubernetes_objects guccho_operator_nodes
       guccho_prometheus guccho_time_argument CLI11::CLI11 nlohmann_json::nlohmann_json ${UTF8PROC_LIBRARY})
# The guccho command does not link this part, so a cluster on one machine needs no client of the Kubernetes API.
guccho_library(guccho_operator_in_cluster COLD
  SOURCES in_cluster.cc
  DEPS guccho_operator_app guccho_operator_kubernetes guccho_prometheus)
guccho_program_objects(guccho_command_main COLD
  SOURCES guccho.cc transfer_commands.cc transfer_screen.cc transfer_servers.cc
          backup_commands.cc backup_listing.cc import_commands.cc recover_command.cc restore_command.cc top_command.cc
  DEPS guccho_operator_app guccho_transfer guccho_transfer_archive guccho_transfer_merge guccho_transfer_recover
       guccho_transfer_restore guccho_top)
guccho_program(guccho guccho_command_main guccho_builtin_types guccho_transfer guccho_transfer_restore guccho_log_scanner guccho_rdb)
# kubectl finds its plugins by their names.
add_custom_command(TARGET guccho POST_BUILD
  COMMAND ${CMAKE_COMMAND} -E create_symlink guccho $<TARGET_FILE_DIR:guccho>/kubectl-guccho)
guccho_executable(guccho-operator COLD SOURCES guccho_operator.cc DEPS guccho_operator_in_cluster)
