#include "web/api/findings.h"

#include "admin/findings/finding_json.h"

namespace systole::web {
namespace {

// Causes come before their effects.
int urgency_rank(const cli::Finding& finding, const std::set<std::string>& unclean) {
  if (finding.area == "quorum" || finding.area == "ring") return 0;
  if (finding.kind == cli::Finding::Kind::kUnclean) return 1;
  // Nodes that could not be fenced, but are here, are a danger and not yet an outage.
  if (finding.kind == cli::Finding::Kind::kUnfenceable && !unclean.contains(finding.object)) return 5;
  if (finding.area == "fencing") return 2;
  return finding.area == "resource" ? 3 : 4;
}

Json fix_json(const cli::Fix& fix) {
  const auto request = [&](const std::string& label, const char* action, Json body = Json::object(),
                           const char* key = "resource") {
    body["action"] = action;
    if (!fix.object.empty()) body[key] = fix.object;
    if (!fix.node.empty()) body["node"] = fix.node;
    return Json{{"label", label}, {"request", body}};
  };
  const auto property = [&](const char* label, const char* name, const char* value) {
    return request(label, "properties", {{"values", NamedValues{{name, value}}}});
  };
  using enum cli::Fix::Kind;
  switch (fix.kind) {
    case kConfirmOff:
      return request(fmt::format("Confirm that {} is off", fix.node), "confirm-off");
    case kStart:
      return request("Enable " + fix.object, "start");
    case kEdit:
      return {{"label", "Edit " + fix.object}, {"form", "edit"}, {"resource", fix.object}};
    case kCleanup:
      return request("Clean up " + (fix.object.empty() ? "all resources" : fix.object), "cleanup");
    case kRefresh:
      return request(fmt::format("Probe {} again", fix.object), "refresh");
    case kOnline:
      return request(fmt::format("Bring {} online", fix.node), "online");
    case kEndMaintenance:
      return request("End maintenance", "maintenance", {{"on", false}});
    case kManage:
      return request("Manage " + fix.object, "manage");
    case kClearMove:
      return request("Clear the move of " + fix.object, "clear");
    case kReapply:
      return request("Reapply the change", "reapply", Json::object(), "change");
    case kDismiss:
      return request("Dismiss the change", "dismiss", Json::object(), "change");
    case kEnableFencing:
      return property("Enable fencing", "stonith-enabled", "true");
    case kAllowResources:
      return property("Let resources run", "stop-all-resources", "false");
    case kStopWaiting:
      return request("Stop waiting for the other nodes", "stop-waiting");
    case kSetExpectedVotes:
      return request(fmt::format("Expect only {} vote{}", fix.votes, fix.votes == 1 ? "" : "s"),
                     "expect-votes", {{"votes", fix.votes}});
    case kStartWithout:
      return request(fmt::format("Start without {}", fmt::join(fix.nodes, ", ")), "start-without",
                     {{"nodes", fix.nodes}});
    case kResumeRoll:
      return request("Resume the roll", "resume-roll");
    case kAbandonRoll:
      return request("Abandon the roll", "abandon-roll");
    case kExplain:
      return {{"label", "Explain " + fix.object}, {"form", "explain"}, {"resource", fix.object}};
    case kAddDevice:
      break;
  }
  return {{"label", "Add a fencing device"}, {"form", "device"}};
}

}  // namespace

Json console_findings(cli::Findings findings, Mask& mask) {
  std::set<std::string> unclean;
  for (const cli::Finding& finding : findings)
    if (finding.kind == cli::Finding::Kind::kUnclean) unclean.insert(finding.object);
  std::ranges::stable_sort(findings, {}, [&](const cli::Finding& each) {
    return std::pair(-static_cast<int>(each.grade), urgency_rank(each, unclean));
  });
  for (cli::Finding& finding : findings) {
    finding.text = mask.text(std::move(finding.text));
    finding.cause = mask.text(std::move(finding.cause));
  }
  Json list = cli::findings_json(findings);
  for (std::size_t i = 0; i < findings.size(); ++i) {
    Json& fixes = list[i]["fixes"] = Json::array();
    for (const cli::Fix& fix : findings[i].fixes) fixes.push_back(fix_json(fix));
  }
  return list;
}

}  // namespace systole::web
