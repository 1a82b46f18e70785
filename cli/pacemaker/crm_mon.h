// The parts of crm_mon: what is shown, and its live screen (screen.h).
#pragma once

#include "admin/session/context.h"
#include "cli/tool/options.h"
#include "report/status/status.h"

namespace systole::cli {

// Everything that a status needs, asked of the session.
struct Snapshot {
  cib::Document document;
  std::optional<ClusterInfo> info;
  std::vector<FenceEvent> fencing;

  StatusInput input(WallTime now) const { return {&document, info, fencing, now}; }
};
Result<Snapshot> take_snapshot(Session& session);

// Applies --include, --exclude and the options that stand for a section to the format's default, in their
// order.
Result<void> choose_sections(const Parsed& parsed, StatusOptions& options);

// Full screen, redrawn when the cluster changes, until a person leaves it. Colours and scrolling by ncurses.
int run_screen(Context& context, Session& session, StatusOptions options, Duration interval);

}  // namespace systole::cli
