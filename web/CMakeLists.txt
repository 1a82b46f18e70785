# The web console: docs/design/web.md.
add_dependencies(programs systole-web)
if(NOT SYSTOLE_WITH_WEB)
  program(systole-web SOURCES left_out_main.cc USES base)
  return()
endif()
find_program(ESBUILD esbuild)
find_library(PAM_LIBRARY pam)  # Its pkg-config file asks for libaudit's, which only a static link needs.
if(NOT ESBUILD OR NOT PAM_LIBRARY)
  message(FATAL_ERROR "Install esbuild and the development files of PAM, or configure with -DSYSTOLE_WITH_WEB=OFF.")
endif()

component(web_http DIRECTORIES http USES base LINKS nlohmann_json::nlohmann_json)
component(web_access DIRECTORIES access USES web_http ipc LINKS ${PAM_LIBRARY})
component(web_console DIRECTORIES console USES web_access ipc)
compile_apart(server/asio_ssl_impl.cc server/tls.cc)
component(web_server DIRECTORIES server USES web_access LINKS OpenSSL::SSL)

component(web_api DIRECTORIES api api/disruption api/edits USES web_http admin LINKS nlohmann_json::nlohmann_json)
component(web_history DIRECTORIES history USES web_api)
component(web_metrics DIRECTORIES metrics USES web_api)
if(TARGET web_api_test)
  target_link_libraries(web_api_test PRIVATE crm_shell)  # It runs the commands that previews show.
  target_link_libraries(web_metrics_test PRIVATE crm_shell)
endif()
fuzzer(web_request_fuzz SOURCES testing/request_fuzz.cc USES web_server web_console web_api)

set(ui ${CMAKE_CURRENT_SOURCE_DIR}/ui)
set(bundles ${CMAKE_CURRENT_BINARY_DIR}/ui)
file(GLOB_RECURSE ui_sources CONFIGURE_DEPENDS ui/src/*.ts ui/style/*.css)
add_custom_command(OUTPUT assets.cc
  COMMAND ${ESBUILD} ${ui}/src/main.ts --bundle --minify --target=es2022 --log-level=warning --outfile=${bundles}/app.js
  COMMAND ${ESBUILD} ${ui}/style/main.css --bundle --minify --log-level=warning --outfile=${bundles}/app.css
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${ui} -DBUNDLES=${bundles} -DOUTPUT=assets.cc -P ${CMAKE_CURRENT_SOURCE_DIR}/embed_assets.cmake
  DEPENDS ${ui_sources} ui/index.html ui/icon.svg ui/tsconfig.json embed_assets.cmake VERBATIM)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/assets.cc PROPERTIES COMPILE_OPTIONS -Wno-overlength-strings)

program(systole-web SOURCES web_main.cc ${CMAKE_CURRENT_BINARY_DIR}/assets.cc USES web_server web_console web_history web_metrics)
if(CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  # The sanitizers intercept crypt_r() and look for the real one at the start, before PAM has loaded its library.
  target_link_libraries(systole-web PRIVATE crypt)
endif()
