# Finding, describing and judging agents. The tools use it too, so it has no event loop and no libsystemd.
component(lrmd_agents
  SOURCES agent_traces.cc agents.cc environment.cc health_check.cc host_settings.cc invocation.cc legacy_metadata.cc remote_keys.cc
          replica_keys.cc sbd_settings.cc secret_copies.cc watchdog_settings.cc
          systemd/unit_files.cc verdict.cc
  USES base
  LINKS PkgConfig::PUGIXML)

component(lrmd_units SOURCES systemd/unit_control.cc TESTS systemd/unit_control_test.cc USES lrmd_agents)

component(lrmd
  SOURCES agent_log.cc executor.cc execd/helper_codec.cc metadata.cc process_helper.cc remote_processes.cc watched_processes.cc
  TESTS agent_log_test.cc agents_test.cc environment_test.cc executor_test.cc execd/helper_codec_test.cc health_check_test.cc
        host_settings_test.cc invocation_test.cc process_helper_test.cc systemd/unit_resources_test.cc testing/test_world.cc
        watched_processes_test.cc
  DIRECTORIES executor secrets watch
  USES lrmd_agents base
  LINKS PkgConfig::PUGIXML)

# Lies beside the tools (Paths::tools). The only program that links libsystemd.
pkg_check_modules(LIBSYSTEMD REQUIRED IMPORTED_TARGET libsystemd)
program(systole-unit SOURCES systemd/bus_manager.cc systemd/unit_main.cc USES lrmd_units LINKS PkgConfig::LIBSYSTEMD)

# The helper is a program of its own, and small, so that its forks are cheap. For the same reason it has no shared libraries
# where the system has static ones. (Sanitizers bring their own runtime.)
add_executable(systole-execd execd/adoptions.cc execd/guard.cc execd/helper_codec.cc execd/helper_main.cc execd/spawn.cc
               execd/supervisor.cc agent_traces.cc ../base/os/process/child.cc)
target_link_libraries(systole-execd PRIVATE options fmt::fmt-header-only)
set_target_properties(systole-execd PROPERTIES UNITY_BUILD ${SYSTOLE_UNITY})
target_compile_options(systole-execd PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
optimise_less(systole-execd)
if(NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  include(CheckLinkerFlag)
  check_linker_flag(CXX -static-pie SYSTOLE_STATIC_HELPER)
  target_link_options(systole-execd PRIVATE $<$<BOOL:${SYSTOLE_STATIC_HELPER}>:-static-pie>)
endif()
add_dependencies(lrmd systole-execd)

microbench(lrmd_bench SOURCES testing/spawn_bench.cc USES lrmd)

fuzzer(lrmd_fuzz SOURCES testing/helper_codec_fuzz.cc USES lrmd)
