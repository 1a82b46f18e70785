protocol(controller_messages FILE messages.proto)
compile_apart(bus_test.cc records/results.cc records/node_states_test.cc)
component(controller
  TESTS testing/test_cluster.cc
  DIRECTORIES . records attributes local dc fencing alerts inputs availability access api
  USES ipc stonith lrmd pengine cib membership base
  LINKS controller_messages ZLIB::ZLIB)
