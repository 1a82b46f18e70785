#include "admin/findings/host/drbd.h"

#include <map>

#include "admin/session/host.h"
#include "base/text.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

Finding unsynced_drbd(const std::string& resource, const std::string& text) {
  return {Finding::Grade::kWrong,
          "drbd",
          printable(text),
          "drbdadm status shows the state and the progress",
          Finding::Kind::kReplication,
          resource};
}

// Empty if all is well. DRBD 9 has clients, which have no disk on purpose.
std::string drbd_trouble(std::string_view object, std::map<std::string_view, std::string_view>& values) {
  if (object == "connection" && values["connection"] != "Connected")
    return fmt::format("its connection is {}", values["connection"]);
  if (object == "device" && values["disk"] != "UpToDate" && values["client"] != "yes")
    return fmt::format("its disk is {}", values["disk"]);
  if (object != "peer-device") return "";
  if (values["peer-disk"] != "UpToDate" && values["peer-client"] != "yes")
    return fmt::format("its peer's disk is {}", values["peer-disk"]);
  const std::string_view state = values["replication"];
  return state == "Established" || state.starts_with("Verify") ? ""
                                                               : fmt::format("its replication is {}", state);
}

}  // namespace

Findings drbd_findings(std::string_view events) {
  std::map<std::string, std::string> troubles;  // The first of each resource.
  std::map<std::string, bool> has_peer;
  for (const std::string_view line : split<std::string_view>(events, "\n")) {
    const auto words = split<std::string_view>(line);
    if (words.size() < 3 || words[0] != "exists") continue;
    std::map<std::string_view, std::string_view> values;
    for (const std::string_view word : words)
      if (const std::size_t colon = word.find(':'); colon != std::string_view::npos)
        values[word.substr(0, colon)] = word.substr(colon + 1);
    const std::string name(values["name"]);
    has_peer[name] |= words[1] == "peer-device";
    if (std::string trouble = drbd_trouble(words[1], values); !trouble.empty())
      troubles.emplace(name, std::move(trouble));
  }
  // DRBD 8.4 lists no peer at all for a resource that is StandAlone.
  for (const auto& [name, found] : has_peer)
    if (!found) troubles.emplace(name, "it has no peer");
  Findings findings;
  for (const auto& [name, trouble] : troubles)
    findings.push_back(
        unsynced_drbd(name, fmt::format("DRBD resource {} is not in sync: {}", name, trouble)));
  return findings;
}

Findings drbd_findings() {
  if (!file_exists("/proc/drbd")) return {};
  const auto ran = run_program({.words = {"/bin/sh", "-c", "exec drbdsetup events2 --now all"},
                                .environment = {{"PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin"}},
                                .capture = ProgramCall::Capture::kApart,
                                .timeout = Seconds(30)});
  if (ran && ran->code == 0) return drbd_findings(ran->output);
  return {unsynced_drbd("", fmt::format("DRBD is loaded, but its state cannot be read: {}",
                                        trimmed(ran ? ran->errors : ran.error().message)))};
}

}  // namespace systole::cli
