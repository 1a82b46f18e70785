# The simulated ports know only base; the simulated cluster (sim_cluster) knows every module.
component(sim_world DIRECTORIES world USES base)

# The ring alone: clusters of RingNode, for checking extended virtual synchrony.
compile_apart(cluster/device_change_test.cc)
compile_apart(ring/ring_cuts_test.cc checks/fencing_loops.cc)
component(sim_ring
  DIRECTORIES ring
  USES sim_world membership base)
program(ring_sim SOURCES ring/ring_sim_main.cc USES sim_ring sim_world membership base LINKS CLI11::CLI11)
program(ring_formation SOURCES ring/ring_formation_main.cc USES sim_ring sim_world membership base LINKS CLI11::CLI11)
fuzzer(datagram_fuzz SOURCES testing/datagram_fuzz.cc USES sim_ring sim_world membership base)
fuzzer(internal_fuzz SOURCES testing/internal_fuzz.cc USES sim_ring sim_world membership base)

if(TARGET pengine)
  component(sim_cluster
    SOURCES admin.cc admin_ring.cc bundles.cc campaign.cc jobs.cc remotes.cc run_seed.cc shrink.cc workload.cc stacks.cc
    TESTS cluster_sim_test.cc quorum_device_test.cc
    DIRECTORIES cluster faults fencing checks past sbd
    USES controller qdevice pengine stonith lrmd cib membership sim_ring sim_world base)
  component(sim_predictions DIRECTORIES predictions USES sim_cluster)
  if(TARGET sim_predictions_test)
    target_link_libraries(sim_predictions_test PRIVATE admin)
  endif()
  fuzzer(arbiter_fuzz SOURCES testing/arbiter_fuzz.cc USES qdevice sim_world base)
  fuzzer(message_fuzz SOURCES testing/message_fuzz.cc USES sim_cluster)
  component(sim_health DIRECTORIES health USES sim_cluster admin)
  program(systole-sim SOURCES sim_main.cc mutations.cc USES sim_health sim_cluster LINKS CLI11::CLI11)
endif()
