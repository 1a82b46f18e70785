protocol(controller_messages FILE messages.proto)
compile_apart(bus_test.cc node_states_test.cc)
component(controller
  SOURCES actions.cc attributes.cc bus.cc cleanup.cc clocks.cc cluster_properties.cc configured.cc dc.cc digest.cc engine.cc engine_run.cc follower.cc
          node.cc node_messages.cc node_states.cc properties.cc results.cc ring_changes.cc ring_report.cc runner.cc service.cc service_attributes.cc service_cib.cc service_control.cc service_fencing.cc service_status.cc started.cc
          transition.cc
  TESTS bus_test.cc clocks_test.cc configured_test.cc follower_test.cc node_leaving_test.cc node_states_test.cc node_test.cc results_test.cc ring_changes_test.cc runner_test.cc service_test.cc started_test.cc test_cluster.cc transition_test.cc
  DIRECTORIES api attributes dc fencing local
  USES ipc stonith lrmd pengine cib membership base
  LINKS controller_messages ZLIB::ZLIB)
