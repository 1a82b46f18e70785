# The load balancer's agents. LVS and ldirectord leave the work to the program ldirectord.
component(lvs_agents DIRECTORIES . USES agents balancer_ipvs)

function(lvs_agent type main)
  program(agent_${type} SOURCES ${main} USES lvs_agents)
  set_target_properties(agent_${type} PROPERTIES OUTPUT_NAME ${type} RUNTIME_OUTPUT_DIRECTORY ${agents_dir}/systole)
  add_dependencies(programs agent_${type})
endfunction()
lvs_agent(LVS lvs_main.cc)
lvs_agent(ldirectord ldirectord_main.cc)
lvs_agent(LVSRealServer real_server_main.cc)
