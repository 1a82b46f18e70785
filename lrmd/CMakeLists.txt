component(lrmd
  SOURCES agents.cc executor.cc helper_codec.cc invocation.cc legacy_metadata.cc metadata.cc process_helper.cc
          remote_processes.cc verdict.cc
  TESTS agents_test.cc executor_test.cc helper_codec_test.cc invocation_test.cc process_helper_test.cc test_world.cc
  DIRECTORIES execd systemd
  USES base
  LINKS PkgConfig::PUGIXML)

# The helper is a program of its own, small and without shared libraries so that its forks are cheap.
# (Sanitizers bring their own runtime.)
set(whole)
if(NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  set(whole ../base/fmt_impl.cc)
endif()
program(systole-execd SOURCES guard.cc helper_codec.cc helper_main.cc spawn.cc supervisor.cc ${whole})
if(whole)
  target_link_options(systole-execd PRIVATE -static-pie)
endif()
add_dependencies(lrmd systole-execd)

microbench(lrmd_bench SOURCES spawn_bench.cc USES lrmd)

fuzzer(lrmd_fuzz SOURCES helper_codec_fuzz.cc USES lrmd)
