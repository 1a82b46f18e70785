compile_apart(config/config_test.cc config/reference_test.cc totem/ring_parts_test.cc totem/totem_gather_test.cc
              quorum/quorum_test.cc node/device_change_test.cc)
component(membership
  SOURCES corosync/corosync_changes.cc corosync/cpg_group.cc
  TESTS corosync/corosync_changes_test.cc corosync/cpg_group_test.cc
  DIRECTORIES . config crypto transport quorum totem node
  USES base
  LINKS OpenSSL::Crypto Threads::Threads)
if(TARGET membership_test)
  target_link_libraries(membership_test PRIVATE rapidcheck)
endif()
# Over a Corosync that runs already.
feature_libraries(COROSYNC libcpg libquorum libvotequorum libcfg libcmap)
if(SYSTOLE_WITH_COROSYNC)
  component(membership_corosync
    SOURCES corosync/corosync_access.cc corosync/corosync_libraries.cc corosync/corosync_map.cc corosync/corosync_node.cc
            corosync/shutdown_veto.cc
    USES membership base
    LINKS with_COROSYNC)
endif()
program(systole-keygen SOURCES crypto/keygen_main.cc USES membership base)
other_names(systole-keygen corosync-keygen)
microbench(ring_bench SOURCES testing/ring_bench.cc USES membership base)
fuzzer(config_fuzz SOURCES testing/config_fuzz.cc USES membership base)
fuzzer(ring_fuzz SOURCES testing/ring_fuzz.cc USES membership base)
fuzzer(key_fuzz SOURCES testing/key_fuzz.cc USES membership base)
fuzzer(group_fuzz SOURCES testing/group_fuzz.cc USES membership base)
fuzzer(liar_fuzz SOURCES testing/liar_fuzz.cc USES membership base)
