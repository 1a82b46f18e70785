# Quorum devices: the arbitrator (systole-qnetd) and its client, the quorum disk.
protocol(qdevice_messages FILE qdevice.proto)
set_source_files_properties(asio_ssl_impl.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
compile_apart(disk/disk_election_test.cc net/net_device_test.cc qnetd/server_test.cc)
compile_apart(channel.cc)  # So that systole-remote links it without the quorum devices.
component(qdevice
  DIRECTORIES . votes qnetd net disk
  USES ipc membership base
  LINKS qdevice_messages OpenSSL::SSL OpenSSL::Crypto)

program(systole-qnetd SOURCES qnetd/qnetd_main.cc USES qdevice base)
other_names(systole-qnetd systole-qnetd-tool corosync-qnetd-tool)
fuzzer(qnetd_fuzz SOURCES testing/qnetd_fuzz.cc USES qdevice)
fuzzer(qdisk_fuzz SOURCES testing/qdisk_fuzz.cc USES qdevice)
program(mkqdisk SOURCES disk/qdisk_main.cc USES qdevice base)
