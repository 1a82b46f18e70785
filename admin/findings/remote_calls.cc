#include "admin/findings/remote_calls.h"

#include "cib/document/author.h"
#include "pengine/observed/refusals.h"
#include "pengine/rights/write_rights.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

Finding refusal_finding(const pengine::Refusal& refusal, bool allowed_now, bool bars_promotion,
                        WallTime now) {
  const bool of_resource = cib::names_resource(refusal.agent);
  const std::string cleanup =
      fmt::format("crm_resource --cleanup{} -N {}", of_resource ? " -r " + refusal.agent : "", refusal.node);
  Finding finding{
      .grade = Finding::Grade::kNote,
      .area = of_resource ? "resource" : "nodes",
      .text = fmt::format("on {}, {} was refused a call of {}: ", refusal.node,
                          refusal.agent.empty() ? "a person" : cib::agent_text(refusal.agent), refusal.call),
      .kind = Finding::Kind::kRefusedCall,
      .object = of_resource ? refusal.agent : refusal.node,
      .fixes = {{Fix::Kind::kCleanup, of_resource ? refusal.agent : "", refusal.node}},
      .since = refusal.since};
  finding.text += allowed_now ? "that is allowed now, but the value has not been set since"
                              : "the node " + refusal.reason;
  if (bars_promotion) finding.text += ". While this finding lasts, no other instance is promoted";
  if (refusal.agent.empty()) {
    finding.remedy = "run the command on a member; this note ends after an hour";
  } else if (allowed_now) {
    // The value is still outdated, and an agent such as redis chooses the primary by it at its next start.
    finding.grade = Finding::Grade::kWrong;
    finding.remedy = fmt::format(
        "on a member, set {} to what is true now, because a restart with the old value can lose data; then "
        "restart the instances that do not replicate, and run: {}",
        refusal.value->description(), cleanup);
  } else {
    if (bars_promotion || now - refusal.last < pengine::Refusal::kFaultFor)
      finding.grade = Finding::Grade::kWrong;
    finding.remedy = "check that the service works without the call, or run it on members; then: " + cleanup;
  }
  finding.text = printable(finding.text);
  finding.remedy = printable(finding.remedy);
  return finding;
}

}  // namespace

Findings refusal_findings(const cib::Document& document, WallTime now) {
  Findings findings;
  std::optional<pengine::WriteRights> rights;
  for (const pengine::Refusal& refusal : pengine::refusals_in(document)) {
    if (refusal.has_expired(now)) continue;
    if (!rights) rights.emplace(document, local_time(now));
    if (cib::names_resource(refusal.agent) && !rights->names().has(refusal.agent))
      continue;  // It was deleted.
    const bool allowed_now =
        refusal.by_rights && rights->check(document, {refusal.node, refusal.host}, *refusal.value);
    findings.push_back(refusal_finding(refusal, allowed_now,
                                       refusal.by_rights && rights->is_promotable(refusal.agent), now));
  }
  return findings;
}

Findings lacking_rights_findings(const cib::Document& document, LocalTime now) {
  // Most clusters have no such node, and most others no such agent.
  const pugi::xml_node resources = document.section("resources");
  const auto has_node = [](pugi::xml_node each) {
    return std::string_view(each.name()) == "bundle" ||
           std::string_view(each.attribute("type").value()) == "remote" ||
           std::string_view(each.attribute("name").value()) == "remote-node";
  };
  const auto shares = [](pugi::xml_node each) {
    return pengine::shares_state(each.attribute("type").value());
  };
  if (!resources.find_node(shares) || !resources.find_node(has_node)) return {};

  std::map<std::string, std::vector<pengine::WriteRights::Shortfall>> by_resource;
  for (auto& each : pengine::WriteRights(document, now).shortfalls(document))
    by_resource[each.resource].push_back(std::move(each));
  Findings findings;
  for (const auto& [id, all] : by_resource) {
    std::vector<std::string> nodes;
    bool active = false;
    for (const pengine::WriteRights::Shortfall& each : all) {
      nodes.push_back(each.node);
      active = active || pengine::may_be_active(document, each.node, id);
    }
    const pengine::NamedValue& value = all.front().value;
    const bool of_peers = value.node.empty() && value.place != pengine::NamedValue::Place::kProperty;
    findings.push_back(
        {active ? Finding::Grade::kWrong : Finding::Grade::kNote, "resource",
         printable(fmt::format(
             "{} cannot replicate on {}, so a failover can lose its data: its agent must set {}{}, and {}",
             id, fmt::join(nodes, ", "), value.description(), of_peers ? "its peers" : "",
             all.front().narrowed ? "remote-rights=own forbids that" : "only members may do that")),
         all.front().narrowed
             ? "remove the meta attribute remote-rights, or keep the resource off those nodes"
             : "keep the resource on members",
         Finding::Kind::kLacksRights, id});
  }
  return findings;
}

}  // namespace systole::cli
