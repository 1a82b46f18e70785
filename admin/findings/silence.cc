#include "admin/findings/silence.h"

#include <fmt/format.h>

#include <algorithm>

#include "cib/fencing/sbd_report.h"
#include "cib/reading/nodes.h"
#include "pengine/analysis/watchdogs.h"
#include "report/status/ring_view.h"

namespace systole::cli {
namespace {

bool has_any_watchdog(const cib::Document& document) {
  const auto states = cib::all_node_states(document);
  return std::any_of(states.begin(), states.end(), [](pugi::xml_node state) {
    const auto disks = cib::fencing::sbd_report_of(state);
    return pengine::has_armed_watchdog(state) ||
           (disks && disks->reader != cib::fencing::SbdReport::Reader::kNobody);
  });
}

}  // namespace

Findings silence_findings(const ClusterInfo& info, const cib::Document* document) {
  if (info.silence_limit_ms == 0 || info.nodes.size() < 2) return {};
  const auto seconds = [](std::uint64_t ms) { return fmt::format("{}.{} s", ms / 1000, ms % 1000 / 100); };
  std::string text = "a node survives a pause or a cut of up to " + seconds(info.silence_limit_ms);
  if (document != nullptr && has_any_watchdog(*document))
    text += ", unless its daemon stands still for longer than its watchdog's timeout";
  if (info.engine)
    text += "; Corosync does not tell how long the longest one was";
  else if (info.longest_silence_ms == 0)
    text += "; this node has seen none lately";
  else
    text += fmt::format("; the longest that this node has seen lately was {}, between it and {}",
                        seconds(info.longest_silence_ms), node_name(info, info.longest_silence_node));
  if (2 * info.longest_silence_ms < info.silence_limit_ms)
    return {{Finding::Grade::kGood, "timers", text, ""}};
  return {{Finding::Grade::kNote, "timers", text,
           "a longer one gets a node fenced: find the cause, such as a snapshot or a migration, or raise "
           "totem.token in corosync.conf on all nodes and run: crm cluster reload"}};
}

}  // namespace systole::cli
