# Quorum devices: the arbitrator (systole-qnetd) and its client, the quorum disk.
protocol(qdevice_messages FILE qdevice.proto)
set_source_files_properties(asio_ssl_impl.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
compile_apart(disk_election_test.cc)
component(qdevice
  SOURCES arbiter.cc asio_ssl_impl.cc ballot.cc certificates.cc channel.cc clusters.cc disk.cc disk_device.cc disk_election.cc disk_opener.cc disk_slot.cc heuristics.cc last_votes.cc net_device.cc server.cc tcp_connection.cc vote_keeper.cc wire.cc
  TESTS arbiter_property_test.cc arbiter_test.cc ballot_test.cc clusters_test.cc device_ring_test.cc disk_election_test.cc disk_test.cc heuristics_test.cc last_votes_test.cc net_device_test.cc server_test.cc
  USES ipc membership base
  LINKS qdevice_messages OpenSSL::SSL OpenSSL::Crypto)

program(systole-qnetd SOURCES qnetd_main.cc USES qdevice base)
foreach(name systole-qnetd-tool corosync-qnetd-tool)
  add_custom_command(TARGET systole-qnetd POST_BUILD
    COMMAND ${CMAKE_COMMAND} -E create_symlink systole-qnetd ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${name})
endforeach()
fuzzer(qnetd_fuzz SOURCES qnetd_fuzz.cc USES qdevice)
fuzzer(qdisk_fuzz SOURCES qdisk_fuzz.cc USES qdevice)
program(mkqdisk SOURCES qdisk_main.cc USES qdevice base)
