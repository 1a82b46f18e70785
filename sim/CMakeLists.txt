# The simulated ports know only base; the simulated cluster (sim_cluster) knows every module.
component(sim_world SOURCES sim_files.cc world.cc TESTS world_test.cc USES base)

# The ring alone: clusters of RingNode, for checking extended virtual synchrony.
compile_apart(ring_cuts_test.cc)
component(sim_ring
  SOURCES ring_admin.cc ring_checker.cc ring_cluster.cc ring_lines.cc ring_scenario.cc
  TESTS ring_attackers_test.cc ring_changes_test.cc ring_cuts_test.cc ring_elections_test.cc ring_flaps_test.cc ring_levels_test.cc ring_lines_test.cc ring_links_test.cc ring_sim_test.cc
  USES sim_world membership base)
program(ring_sim SOURCES ring_sim_main.cc USES sim_ring sim_world membership base LINKS CLI11::CLI11)
program(ring_formation SOURCES ring_formation_main.cc USES sim_ring sim_world membership base LINKS CLI11::CLI11)
fuzzer(datagram_fuzz SOURCES datagram_fuzz.cc USES sim_ring sim_world membership base)
fuzzer(internal_fuzz SOURCES internal_fuzz.cc USES sim_ring sim_world membership base)

if(TARGET pengine)
  component(sim_cluster
    SOURCES admin.cc admin_ring.cc arbitrator.cc broken_resources.cc bundles.cc campaign.cc check_cib.cc check_device.cc check_elections.cc check_failover.cc check_fencing.cc check_keys.cc check_orders.cc check_places.cc
            check_requests.cc check_rest.cc check_ring.cc check_services.cc checkers.cc cluster.cc cluster_world.cc fault_kinds.cc
            faults.cc jobs.cc programs.cc quorum_device.cc rare_ties.cc ring_files.cc run_seed.cc scenarios.cc shared_disk.cc shrink.cc
            sim_journal.cc stream.cc workload.cc
    TESTS check_services_test.cc checkers_test.cc cluster_sim_test.cc quorum_device_test.cc
    DIRECTORIES checks fencing
    USES controller qdevice pengine stonith lrmd cib membership sim_ring sim_world base)
  fuzzer(arbiter_fuzz SOURCES arbiter_fuzz.cc USES qdevice sim_world base)
  fuzzer(message_fuzz SOURCES message_fuzz.cc USES sim_cluster)
  program(systole-sim SOURCES sim_main.cc mutations.cc USES sim_cluster LINKS CLI11::CLI11)
endif()
