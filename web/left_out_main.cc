// systole-web in a build without the web console: it says so.
#include "base/features.h"
#include "base/version_option.h"

int main(int argc, char** argv) {
  if (systole::answered_version(argc, argv)) return 0;
  const systole::Error error = systole::features::left_out(systole::features::kWeb).error();
  fmt::print(stderr, "systole-web: {}\n", error.message);
  return systole::exit_code(error.code);
}
