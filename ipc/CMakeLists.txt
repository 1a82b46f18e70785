protocol(ipc_messages FILE systole.proto)
protocol(examination_messages FILE examination.proto)
component(ipc
  SOURCES client.cc confined_root.cc framing.cc peer.cc server.cc
  TESTS framing_test.cc ipc_test.cc
  USES base
  LINKS ipc_messages)

fuzzer(ipc_fuzz SOURCES framing_fuzz.cc USES ipc)
