foreach(header directories.h features.h version.h)
  configure_file(${header}.in ${header})
endforeach()
# Heavy headers that nobody else includes; and libraries that tools do not need, and would load at each start.
set_source_files_properties(os/asio_impl.cc command_line.cc os/local_socket.cc os/log_writer.cc os/system_random.cc
                            os/state_files.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# Apart, so that agents can use it without loading the libraries of base.
component(run_program SOURCES os/run_program.cc)
component(base
  SOURCES command_line.cc fence_cause.cc local_time.cc log.cc paths.cc pattern.cc result.cc roff.cc secrets.cc sha256.cc
  TESTS base_test.cc command_line_test.cc secrets_test.cc
  DIRECTORIES os WITHOUT os/run_program.cc USES run_program
  LINKS spdlog::spdlog OpenSSL::Crypto Threads::Threads CLI11::CLI11)
