# The pure part builds everywhere; what speaks to an API server needs cpprestsdk.
find_package(nlohmann_json REQUIRED)
guccho_library(guccho_kubernetes_objects COLD
  SOURCES access_objects.cc encoding.cc merge.cc naming.cc observation.cc pods.cc rendering.cc resizing.cc successors.cc volumes.cc
    metadata.cc transfers/backup_rules.cc transfers/job_outcome.cc transfers/job_pod.cc transfers/jobs.cc
    login_addresses.cc transfers/archive_rules.cc
  DEPS guccho_operator_model guccho_operator_settings absl::strings nlohmann_json::nlohmann_json)
if(GUCCHO_WITH_GRPC)
  guccho_library(guccho_operator_kubernetes COLD
    SOURCES
      cluster_objects.cc config_check.cc copies.cc foreign_selectors.cc hibernation.cc kubernetes_backend.cc platform.cc
      persistence_record.cc resizer.cc template_check.cc upkeep/first_volumes.cc upkeep/home.cc
      role_labels.cc settings_sources.cc trimming.cc user_secrets.cc
      upkeep/access.cc upkeep/live_settings.cc upkeep/protection.cc upkeep/users.cc
      upkeep/admin_certificates.cc upkeep/claims.cc upkeep/password.cc upkeep/revisions.cc upkeep/shard_pods.cc
      upkeep/stateful_sets.cc upkeep/successor_pods.cc upkeep/unbound_claims.cc upkeep/upkeep.cc
      transfers/archiver.cc transfers/backup_status.cc transfers/backups.cc
      transfers/intake.cc transfers/job_canary.cc transfers/schedules.cc transfers/transfers.cc transfers/workshop.cc
    DEPS guccho_kubernetes_objects guccho_kubernetes_api guccho_config)
endif()
