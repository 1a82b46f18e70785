# component(), program(), benchmark() and fuzzer(): the four kinds of target that a folder declares.

# Our own code links this; generated and foreign code does not.
add_library(options INTERFACE)
target_compile_options(options INTERFACE -fPIE -Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wno-missing-field-initializers
                       $<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess -Wno-maybe-uninitialized>)
if(SYSTOLE_QUICK_BUILD)
  # g++ collects no garbage below this size (KiB).
  add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=786432>)
endif()
# A program loads only the shared libraries that it calls: loading them is most of a tool's or an agent's start.
if(NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  target_link_options(options INTERFACE -Wl,--as-needed -Wl,--gc-sections)
endif()
target_include_directories(options INTERFACE ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
# One definition for the whole build: spdlog and fmt as compiled libraries, Asio without deprecated names.
target_compile_definitions(options INTERFACE BOOST_ASIO_NO_DEPRECATED BOOST_ASIO_SEPARATE_COMPILATION)
# A current clang refuses the way in which fmt 10 checks format strings at compile time.
if(CMAKE_CXX_COMPILER_ID MATCHES Clang AND fmt_VERSION MATCHES "^10\\.")
  target_compile_definitions(options INTERFACE FMT_CONSTEVAL=)
endif()

# CMake gives -include an absolute path, which ccache hashes, so no other checkout would find the result.
# The option must stay: without it, ccache would not notice a change of the header.
if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
  set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE> -Xclang -include -Xclang cmake/precompiled.h)
endif()

# precompiled(name header...): a target whose precompiled headers others reuse.
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/empty.cc CONTENT "")
function(precompiled name)
  add_library(${name} OBJECT ${CMAKE_BINARY_DIR}/empty.cc)
  target_link_libraries(${name} PRIVATE options fmt::fmt)
  target_precompile_headers(${name} PRIVATE <cmake/precompiled.h> ${ARGN})
  if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    # Clang writes the checkout's path into the result. So that the compiler cache serves all checkouts, the result is not
    # cached, and ccache reads this file in its place (pch_external_checksum). It still sees the headers themselves.
    set_target_properties(${name} PROPERTIES CXX_COMPILER_LAUNCHER "")
    file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${name}.dir/cmake_pch.hxx.pch.sum CONTENT ${name})
  endif()
endfunction()
function(use_precompiled target headers)
  if(NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)  # CMake would warn of each target.
    target_precompile_headers(${target} REUSE_FROM ${headers})
  endif()
endfunction()
precompiled(pch)
if(BUILD_TESTING)
  precompiled(pch_test <gtest/gtest.h> <gmock/gmock.h>)
  target_link_libraries(pch_test PRIVATE GTest::gtest)
  # In every test program: whatever makes a plan, the verifier runs both checks, and a violation fails the test.
  add_library(failing_witness OBJECT ${PROJECT_SOURCE_DIR}/pengine/testing/failing_witness.cc)
  target_link_libraries(failing_witness PRIVATE options fmt::fmt GTest::gtest PkgConfig::PUGIXML)
  use_precompiled(failing_witness pch_test)
  # RapidCheck uses std::aligned_storage, which C++23 deprecates, and clang reports that although the header is the system's.
  add_library(properties INTERFACE)
  target_link_libraries(properties INTERFACE rapidcheck)
  target_compile_options(properties INTERFACE $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>)
endif()

# In a header and not in the flags, so that the compiler's cache serves all checkouts but for the few that include it.
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/places.h CONTENT [[
// Where this build's sources, programs and agents are: for tests.
#pragma once
#define SYSTOLE_SOURCE_DIR "@PROJECT_SOURCE_DIR@"
#define SYSTOLE_BIN_DIR "@CMAKE_RUNTIME_OUTPUT_DIRECTORY@"
#define SYSTOLE_AGENTS_BUILT "@CMAKE_BINARY_DIR@/resource.d"
]] @ONLY)

# Likewise, so that the preset "mutants" compiles only the sources that include base/mutation.h.
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/mutations_built.h CONTENT [[
#pragma once
#cmakedefine SYSTOLE_MUTATIONS
]])

# What the test programs need, and nothing else: all that a slow build is made for.
add_custom_target(suites)

