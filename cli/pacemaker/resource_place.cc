#include "admin/operations/disruption/disruption.h"
#include "admin/operations/operations.h"
#include "admin/session/node_names.h"
#include "admin/state/running.h"
#include "cib/rules/calendar.h"
#include "cli/pacemaker/crm_resource.h"
#include "cli/tool/exit_codes.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

void tell_removed(const ResourceCall& call, const crm::WorkingCopy& copy) {
  const crm::IdIndex left(copy.mine.section("constraints"));
  for (const pugi::xml_node old : crm::elements(copy.base.section("constraints")))
    if (!call.quiet && left.holder(crm::attr(old, "id")).empty())
      call.answer.text(fmt::format("Removing constraint: {}\n", printable(crm::attr(old, "id"))));
}

int clear(const ResourceCall& call, cib::Document document, const std::string& id) {
  crm::Workspace workspace(call.context, &call.session);
  const crm::Operation request =
      crm::ClearMoves{id, call.node, call.parsed.has("expired"), call.force && !id.empty()};
  const auto change = crm::commit_unreviewed(workspace, std::move(document), {&request, 1});
  if (!change) return call.answer.fail(change.error());
  tell_removed(call, change->copy);
  return call.answer.finish();
}

// A move is refused while its start would have to wait for a fencing, or if it would promote a copy that
// does not replicate. At other times, this tool predicts only the move of a primary.
Result<void> check_move(const ResourceCall& call, bool moves, crm::Workspace& workspace,
                        const cib::Document& live, const std::string& whole,
                        const std::vector<crm::Operation>& requests) {
  const bool may_be_held = moves && !call.parsed.has("may-stop") && !crm::unfenced_nodes(live).empty();
  const bool may_lose_data = !call.parsed.has("may-lose-data");
  if (!workspace.live() || (!may_be_held && !may_lose_data)) return {};
  const ClusterInfo info = workspace.cluster_info().value_or(ClusterInfo());
  if (info.partial_view || (!may_be_held && info.memory.copies.empty())) return {};
  crm::Change change{crm::WorkingCopy::of(live.clone())};
  for (const crm::Operation& request : requests)
    if (auto added = std::visit([&](const auto& each) { return crm::add(workspace, each, change); }, request);
        !added)
      return added;
  const crm::Assessment assessment =
      crm::assess(workspace, live, {.changed = &change.copy.mine, .moved = {whole}});
  if (const Finding* loss = assessment.first(Finding::Kind::kReplication); loss != nullptr && may_lose_data)
    return fail(Errc::kConflict, "{}. Nothing was moved. To move it all the same, add --may-lose-data",
                loss->text);
  const auto& refusal = assessment.refusal;
  if (!refusal || !may_be_held) return {};
  return fail(Errc::kConflict, "{}. Nothing was moved. To move it all the same, add --may-stop",
              refusal->text);
}

int move_or_ban(const ResourceCall& call, cib::Document document, bool moves) {
  const pugi::xml_node resource = find_resource(document, call.resource);
  const bool is_listed = !find_node_entry(document.section("nodes"), call.node).empty();
  // A ban from a listed node does not depend on the cluster's state.
  const auto status = is_listed && !moves ? pengine::ClusterStatus()
                                          : pengine::cluster_status(document, local_time(call.context.now()));
  if (!call.node.empty() && !is_listed &&
      std::ranges::count(status.nodes, call.node, &pengine::NodeStatus::name) == 0)
    return call.answer.fail({Errc::kNotFound, fmt::format("node '{}' not found", call.node)});
  const auto present = crm::only_place(status, crm::object_id(crm::moved_whole(resource)));
  if (call.node.empty() && !present) return call.answer.fail(present.error());
  const bool prefers = moves && !call.node.empty(), is_there = present && *present == call.node;
  if (prefers && is_there && !call.force)
    return call.answer.fail(exit_status::kExists,
                            fmt::format("{} is already active on {}", call.resource, call.node));
  crm::Ban ban{crm::object_id(resource), call.node, std::nullopt, call.parsed.has("promoted"), false};
  if (const std::string text = call.parsed.value("lifetime"); !text.empty()) {
    const auto lifetime = crm::parse_lifetime(text);
    if (!lifetime) return call.answer.fail(exit_status::kUsage, lifetime.error().message);
    ban.lifetime = *lifetime;
  }
  std::vector<crm::Operation> requests;
  // The constraints are those of Pacemaker's tool, so only a move of a primary in a running cluster gets a
  // mark.
  if (prefers)
    requests.emplace_back(crm::Move{.resource = ban.resource,
                                    .node = call.node,
                                    .lifetime = ban.lifetime,
                                    .force = true,
                                    .promoted = ban.promoted,
                                    .predicts = false,
                                    .marked = false});
  const bool bans = !prefers || (call.force && present && !is_there);
  if (bans && (moves || call.node.empty())) ban.node = *present;
  if (bans) requests.emplace_back(ban);
  crm::Workspace workspace(call.context, &call.session);
  if (const auto possible =
          check_move(call, moves, workspace, document, crm::object_id(crm::moved_whole(resource)), requests);
      !possible)
    return call.answer.fail(exit_status::kError, possible.error().message);
  const auto change = crm::commit_unreviewed(workspace, std::move(document), requests);
  if (!change) return call.answer.fail(change.error());
  tell_removed(call, change->copy);
  if (const LocalTime now = local_time(call.context.now()); ban.lifetime && !call.quiet)
    call.answer.text(fmt::format(  // pcs looks for these words.
        "Migration will take effect until: {}\n",
        iso_text(cib::rules::add_duration({epoch_seconds(now), now.utc_offset.count()}, *ban.lifetime))));
  if (bans && !call.quiet)
    call.err(fmt::format(
        "WARNING: {1} is now barred from {2} on {3}, even when no other node can take it.\n"
        "\tThe ban is the constraint {0}. It lasts until you run 'crm_resource --clear -r {1}'{4}.\n",
        printable(crm::ban_id(ban.resource, ban.node)), printable(ban.resource),
        ban.promoted ? "being promoted" : "running", printable(ban.node),
        ban.lifetime ? " or its lifetime ends" : ""));
  return call.answer.finish();
}

}  // namespace

int resource_place(const ResourceCall& call, const std::string& command) {
  if (command == "clear" && call.resource.empty() && call.node.empty() && !call.parsed.has("expired"))
    return call.answer.usage("--clear needs --resource, --node or --expired");
  auto document = call.session.document();
  if (!document) return call.answer.fail(document.error());
  if (call.resource.empty()) return clear(call, std::move(*document), "");
  const pugi::xml_node resource = find_resource(*document, call.resource);
  if (!resource) return call.not_found();
  const std::string id = crm::object_id(resource);
  if (command == "clear") return clear(call, std::move(*document), id);
  return move_or_ban(call, std::move(*document), command == "move");
}

}  // namespace systole::cli
