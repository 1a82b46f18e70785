// crm_mon --external-agent: runs a program for each result of a resource operation and, with --watch-fencing,
// of a fencing. It gets them in the variables CRM_notify_*, as ocf:pacemaker:ClusterMon's users expect.
#pragma once

#include <optional>
#include <set>

#include "admin/session/context.h"
#include "cli/tool/options.h"

namespace systole::cli {

struct Notification {
  std::string node, resource, task, description;
  int rc = 0, target_rc = 0, status = 0;
  auto operator<=>(const Notification&) const = default;
};

// The operations whose results a patch of the CIB records. Pure.
std::vector<Notification> results_in(std::string_view patch);

class ExternalAgent {
 public:
  ExternalAgent(const Context& context, const Parsed& parsed);

  void on_patch(std::string_view patch) const;
  // The whole history. What it has at the first call is not told.
  void on_fencing(const std::vector<FenceEvent>& history);

 private:
  void tell(const Notification& notification) const;

  const Context& context_;
  std::string program_, recipient_;  // Without a program nothing is done.
  bool watches_fencing_;
  std::optional<std::set<std::string>> known_fencing_;
};

}  // namespace systole::cli
