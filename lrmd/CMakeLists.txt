# Finding, describing and judging agents. The tools use it too, so it has no event loop and no libsystemd.
component(lrmd_agents
  SOURCES agents.cc environment.cc invocation.cc legacy_metadata.cc systemd/unit_files.cc verdict.cc
  USES base)

component(lrmd_units SOURCES systemd/unit_control.cc TESTS systemd/unit_control_test.cc USES lrmd_agents)

component(lrmd
  SOURCES agent_log.cc executor.cc execd/helper_codec.cc metadata.cc process_helper.cc remote_processes.cc
          systemd/unit_watch.cc
  TESTS agent_log_test.cc agents_test.cc environment_test.cc executor_test.cc execd/helper_codec_test.cc invocation_test.cc
        process_helper_test.cc systemd/unit_resources_test.cc testing/test_world.cc
  DIRECTORIES secrets
  USES lrmd_agents base
  LINKS PkgConfig::PUGIXML)

# Lies beside the tools (Paths::tools). The only program that links libsystemd.
pkg_check_modules(LIBSYSTEMD REQUIRED IMPORTED_TARGET libsystemd)
program(systole-unit SOURCES systemd/bus_manager.cc systemd/unit_main.cc USES lrmd_units LINKS PkgConfig::LIBSYSTEMD)
target_link_options(systole-unit PRIVATE -Wl,--as-needed)

# The helper is a program of its own, small and without shared libraries so that its forks are cheap.
# (Sanitizers bring their own runtime.)
set(whole)
if(NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  set(whole ../base/fmt_impl.cc)
endif()
program(systole-execd SOURCES execd/guard.cc execd/helper_codec.cc execd/helper_main.cc execd/spawn.cc execd/supervisor.cc ${whole})
if(whole)
  target_link_options(systole-execd PRIVATE -static-pie)
endif()
add_dependencies(lrmd systole-execd)

microbench(lrmd_bench SOURCES testing/spawn_bench.cc USES lrmd)

fuzzer(lrmd_fuzz SOURCES testing/helper_codec_fuzz.cc USES lrmd)
