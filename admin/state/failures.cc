#include "admin/state/failures.h"

#include <algorithm>

#include "base/ocf.h"
#include "base/text.h"
#include "cib/reading/resources.h"
#include "report/format/output.h"
#include "report/status/cluster_view_parts.h"
#include "report/status/fencing_words.h"

namespace systole::crm {
namespace {

void add_wanted(const pengine::ResourceStatus& resource, std::map<std::string, bool>& wanted) {
  if (resource.kind == pengine::ResourceStatus::Kind::kGroup) {
    for (const pengine::ResourceStatus& member : resource.children) add_wanted(member, wanted);
    return;
  }
  const auto parts = resource.primitives();
  if (!resource.orphaned && !resource.disabled &&
      !std::ranges::all_of(parts, &pengine::ResourceStatus::disabled))
    wanted[resource.id] = std::ranges::any_of(parts, &pengine::ResourceStatus::active);
}

std::set<std::string> down_resources(const cib::Document& document, const pengine::ClusterStatus& status,
                                     const std::set<std::string>& failed_promotions) {
  std::set<std::string> wanted, working, down;
  for (const pengine::ResourceStatus& top : status.resources)
    for (const pengine::ResourceStatus* each : top.primitives()) {
      // Any replica serves for a bundle.
      const bool is_container =
          top.kind == pengine::ResourceStatus::Kind::kBundle &&
          is_one_of(each->agent, "ocf:heartbeat:docker ocf:heartbeat:podman ocf:heartbeat:rkt") &&
          !cib::find_resource(document, cib::configured_id(each->id));
      const std::string id = is_container ? top.id : cib::configured_id(each->id);
      if (each->blocked) down.insert(id);
      if (!each->disabled && !each->orphaned) wanted.insert(id);
      if (failed_promotions.contains(id) ? each->verdict().primary
                                         : each->verdict().condition >= pengine::Condition::kEnded)
        working.insert(id);
    }
  std::ranges::set_difference(wanted, working, std::inserter(down, down.end()));
  for (const std::string& id : std::set(down))
    for (pugi::xml_node at = cib::find_resource(document, id); at.attribute("id"); at = at.parent())
      down.emplace(at.attribute("id").value());
  for (const pugi::xml_node tag : document.section("tags").children("tag"))
    if (tag.find_child([&](pugi::xml_node member) { return down.contains(member.attribute("id").value()); }))
      down.emplace(tag.attribute("id").value());
  return down;
}

}  // namespace

std::string failure_sentence(const cli::OperationView& op) {
  const std::string result = op.status == "complete" ? ocf_text(op.rc) : op.status;
  return cli::printable(fmt::format(
      "{} of {} on {} failed: {}{}", op.task == "monitor" && op.interval_ms == 0 ? "probe" : op.task,
      op.resource, op.node, result, op.exit_reason.empty() ? "" : " (" + op.exit_reason + ")"));
}

Result<RecordedFailures> recorded_failures(cli::Session& session, LocalTime now) {
  const auto document = session.document();
  if (!document) return fail(document.error());
  const pengine::ClusterStatus status = pengine::cluster_status(*document, now);
  RecordedFailures recorded;
  recorded.rollouts = cib::restarts::read(*document).rollouts;
  for (const pengine::ResourceStatus& resource : status.resources) add_wanted(resource, recorded.wanted);
  auto& failures = recorded.failures;
  std::set<std::string> failed_promotions;
  for (const cli::OperationView& op : cli::read_failures(*document, status.failures)) {
    failures[fmt::format("action {} {} {} {}", op.node, op.key, op.call, op.last_change)] =
        failure_sentence(op);
    if (op.task == "promote") failed_promotions.insert(cib::configured_id(op.resource));
  }
  if (!failures.empty()) recorded.down = down_resources(*document, status, failed_promotions);
  // A failed stop gets its node fenced, which erases the record of the failure.
  for (const cli::FenceEvent& event : session.fence_history().value_or(std::vector<cli::FenceEvent>()))
    if (!event.pending() && !event.called_off && (event.action != "on" || !event.succeeded))
      failures[fmt::format("fencing {} {} {}", event.target, event.action, event.completed)] =
          cli::printable(cli::event_headline(event));
  return recorded;
}

std::vector<std::string> new_failures(const RecordedFailures& before, const RecordedFailures& after) {
  constexpr std::size_t kMostNamed = 10;
  std::vector<std::string> sentences;
  for (const auto& [key, text] : after.failures)
    if (!before.failures.contains(key)) sentences.push_back(text);
  std::size_t down = 0;
  for (const auto& [id, runs] : after.wanted)
    if (!runs && !before.wanted.contains(id) && ++down <= kMostNamed)
      sentences.push_back(cli::printable(fmt::format("{0} does not run; `crm explain {0}` says why", id)));
  if (down > kMostNamed) sentences.push_back(fmt::format("{} more resources do not run", down - kMostNamed));
  return sentences;
}

std::vector<std::string> left_failed(const RecordedFailures& before, const RecordedFailures& after,
                                     const std::set<std::string>& named) {
  std::vector<std::string> found;
  const auto is_new = [&](const auto& failure) { return !before.failures.contains(failure.first); };
  if (std::ranges::any_of(after.failures, is_new))
    std::ranges::set_intersection(after.down, named, std::back_inserter(found));
  return found;
}

}  // namespace systole::crm
