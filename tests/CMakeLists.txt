# Programs that tests and benchmarks across modules need; the tests themselves are scripts (./dev test).
if(TARGET ipc AND NOT SYSTOLE_FUZZ)
  program(systole-bench-ipc SOURCES bench/ipc_bench.cc USES ipc base)
endif()
if(NOT SYSTOLE_FUZZ)
  program(systole-bench-engine SOURCES bench/engine_load.cc USES pengine)
  program(systole-bench-ring SOURCES bench/ring_load.cc USES membership base)
  program(systole-bench-qnetd SOURCES bench/qnetd_load.cc USES qdevice membership base)
  # The peer beside it, where its library is installed; never part of a package.
  find_library(LIBCPG cpg)
  if(LIBCPG)
    program(systole-bench-cpg SOURCES bench/cpg_load.cc LINKS ${LIBCPG})
  endif()
endif()

# The PostgreSQL agent with its known mistakes. Its sources are compiled again, and they replace the libraries'.
if(TARGET agent_PostgreSQL AND NOT SYSTOLE_FUZZ)
  get_target_property(sources postgresql_decision SOURCES)
  get_target_property(effects postgresql_agent SOURCES)
  list(APPEND sources ${effects})
  list(TRANSFORM sources PREPEND ../agents/postgresql/)
  program(postgresql-mutant SOURCES postgresql/mutation.cc ../agents/postgresql/postgresql_main.cc ${sources}
    USES postgresql_agent)
  compile_together(postgresql-mutant)
  target_compile_definitions(postgresql-mutant PRIVATE SYSTOLE_MUTATIONS=)
  set_target_properties(postgresql-mutant PROPERTIES
    EXCLUDE_FROM_ALL ON OUTPUT_NAME PostgreSQL RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/mutants)
endif()

# What earlier releases have stored is read by most modules.
test_program(stored_formats_test SOURCES stored_formats/releases_test.cc
  USES balancer_ipvs controller crm_shell postgresql_agent process_agent qdevice)
