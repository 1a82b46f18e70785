#include "cli/crm/support/faults.h"

#include "admin/session/agent_call.h"
#include "admin/session/systemd.h"
#include "base/text.h"
#include "cib/reading/resources.h"
#include "cli/crm/support/scratch.h"
#include "pengine/analysis/whatif.h"

namespace systole::crm {

std::optional<Milliseconds> recovery_stop_timeout(const cib::Document& document, const std::string& primitive,
                                                  const std::string& node, LocalTime now) {
  pengine::Situation failed{document.clone()};
  pengine::fail_resource(failed, pengine::services_of(document, now), primitive, node, false, now);
  const pengine::Plan plan = pengine::schedule(failed.document, {.now = now});
  for (const pengine::Action& action : plan.graph.actions)
    if (action.task == "stop" && cib::configured_id(action.resource) == primitive)
      for (const auto& [name, value] : action.attributes)
        if (name == "CRM_meta_timeout") return Milliseconds(leading_number<std::int64_t>(value));
  return std::nullopt;
}

Result<void> cut_network(const cli::Context& context, Seconds time) {
  const Words connection = split(context.variable("SSH_CONNECTION"));
  const unsigned ssh = connection.empty() ? 22 : leading_number<unsigned>(connection.back(), 22);
  std::string rules = "add table inet systole_drill\ndelete table inet systole_drill\n";
  if (time > Seconds(0))
    rules += fmt::format(R"(table inet systole_drill {{
  set cut {{ type nf_proto; flags timeout; elements = {{ ipv4 timeout {0}s, ipv6 timeout {0}s }} }}
  chain incoming {{ type filter hook input priority -500; iif lo accept; tcp dport {1} accept; meta nfproto @cut drop; }}
  chain outgoing {{ type filter hook output priority -500; oif lo accept; tcp sport {1} accept; meta nfproto @cut drop; }}
  chain routed {{ type filter hook forward priority -500; meta nfproto @cut drop; }}
}}
)",
                         time.count(), ssh);
  const auto done = output_of(context, {"nft", "-f", "-"}, rules);
  if (!done)
    return fail(done.error().code, "a cut needs nftables and its program nft: {}", done.error().message);
  return {};
}

Result<void> end_service(const cli::Context& context, const std::string& primitive) {
  const auto session = context.cluster();
  if (!session) return fail(session.error());
  const auto document = (*session)->document();
  if (!document) return fail(document.error());
  const pugi::xml_node resource = cib::find_resource(*document, primitive);
  if (!resource) return fail(Errc::kNotFound, "there is no resource {}", primitive);
  const LocalTime now = local_time(context.now());
  const std::string node = (*session)->local_node().value_or("");
  cib::rules::Resolver resolver(document->root(), now);
  const auto agent = cli::AgentCall::of(resolver, resource, node, context.paths);
  if (!agent) return fail(agent.error());
  if (agent->agent_class == "systemd")
    return cli::run_systemd_tool("systemctl", {"kill", "--signal=KILL", "--", agent->type})
        .transform([](const auto&) {});
  const auto end =
      cli::run_agent(context, *agent, "stop", recovery_stop_timeout(*document, primitive, node, now));
  if (!end) return fail(end.error());
  if (end->code != 0)
    return fail(Errc::kIo, "the agent of {} has ended its stop with {}: {}", primitive, end->code,
                cli::exit_reason_of(*end));
  return {};
}

}  // namespace systole::crm
