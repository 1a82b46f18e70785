# ocf:systole:PostgreSQL. Its decisions are a component of their own, so that their tests need no server.
component(postgresql_decision DIRECTORIES decision USES cib)
component(postgresql_agent DIRECTORIES . archive USES postgresql_decision agents agent_variables ipc pengine)
program(agent_PostgreSQL SOURCES postgresql_main.cc USES postgresql_agent)
set_target_properties(agent_PostgreSQL PROPERTIES OUTPUT_NAME PostgreSQL RUNTIME_OUTPUT_DIRECTORY ${agents_dir}/systole)
add_dependencies(programs agent_PostgreSQL)
