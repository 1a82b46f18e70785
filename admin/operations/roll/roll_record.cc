#include "admin/operations/roll/roll_record.h"

#include <fmt/ranges.h>

#include <ranges>

#include "admin/changes/patch.h"
#include "admin/findings/readiness.h"
#include "admin/operations/values.h"
#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "pengine/analysis/cluster_status.h"
#include "report/format/output.h"

namespace systole::crm::roll {
namespace {

// Our tools write "on", so a person's standby replaces the roll's, and is then left alone.
constexpr const char* kHeldStandby = "yes";
constexpr const char* kRemark = "cluster roll";

Result<void> put_standby(const std::string& node, const std::string& value, LocalTime now, Change& change) {
  return set_value({.of = SetValue::Of::kNode,
                    .owner = node,
                    .name = "standby",
                    .value = value.empty() ? std::nullopt : std::optional(value),
                    .names_lifetime = true},
                   now, change)
      .transform([](const auto&) {});
}

// The transient standby comes first, so that the node is never online in between.
Result<void> release(Workspace& workspace, const Record& record, LocalTime now, Change& change) {
  return workspace.session()
      .and_then([&](cli::Session* session) {
        return record.transient_standby ? session->set_attribute(record.node(), "standby", "on")
                                        : Result<void>();
      })
      .and_then([&] { return put_standby(record.node(), record.standby_before, now, change); });
}

void put_record(const std::optional<Record>& record, Change& change) {
  end_retreats(change.configuration(), record);
  pugi::xml_node pair = cib::roll::property(change.copy.mine),
                 section = change.configuration().make_section("crm_config");
  if (pair && !record) {
    pugi::xml_node set = pair.parent();
    set.remove_child(pair);
    if (!set.first_child()) section.remove_child(set);
  }
  if (!record) return;
  if (!pair) {
    pugi::xml_node set = section.find_child_by_attribute("id", cib::roll::kSet);
    if (!set) set = add_child(section, "cluster_property_set", cib::roll::kSet);
    pair = add_child(set, "nvpair", cib::roll::kProperty);
    set_attr(pair, "name", cib::roll::kProperty);
  }
  set_attr(pair, "value", record->text());
}

// A person's standby until reboot becomes a permanent one, because the node must not be online in between.
Result<void> put_end(const std::optional<Record>& last, LocalTime now, Change& change) {
  change.copy.remark = kRemark;
  put_record(std::nullopt, change);
  if (!last || !last->holds_standby || standby_of(change.copy.mine, last->node(), now).value != kHeldStandby)
    return {};
  if (last->phase == Phase::kEmptying && !last->transient_standby)
    return put_standby(last->node(), last->standby_before, now, change);
  change.notes.push_back(
      {.severity = Note::Severity::kWarning,
       .text = fmt::format("{0} stays in standby, and finishes its command and its reboot if they are under "
                           "way. Check it, and then run: crm node online {0}",
                           cli::printable(last->node()))});
  return put_standby(last->node(), "on", now, change);
}

// What the nodes' workers will object to. Only they know what the roll was told to accept.
void warn_of_objections(Workspace& workspace, Change& change) {
  constexpr std::size_t kMostTold = 5;
  if (!workspace.live()) return;
  cli::Session& session = **workspace.session();
  const auto info = session.info(true);
  if (!info || info->partial_view) return;
  const cib::Document& document = change.copy.mine;
  cli::Findings objections =
      cli::objections_of(cli::gather_health(workspace.context(), session, *info, document,
                                            {.host = false, .shared = false, .most_work = 0}),
                         document, local_time(workspace.context().now()));
  std::erase_if(objections, [](const cli::Finding& each) {
    return each.kind == cli::Finding::Kind::kRoll || cli::passes_by_itself(each);
  });
  for (const cli::Finding& each : objections | std::views::take(kMostTold))
    change.notes.push_back({.severity = Note::Severity::kWarning,
                            .text = "The roll will halt again while this lasts, unless it was begun with an "
                                    "option that accepts it: " +
                                    each.sentence()});
}

void warn_of_kept_updates(const Record& record, Change& change) {
  const std::vector<std::string> updated(
      std::from_range, record.nodes | std::views::take(record.turn + (record.phase >= Phase::kAway ? 1 : 0)));
  if (!record.runs_command || updated.empty()) return;
  change.notes.push_back(
      {.severity = Note::Severity::kWarning,
       .text = cli::printable(fmt::format("Nothing is taken back: what the command has changed on {} stays",
                                          fmt::join(updated, ", ")))});
}

}  // namespace

Result<void> commit_roll(Workspace& workspace, Change& change) {
  if (!change.copy.changed()) return {};
  change.copy.remark = kRemark;
  return workspace.session().and_then([&](cli::Session* session) {
    return commit_unmerged(*session, change.copy).and_then([&] {
      return send_orders(*session, change.orders);
    });
  });
}

StandbyState standby_of(const cib::Document& document, const std::string& node, LocalTime now) {
  const pugi::xml_node entry = Configuration(document.root()).find_node(node);
  StandbyState state{.value = cib::pair_in_sets(entry, "standby").attribute("value").value()};
  const auto nodes = pengine::cluster_status(document, now).nodes;
  const auto status = std::ranges::find(nodes, node, &pengine::NodeStatus::name);
  if (status != nodes.end() && status->standby)
    state.standing = state.value == kHeldStandby ? Standing::kHeld : Standing::kPersons;
  state.transient = !cib::is_true(state.value) &&
                    cib::is_true(cib::transient_value(cib::node_state(document, node), "standby"));
  return state;
}

Result<void> write_record(Workspace& workspace, const cib::Document& live, Record record,
                          const Setback& setback) {
  const LocalTime now = local_time(workspace.context().now());
  const auto before = cib::roll::read(live);
  const bool held = before && before->holds_standby;
  Change change{WorkingCopy::of(live.clone())};
  Result<void> done;
  if (record.holds_standby && !held)
    done = put_standby(record.node(), kHeldStandby, now, change);
  else if (held && !record.holds_standby && standby_of(live, before->node(), now).value == kHeldStandby)
    done = release(workspace, *before, now, change);
  if (!done) return done;
  // Only now is the node online on paper that has waited in standby for its update.
  if (before && before->halted.empty() && !record.halted.empty())
    record.halted += add_retreats(change.copy.mine, setback, now);
  put_record(record, change);
  return commit_roll(workspace, change);
}

Result<void> end_roll(Workspace& workspace, const cib::Document& live, const std::optional<Record>& last) {
  Change change{WorkingCopy::of(live.clone())};
  return put_end(last, local_time(workspace.context().now()), change).and_then([&] {
    return commit_roll(workspace, change);
  });
}

Result<void> add(Workspace& workspace, const Resume& /*request*/, Change& change) {
  const auto record = cib::roll::read(change.copy.mine);
  if (!record) return fail(Errc::kNotFound, "there is no roll that could be resumed");
  change.copy.remark = kRemark;
  put_record(resumed(*record, static_cast<std::uint64_t>(epoch_seconds(workspace.context().now()))), change);
  if (!record->halted.empty()) warn_of_objections(workspace, change);
  return {};
}

Result<void> add(Workspace& workspace, const Abandon& /*request*/, Change& change) {
  if (!cib::roll::property(change.copy.mine)) return fail(Errc::kNotFound, "no roll is under way");
  const auto record = cib::roll::read(change.copy.mine);
  if (record) warn_of_kept_updates(*record, change);
  return put_end(record, local_time(workspace.context().now()), change);
}

bool is_author(const cib::Author& author) { return author.client.ends_with(kRemark); }

}  // namespace systole::crm::roll
