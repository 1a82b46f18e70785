#include "admin/session/systemd.h"

#include <fmt/ranges.h>

#include "admin/session/host.h"
#include "base/text.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

constexpr Duration kSystemctlLimit = Seconds(120);

}  // namespace

bool systemd_runs() { return file_exists("/run/systemd/system"); }

Result<std::string> run_systemd_tool(const std::string& tool, std::vector<std::string> arguments) {
  const std::string shown = fmt::format("{} {}", tool, fmt::join(arguments, " "));
  arguments.insert(arguments.begin(), (is_executable("/usr/bin/" + tool) ? "/usr/bin/" : "/bin/") + tool);
  auto ran = run_isolated(arguments, {"PATH=/usr/sbin:/usr/bin:/sbin:/bin"}, {}, kSystemctlLimit);
  if (!ran) return fail(ran.error());
  std::string& text = ran->code == 0 ? ran->output : ran->errors;
  while (text.ends_with('\n')) text.pop_back();
  if (ran->code != 0) return fail(Errc::kIo, "`{}` failed: {}", printable(shown), printable_lines(text));
  return printable_lines(text);
}

bool runs_apart_from_systole(const std::string& unit) {
  if (!systemd_runs() || !run_systemd_tool("systemctl", {"is-active", "--", unit})) return false;
  const auto needed =
      run_systemd_tool("systemctl", {"show", "--value", "--property=Requires,BindsTo", "systole.service"});
  return std::ranges::count(split(needed.value_or("")), unit) == 0;
}

}  // namespace systole::cli