# A quick build optimises fully only these components, where the time of a running cluster or simulation goes. The rest
# compiles in a third less time.
set(hot_components "balancer_checks|base|cib|cib_values|membership|pengine.*|sim_ring|sim_world")
include(CheckCXXCompilerFlag)
check_cxx_compiler_flag(-munroll-only-small-loops SYSTOLE_UNROLLS_SMALL_LOOPS)
function(optimise_less target)  # A further argument is an even lower level.
  if(SYSTOLE_QUICK_BUILD AND CMAKE_CXX_FLAGS MATCHES "-O2")
    # At -O1, GCC reports overflows in std::string that cannot happen, depending on what it inlines.
    target_compile_options(${target} PRIVATE -O1 ${ARGN} $<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds -Wno-restrict
                           -Wno-stringop-overflow -Wno-stringop-overread>)
    # With g++, -O2 implies these on x86-64, and a precompiled header is used only with the same settings.
    target_compile_options(${target} PRIVATE $<$<BOOL:${SYSTOLE_UNROLLS_SMALL_LOOPS}>:-munroll-only-small-loops -mvzeroupper>)
  endif()
endfunction()

# Several sources are compiled as one: their headers and templates are most of a clean build. So names in anonymous
# namespaces differ within a folder. Off in the presets for editing (dev) and for tools that look at single files.
# A batch never spans directories, so that adding a source leaves the other directories' batches in the compiler cache.
# With ACROSS_DIRECTORIES it does. That is for tests, of which a directory has too few to pay for GoogleTest's templates.
function(compile_together target)
  cmake_parse_arguments(PARSE_ARGV 1 arg ACROSS_DIRECTORIES "" "")
  set_target_properties(${target} PROPERTIES UNITY_BUILD ${SYSTOLE_UNITY} UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  foreach(source ${sources})
    get_source_file_property(apart ${source} SKIP_UNITY_BUILD_INCLUSION)
    if(NOT apart)
      cmake_path(ABSOLUTE_PATH source NORMALIZE OUTPUT_VARIABLE path)
      cmake_path(RELATIVE_PATH path BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
      cmake_path(GET path PARENT_PATH directory)
      string(MAKE_C_IDENTIFIER ${directory} directory)
      if(arg_ACROSS_DIRECTORIES)
        set(directory ${target})
      endif()
      math(EXPR batch "(0${count_${directory}}) / 24")
      math(EXPR count_${directory} "0${count_${directory}} + 1")
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${directory}_${batch})
    endif()
  endforeach()
  if(SYSTOLE_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    # It takes the sources for headers, and an anonymous namespace in a header for a mistake.
    target_compile_options(${target} PRIVATE -Wno-subobject-linkage)
  endif()
endfunction()

# compile_apart(x_test.cc...): these sources use a local name that another source of their component uses too.
function(compile_apart)
  set_source_files_properties(${ARGN} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()

# component(name SOURCES x.cc... [TESTS x_test.cc...] [DIRECTORIES sub...] [WITHOUT x.cc...]
#           [USES lower...] [LINKS imported-library...])
# A static library and, from TESTS, one program NAME_test that ctest runs. Each of DIRECTORIES adds its *_test.cc to
# TESTS and its other sources, except *_main.cc, *_fuzz.cc and *_bench.cc and those named by WITHOUT, to SOURCES.
function(component name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;TESTS;DIRECTORIES;WITHOUT;USES;LINKS")
  foreach(directory ${arg_DIRECTORIES})
    file(GLOB found CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${directory}/*.cc)
    foreach(source ${found})
      if(source MATCHES "_test\\.cc$")
        list(APPEND arg_TESTS ${source})
      elseif(NOT source MATCHES "_(main|fuzz|bench)\\.cc$" AND NOT source IN_LIST arg_WITHOUT)
        list(APPEND arg_SOURCES ${source})
      endif()
    endforeach()
  endforeach()
  add_library(${name} STATIC ${arg_SOURCES})
  target_link_libraries(${name} PUBLIC ${arg_USES} fmt::fmt ${arg_LINKS} PRIVATE options)
  use_precompiled(${name} pch)
  compile_together(${name})
  if(NOT name MATCHES "^(${hot_components})$")
    optimise_less(${name})
  endif()
  if(arg_TESTS)
    test_program(${name}_test SOURCES ${arg_TESTS} USES ${name})
  endif()
endfunction()

# test_program(name_test SOURCES x_test.cc... USES component...): a GoogleTest program that ctest runs.
function(test_program name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;USES")
  if(BUILD_TESTING AND NOT SYSTOLE_FUZZ)
    add_executable(${name} ${arg_SOURCES})
    target_link_libraries(${name} PRIVATE ${arg_USES} options failing_witness GTest::gmock GTest::gtest_main)
    use_precompiled(${name} pch_test)
    compile_together(${name} ACROSS_DIRECTORIES)
    # Assertions expand __FILE__; without the checkout's path the compiler cache serves all checkouts.
    target_compile_options(${name} PRIVATE -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
    # A test's own copy of a template can replace the library's, so the suites that simulate for minutes need more than -Og.
    if(name MATCHES "^(sim_.*|pengine_test|qdevice_test)$")
      optimise_less(${name})
    else()
      optimise_less(${name} -Og)
    endif()
    add_test(NAME ${name} COMMAND ${name} --gtest_brief=1)
    set_tests_properties(${name} PROPERTIES TIMEOUT 300)
    add_dependencies(suites ${name})
  endif()
endfunction()

# subdirectories(name...): adds those that have a CMakeLists.txt.
function(subdirectories)
  foreach(name ${ARGN})
    file(GLOB found CONFIGURE_DEPENDS ${name}/CMakeLists.txt)
    if(found)
      add_subdirectory(${name})
    endif()
  endforeach()
endfunction()

# program(name SOURCES main.cc... [USES component...] [LINKS imported-library...]): lands in build/PRESET/bin.
function(program name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;USES;LINKS")
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE ${arg_USES} ${arg_LINKS} options fmt::fmt)
  use_precompiled(${name} pch)
  optimise_less(${name})
endfunction()

# other_names(program name...): links beside the program.
function(other_names program)
  foreach(name ${ARGN})
    add_custom_command(TARGET ${program} POST_BUILD
      COMMAND ${CMAKE_COMMAND} -E create_symlink ${program} ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${name})
  endforeach()
endfunction()

# benchmark(name SOURCES x_bench.cc... USES component...): Google Benchmark; run by ./dev bench, never by ctest.
function(microbench name)
  if(NOT BUILD_TESTING)
    return()
  endif()
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;USES;LINKS")
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE ${arg_USES} ${arg_LINKS} options benchmark::benchmark_main)
endfunction()

# fuzzer(name SOURCES x_fuzz.cc USES component...): a libFuzzer target of the fuzz preset, run by ./dev fuzz NAME; in
# all other presets the test NAME_smoke, which feeds it the seeds of tests/corpus/NAME and a fixed number of mutations of
# them: 3000, or for a slow target the two numbers below, without and with sanitizers.
set(mutations_datagram_fuzz 3000 350)
set(mutations_internal_fuzz 3000 300)
set(mutations_liar_fuzz 1500 30)
set(mutations_message_fuzz 2000 250)
set(mutations_schedule_fuzz 3000 2000)
add_custom_target(fuzzers)
if(BUILD_TESTING AND NOT SYSTOLE_FUZZ)
  add_library(fuzz_smoke OBJECT ${PROJECT_SOURCE_DIR}/tests/fuzz_smoke.cc)
  target_link_libraries(fuzz_smoke PRIVATE options fmt::fmt GTest::gtest)
  use_precompiled(fuzz_smoke pch_test)
endif()
function(fuzzer name)
  if(NOT BUILD_TESTING)
    return()
  endif()
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;USES;LINKS")
  if(SYSTOLE_FUZZ)
    add_executable(${name} ${arg_SOURCES})
    use_precompiled(${name} pch)
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    add_dependencies(fuzzers ${name})
  else()
    set(corpus ${PROJECT_SOURCE_DIR}/tests/corpus/${name})
    set(mutations ${mutations_${name}} 3000 3000)
    if(CMAKE_CXX_FLAGS MATCHES "-fsanitize")
      list(POP_FRONT mutations)
    endif()
    list(GET mutations 0 mutations)
    string(APPEND name _smoke)
    add_executable(${name} ${arg_SOURCES})
    use_precompiled(${name} pch)
    target_link_libraries(${name} PRIVATE fuzz_smoke GTest::gtest)
    add_test(NAME ${name} COMMAND ${name} ${corpus} ${mutations} --gtest_brief=1)
    set_tests_properties(${name} PROPERTIES TIMEOUT 120)
    add_dependencies(suites ${name})
  endif()
  target_link_libraries(${name} PRIVATE ${arg_USES} ${arg_LINKS} options)
endfunction()

# protocol(name FILE x.proto): generated messages (lite runtime) as a library of their own, compiled without our
# warnings; include them as "folder/x.pb.h". List it in LINKS of the component that uses it.
function(protocol name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "FILE" "")
  get_filename_component(stem ${arg_FILE} NAME_WE)
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  set(out ${PROJECT_BINARY_DIR}/${folder}/${stem}.pb)
  add_custom_command(OUTPUT ${out}.cc ${out}.h
    COMMAND protobuf::protoc --proto_path=${PROJECT_SOURCE_DIR} --cpp_out=${PROJECT_BINARY_DIR}
            ${folder}/${arg_FILE}
    DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${arg_FILE} VERBATIM)
  add_library(${name} STATIC ${out}.cc ${out}.h)
  target_compile_options(${name} PRIVATE -fPIE -w)
  optimise_less(${name})
  target_include_directories(${name} SYSTEM PUBLIC ${PROJECT_BINARY_DIR})
  target_link_libraries(${name} PUBLIC protobuf::libprotobuf-lite)
endfunction()
