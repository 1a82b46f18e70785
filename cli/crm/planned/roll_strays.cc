#include "cli/crm/planned/roll_strays.h"

#include <algorithm>

#include "admin/operations/roll/roll_proof.h"
#include "admin/session/agent_call.h"
#include "base/local_time.h"
#include "base/ocf.h"
#include "cib/reading/resources.h"
#include "cli/crm/support/faults.h"

namespace systole::crm::roll {
namespace {

std::string copy_path(const Paths& paths) { return paths.state + "/roll-cib.xml"; }

}  // namespace

Result<void> remember_cluster(const Paths& paths, const cib::Document& document) {
  return cli::write_file(copy_path(paths), cib::to_xml(document.root()));
}

void forget_cluster(const Paths& paths) { (void)cli::remove_file(copy_path(paths)); }

// Whatever is unclear, or does not stop, is left to the cluster's own probe when the node joins.
std::vector<std::string> stop_strays(const cli::Context& context, const std::string& node) {
  const auto document = cli::read_file(copy_path(context.paths)).and_then([](const std::string& xml) {
    return cib::Document::parse(xml);
  });
  if (!document) return {};
  const LocalTime now = local_time(context.now());
  const pengine::ClusterStatus status = pengine::cluster_status(*document, now);
  cib::rules::Resolver resolver(document->root(), now);
  std::vector<std::string> ids = served_elsewhere(*document, status, node), strays;
  std::ranges::reverse(ids);  // A group stops from its end.
  for (const std::string& id : ids) {
    const auto agent = cli::AgentCall::of(resolver, cib::find_resource(*document, id), node, context.paths);
    if (!agent) continue;
    if (const auto probe = cli::run_agent(context, *agent, "monitor"); !probe || probe->code != ocf::kOk)
      continue;
    strays.push_back(id);
    (void)cli::run_agent(context, *agent, "stop", recovery_stop_timeout(*document, id, "", now));
  }
  return strays;
}

}  // namespace systole::crm::roll
