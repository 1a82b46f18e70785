# The scheduler, and what people read about its decisions and about the cluster's state.
compile_apart(explain_changes.cc explain_test.cc migration_test.cc bad_input_test.cc)
component(pengine
  SOURCES action_flags.cc actions.cc assign.cc bundle.cc clone.cc cluster_status.cc colocated_scores.cc colocation.cc colocation_apply.cc config_changes.cc constraints.cc
          crm_simulate.cc definitions.cc dot.cc explain.cc explain_actions.cc explain_changes.cc explain_text.cc
          fence_actions.cc fencing.cc fencing_paths.cc graph.cc graph_wiring.cc graph_xml.cc history.cc incremental.cc internal_constraints.cc invalid_orders.cc locate.cc
          migration_history.cc model.cc notify.cc op_result.cc operations.cc order_effects.cc order_loops.cc ordering.cc parameters.cc parts.cc pieces.cc primitive_actions.cc probes.cc promotable.cc reasons.cc recurring.cc
          remote.cc rules.cc schedule.cc simulate.cc simulation_lines.cc status_text.cc summary.cc survey.cc turns.cc unpack_bundle.cc unpack_config.cc
          unpack_nodes.cc unpack_resources.cc unpack_status.cc update.cc utilization.cc verify.cc whatif.cc whatif_events.cc whatif_text.cc
  TESTS bad_input_test.cc conformance_test.cc explain_test.cc migration_test.cc pengine_test.cc properties_test.cc roles_test.cc timing_test.cc whatif_test.cc
  DIRECTORIES analysis
  USES base cib
  LINKS PkgConfig::PUGIXML OpenSSL::Crypto)

program(crm_simulate_engine SOURCES crm_simulate_main.cc USES pengine LINKS CLI11::CLI11)
fuzzer(schedule_fuzz SOURCES schedule_fuzz.cc USES pengine)
if(TARGET pengine_test)
  target_link_libraries(pengine_test PRIVATE rapidcheck)
  add_dependencies(pengine_test crm_simulate_engine)
endif()
