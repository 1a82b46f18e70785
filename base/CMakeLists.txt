foreach(header directories.h features.h version.h)
  configure_file(${header}.in ${header})
endforeach()
# Heavy headers that nobody else includes; and libraries that tools do not need, and would load at each start.
set_source_files_properties(os/asio_impl.cc command_line.cc os/local_socket.cc os/log_writer.cc os/system_random.cc
                            os/state_files.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# Apart, so that agents can use them without loading the libraries of base.
component(child_process SOURCES os/process/child.cc os/process/user.cc)
component(run_program SOURCES os/run_program.cc USES child_process)
component(addresses SOURCES net/address.cc os/addresses.cc)
# Libraries that are loaded on demand give only their headers to the build.
pkg_check_modules(LIBCURL REQUIRED libcurl)
component(shared_library SOURCES os/libcurl.cc os/shared_library.cc LINKS ${CMAKE_DL_LIBS})
target_include_directories(shared_library SYSTEM PUBLIC ${LIBCURL_INCLUDE_DIRS})
component(base
  SOURCES command_line.cc fence_cause.cc local_time.cc log.cc paths.cc pattern.cc result.cc roff.cc secrets.cc sha256.cc
  TESTS base_test.cc command_line_test.cc net/address_test.cc os/process/child_test.cc os/process/user_test.cc
        secrets_test.cc text_test.cc
  DIRECTORIES input os WITHOUT os/addresses.cc os/libcurl.cc os/run_program.cc os/shared_library.cc USES addresses run_program
  LINKS spdlog::spdlog OpenSSL::Crypto Threads::Threads CLI11::CLI11)
