# ocf:systole:Process runs any program that stays in the foreground.
component(process_agent DIRECTORIES . USES agents agent_variables balancer_config)
program(agent_Process SOURCES process_main.cc USES process_agent)
set_target_properties(agent_Process PROPERTIES OUTPUT_NAME Process RUNTIME_OUTPUT_DIRECTORY ${agents_dir}/systole)
add_dependencies(programs agent_Process)
