#include "report/status/stopping.h"

#include <algorithm>

#include "base/shell_quoted.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

// A resource on the node and what it is at; empty: it is not waited for.
std::string held_by(const ResourceStatus& r, const std::string& node) {
  if (!r.active() || std::ranges::find(r.nodes, node) == r.nodes.end()) return "";
  if (r.blocked || r.failed)
    return fmt::format("{0} (it failed: fix the cause, then run  crm resource cleanup {0})",
                       shell_quoted(printable(r.name())));
  if (!r.managed) return "";
  return printable(r.name()) + (r.pending.empty() ? "" : fmt::format(" ({})", r.pending));
}

}  // namespace

std::string still_stopping(const ClusterView& view, const std::string& node) {
  std::string running;
  for (const ResourceStatus& resource : view.status.resources) {
    for (const ResourceStatus* primitive : resource.primitives()) {
      const std::string held = held_by(*primitive, node);
      if (!held.empty()) running += (running.empty() ? "" : ", ") + held;
    }
  }
  if (!running.empty())
    return fmt::format("{} is shutting down and waits for its resources to stop: {}", node, running);
  if (view.dc.empty()) return fmt::format("{} is shutting down, and there is no DC to confirm it", node);
  return fmt::format(
      "{} is shutting down; its resources have stopped, and the DC {} has not confirmed it yet", node,
      view.dc);
}

}  // namespace systole::cli
