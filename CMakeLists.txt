# Systole: one static library per folder of docs/design.md §2, with its tests beside it. The USES list of a
# component is the dependency rule: what is used beyond it does not link.
cmake_minimum_required(VERSION 4.4)
project(systole VERSION 0.5.0 LANGUAGES CXX)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "Systole needs GCC 16, but ${CMAKE_CXX_COMPILER} is GCC ${CMAKE_CXX_COMPILER_VERSION}.")
endif()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
include(cmake/options.cmake)

# Without a build type or flags, CMake would not optimise.
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CXX_FLAGS)
  set(CMAKE_CXX_FLAGS "-O2 -g1")
elseif(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CXX_FLAGS MATCHES "-O")
  message(WARNING "CXXFLAGS has no -O option, so the programs will not be optimised. Add -O2.")
endif()

find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(SQLite3 REQUIRED)
find_package(ZLIB REQUIRED)
find_package(BZip2 REQUIRED)
find_package(Protobuf REQUIRED)
find_path(BOOST_INCLUDE_DIR boost/asio.hpp REQUIRED)  # Only its headers are used.
find_package(spdlog REQUIRED)
find_package(fmt REQUIRED)
find_package(CLI11 REQUIRED)
find_package(nlohmann_json REQUIRED)
pkg_check_modules(PUGIXML REQUIRED IMPORTED_TARGET pugixml)
pkg_check_modules(LIBEDIT REQUIRED IMPORTED_TARGET libedit)
pkg_check_modules(NCURSES REQUIRED ncursesw)
add_library(ncurses INTERFACE)  # Without its compiler flags, which would rule out the precompiled header.
target_link_libraries(ncurses INTERFACE ${NCURSES_LINK_LIBRARIES})
set(folders base membership cib pengine report lrmd stonith ipc qdevice controller balancer agents importers admin cli web daemon)
if(BUILD_TESTING)
  find_package(GTest REQUIRED)
  find_package(benchmark REQUIRED)
  enable_testing()
  list(APPEND folders sim tests)
endif()
include(cmake/component.cmake)

# What people run, and what is installed; a folder can add to it with add_dependencies(). Tests, benchmarks and the
# simulator are built when asked for.
add_custom_target(programs)

foreach(folder ${folders})
  add_subdirectory(${folder})
endforeach()

if(NOT SYSTOLE_FUZZ)
  # The least that a node of a laboratory runs.
  add_custom_target(node)
  add_dependencies(node systoled systole systole-keygen agent_IPaddr2)
  add_dependencies(programs node systole-qnetd systole-remote mkqdisk)
  include(cmake/install.cmake)
endif()
if(SYSTOLE_PORTABLE)
  include(cmake/portable.cmake)
endif()
