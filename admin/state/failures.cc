#include "admin/state/failures.h"

#include <algorithm>

#include "base/ocf.h"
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
  for (const pengine::ResourceStatus& resource : status.resources) add_wanted(resource, recorded.wanted);
  auto& failures = recorded.failures;
  for (const cli::OperationView& op : cli::read_failures(*document, status.failures))
    failures[fmt::format("action {} {} {} {}", op.node, op.key, op.call, op.last_change)] =
        failure_sentence(op);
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

}  // namespace systole::crm
