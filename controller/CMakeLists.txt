protocol(controller_messages FILE messages.proto)
protocol(remote_messages FILE remote.proto)
target_link_libraries(remote_messages PUBLIC controller_messages)
compile_apart(access/kept_nodes.cc api/agent_state_test.cc api/kept_nodes_test.cc bus_test.cc records/results.cc records/node_states_test.cc)
# So that systole-remote links these without a member's controller.
compile_apart(actions.cc remote/remote_node.cc remote/updates.cc)
component(controller
  TESTS testing/test_cluster.cc
  DIRECTORIES . records attributes sickness local remote dc sharing fencing secrets alerts inputs availability health standby access api
  USES ipc stonith lrmd pengine cib membership base
  LINKS controller_messages remote_messages examination_messages ZLIB::ZLIB)

fuzzer(remote_fuzz SOURCES testing/remote_fuzz.cc USES controller)
