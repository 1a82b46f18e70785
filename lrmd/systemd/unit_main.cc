// systole-unit: operates systemd units for the executor and for crm_resource, as an OCF agent would. A
// program of its own because it needs root and libsystemd, and because its calls block.
#include <sysexits.h>

#include <cstdio>

#include "base/ocf.h"
#include "base/text.h"
#include "base/version_option.h"
#include "lrmd/invocation.h"
#include "lrmd/systemd/unit_control.h"
#include "lrmd/systemd/unit_files.h"

namespace systole::lrmd {
namespace {

constexpr const char* kUsage =
    "Usage: systole-unit start|stop|reload|probe|monitor|crashed|validate-all UNIT TIMEOUT_MS [--managed]\n"
    "       systole-unit watch UNIT...\n"
    "This program is run by systoled. To operate a resource by hand, use crm_resource --force-start.\n";

void print_line(std::FILE* stream, const std::string& line) { std::fprintf(stream, "%s\n", line.c_str()); }

int usage() {
  std::fputs(kUsage, stderr);
  return EX_USAGE;
}

UnitOutcome perform(UnitControl& control, const std::string& action) {
  if (action == "start") return control.start();
  if (action == "stop") return control.stop();
  if (action == "reload") return control.reload();
  if (action == "probe") return control.probe();
  if (action == "monitor") return control.monitor();
  if (action == "crashed") return control.check_for_crash();
  if (action != "validate-all") return {ocf::kUnimplemented, "a systemd unit has no action " + action};
  const UnitOutcome found = control.probe();
  return found.rc == ocf::kNotRunning ? UnitOutcome{} : found;
}

int operate(const std::vector<std::string>& words) {
  const bool managed = words.size() == 4 && words[3] == "--managed";
  if (words.size() != 3 && !managed) return usage();
  std::string_view timeout = words[2];
  const auto timeout_ms = take_number<std::uint32_t>(timeout);
  if (!timeout_ms || !is_unit_name(words[1])) return usage();
  UnitControl::Options options{.managed = managed};
  if (*timeout_ms > 0) options.timeout = Milliseconds(*timeout_ms);
  const auto manager = bus_unit_manager();
  UnitControl control(*manager, words[1], options, [](const std::string& line) { print_line(stderr, line); });
  const UnitOutcome outcome = perform(control, words[0]);
  if (!outcome.reason.empty()) print_line(stderr, std::string(kReasonPrefix) + outcome.reason);
  const bool answered = outcome.rc == ocf::kOk || outcome.rc == ocf::kNotRunning;
  if (managed && answered && is_one_of(words[0], "probe start monitor crashed"))
    print_line(stdout, control.advice().text());
  return outcome.rc;
}

int run(const std::vector<std::string>& words) {
  if (words.size() < 2) return usage();
  if (words[0] != "watch") return operate(words);
  const auto manager = bus_unit_manager();
  for (const std::string& unit : wait_for_inactive(*manager, {words.begin() + 1, words.end()}))
    print_line(stdout, unit);
  return 0;
}

}  // namespace
}  // namespace systole::lrmd

int main(int argc, char** argv) {
  if (systole::answered_version(argc, argv)) return 0;
  return systole::lrmd::run({argv + 1, argv + argc});
}
