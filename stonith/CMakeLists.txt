compile_apart(devices/agent_test.cc)
# What the tools need to format an SBD disk and to choose its timeouts.
set(sbd_disk_sources sbd/block_device.cc sbd/layout.cc sbd/timing.cc watchdog/drivers.cc watchdog/promise.cc)
component(stonith_disk SOURCES ${sbd_disk_sources} USES base)

component(stonith
  TESTS ../lrmd/testing/test_world.cc
  DIRECTORIES . watchdog sbd devices power requests
  WITHOUT ${sbd_disk_sources}
  USES stonith_disk lrmd cib base
  LINKS PkgConfig::PUGIXML)

fuzzer(stonith_fuzz SOURCES testing/messages_fuzz.cc USES stonith)
