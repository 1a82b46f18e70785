compile_apart(config_test.cc ring_parts_test.cc totem_gather_test.cc)
component(membership
  SOURCES config.cc config_bind.cc config_checks.cc config_device.cc config_lines.cc config_options.cc corosync_changes.cc cpg_group.cc gather.cc key.cc life.cc link_wire.cc links.cc links_receive.cc links_send.cc next_line.cc packing.cc parts.cc
          path.cc path_size.cc quorum.cc quorum_memory.cc refusals.cc reserve.cc ring_changes.cc ring_device.cc ring_elections.cc ring_node.cc ring_thread.cc seal.cc totem_gather.cc
          totem_recovery.cc totem_ring.cc totem_token.cc wire.cc
  TESTS config_device_test.cc config_test.cc corosync_changes_test.cc cpg_group_test.cc links_test.cc quorum_property_test.cc quorum_test.cc refusals_test.cc reserve_test.cc ring_parts_test.cc ring_thread_test.cc seal_test.cc totem_gather_test.cc
  DIRECTORIES config
  USES base
  LINKS OpenSSL::Crypto Threads::Threads)
if(TARGET membership_test)
  target_link_libraries(membership_test PRIVATE rapidcheck)
endif()
# Over a Corosync that runs already. Apart, so that only the daemon links Corosync's libraries.
component(membership_corosync
  SOURCES corosync_access.cc corosync_map.cc corosync_node.cc
  USES membership base
  LINKS ${COROSYNC_LIBRARIES})
program(systole-keygen SOURCES keygen_main.cc USES membership base)
microbench(ring_bench SOURCES ring_bench.cc USES membership base)
fuzzer(config_fuzz SOURCES config_fuzz.cc USES membership base)
fuzzer(ring_fuzz SOURCES ring_fuzz.cc USES membership base)
fuzzer(key_fuzz SOURCES key_fuzz.cc USES membership base)
fuzzer(group_fuzz SOURCES group_fuzz.cc USES membership base)
fuzzer(liar_fuzz SOURCES liar_fuzz.cc USES membership base)
