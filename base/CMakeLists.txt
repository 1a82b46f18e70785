# Heavy headers that nobody else includes; and libraries that tools do not need, and would load at each start.
set_source_files_properties(asio_impl.cc command_line.cc log_writer.cc system_random.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
component(base
  SOURCES asio_impl.cc asio_lines.cc asio_network.cc asio_runtime.cc asio_socket.cc command_line.cc heap.cc local_time.cc log.cc log_writer.cc loop_watch.cc paths.cc posix_files.cc result.cc roff.cc
          sha256.cc system_random.cc
  TESTS asio_lines_test.cc base_test.cc command_line_test.cc log_writer_test.cc loop_watch_test.cc
  LINKS spdlog::spdlog OpenSSL::Crypto Threads::Threads CLI11::CLI11)
