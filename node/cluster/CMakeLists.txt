guccho_library(guccho_cluster
  SOURCES claim_text.cc generation.cc member.cc member_wait.cc move_protocol.cc nodes_conf.cc own_file.cc saved_addresses.cc peer_version.cc
          view.cc
          state/core_state.cc state/failure_detector.cc state/membership.cc state/slot_owners.cc
          quorum/acceptor.cc quorum/obstacles.cc quorum/roster_store.cc quorum/round.cc quorum/voter_choice.cc
          quorum/voter_list.cc quorum/voters.cc
          queries/bus_timing.cc queries/copy.cc queries/copy_age.cc queries/fitness.cc queries/move_checks.cc
          queries/roster_checks.cc queries/shards.cc queries/siblings.cc
          messages/digests.cc messages/gossip_choice.cc messages/health_note.cc messages/heartbeat.cc
          messages/messenger.cc
          peers/admission.cc peers/answers.cc peers/failure.cc peers/flat_bus.cc peers/handshake.cc peers/incarnation.cc
          peers/links.cc
          roles/arrival.cc roles/generations.cc roles/leftovers.cc roles/lost_writes.cc roles/manual_failover.cc
          roles/members.cc roles/outdated_copy.cc
          roles/ownership.cc roles/recovery.cc roles/replica_migration.cc roles/restart_check.cc roles/role_changes.cc
          roles/roots.cc roles/roster.cc roles/shard_moves.cc roles/twin_writes.cc roles/whole_slots.cc
          decisions/chosen_voters.cc decisions/claims.cc decisions/election.cc decisions/election_timing.cc
          decisions/electorate.cc decisions/epochs.cc decisions/failovers.cc decisions/forgotten_votes.cc
          decisions/list_adoption.cc decisions/next_list.cc decisions/reelection.cc decisions/voting.cc
          health/absence.cc health/port_probes.cc health/relief.cc health/shard_wait.cc health/state.cc
          dispatch/claim_messages.cc dispatch/gossip.cc dispatch/node_requests.cc dispatch/packet.cc dispatch/peers.cc
          dispatch/proof_requests.cc dispatch/reports.cc dispatch/requests.cc dispatch/saving.cc dispatch/slot_requests.cc
          dispatch/snapshot.cc dispatch/step_check.cc
  DEPS guccho_base guccho_bus guccho_discard guccho_slots guccho_timelines)
