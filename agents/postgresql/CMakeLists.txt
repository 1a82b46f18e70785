# ocf:systole:PostgreSQL. Its decisions are a component of their own, so that their tests need no server.
component(postgresql_decision
  SOURCES archive_rules.cc decision.cc election.cc mark.cc primary.cc replica.cc sentry_decision.cc wal.cc
          wal_reader.cc
  TESTS decision_test.cc history_test.cc model_test.cc upkeep_test.cc wal_reader_test.cc wal_test.cc
  USES cib)
component(postgresql_agent
  SOURCES actions.cc archiver.cc backlog.cc child.cc cluster_link.cc config_files.cc data_directory.cc disk.cc
          examiner.cc instance.cc keeper.cc observer.cc own_settings.cc owner.cc parameters.cc postmaster.cc
          repair.cc sentry.cc session.cc settings.cc steward.cc stopped.cc tester.cc
  USES postgresql_decision agents ipc pengine)
program(agent_PostgreSQL SOURCES postgresql_main.cc USES postgresql_agent)
set_target_properties(agent_PostgreSQL PROPERTIES OUTPUT_NAME PostgreSQL RUNTIME_OUTPUT_DIRECTORY ${agents_dir}/systole)
add_dependencies(programs agent_PostgreSQL)
