// --version for the helper programs, which have no parser of options.
#pragma once

#include <cstdio>
#include <string_view>

#include "base/version.h"

namespace systole {

// Prints the version if --version is the only argument. The program is done then.
inline bool answered_version(int argc, char** argv) {
  if (argc != 2 || std::string_view(argv[1]) != "--version") return false;
  std::puts("Systole " SYSTOLE_VERSION);
  return true;
}

}  // namespace systole
