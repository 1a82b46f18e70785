#include "admin/findings/silence.h"

#include <fmt/format.h>

#include "report/status/ring_view.h"

namespace systole::cli {

Findings silence_findings(const ClusterInfo& info) {
  if (info.silence_limit_ms == 0 || info.nodes.size() < 2) return {};
  const auto seconds = [](std::uint64_t ms) { return fmt::format("{}.{} s", ms / 1000, ms % 1000 / 100); };
  std::string text = "a node survives a pause or a cut of up to " + seconds(info.silence_limit_ms);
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
