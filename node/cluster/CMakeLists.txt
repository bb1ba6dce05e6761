guccho_library(guccho_cluster
  SOURCES absence.cc admission.cc arrival.cc claim_text.cc claims.cc copy.cc core.cc ledger.cc move_protocol.cc
          election.cc electorate.cc epochs.cc failure.cc forgotten_votes.cc generation.cc gossip.cc handshake.cc heartbeat.cc
          links.cc manual_failover.cc member.cc member_wait.cc members.cc
          nodes_conf.cc own_file.cc ownership.cc packet.cc peer_version.cc peers.cc
          fitness.cc replica_migration.cc requests.cc roster.cc
          saving.cc shard_moves.cc snapshot.cc state.cc view.cc voters.cc whole_slots.cc
          failure_detector.cc membership.cc roster_store.cc slot_owners.cc step_check.cc
          copy_age.cc election_timing.cc reelection.cc voting.cc
          flat_bus.cc gossip_choice.cc chosen_voters.cc shard_wait.cc tally.cc voter_choice.cc
          incarnation.cc lost_writes.cc restart_check.cc roots.cc
          answers.cc health_note.cc port_probes.cc relief.cc
  DEPS guccho_base guccho_bus guccho_slots guccho_timelines)
guccho_compile_apart(claims.cc generation.cc move_protocol.cc state.cc whole_slots.cc)
