#include "pengine/analysis/replication_scores.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "cib/reading/sickness.h"
#include "cib/rules/properties.h"
#include "pengine/analysis/prediction/paper_values.h"
#include "pengine/analysis/replication_status.h"

namespace systole::pengine {
namespace {

bool is_plain_majority(const cib::Document& document, LocalTime now, const Votes& votes) {
  return votes.device == 0 && !votes.tie_breaker && !votes.without_majority &&
         cib::ClusterProperties(document.root(), now).text("no-quorum-policy") != "ignore";
}

// The holders that are lost and not fenced. The agent goes on without them only in a plain majority, because
// they might otherwise have quorum too.
std::set<std::string> awaited_holders(const cib::Document& document, const ReplicatedDatabase& database,
                                      LocalTime now, const Votes& votes) {
  std::set<std::string> lost;
  for (const DatabaseCopy& copy : database.copies)
    if (const pugi::xml_node state = cib::node_state(document, copy.node);
        copy.holder && !copy.online && state &&
        std::string_view(state.attribute("expected").value()) != "down")
      lost.insert(copy.node);
  const bool has_majority = document.root().attribute("have-quorum").as_bool() &&
                            living_nodes(document).size() > 1 && is_plain_majority(document, now, votes);
  return has_majority ? std::set<std::string>() : lost;
}

// In a plain majority, a promotion needs its record on the disks of most nodes.
bool lacks_disks(const cib::Document& document, LocalTime now, const Votes& votes) {
  int sick = 0, working = 0;
  for (const std::string& node : living_nodes(document)) {
    const auto state =
        cib::Sickness::from(cib::transient_value(cib::node_state(document, node), cib::kSickAttribute));
    const auto given = votes.of_node.find(node);
    (state.disk == cib::Sickness::Disk::kWorks ? working : sick) +=
        given == votes.of_node.end() ? 1 : given->second;
  }
  return sick > 0 && votes.expected > 2 && is_plain_majority(document, now, votes) &&
         2 * working <= votes.expected;
}

class PaperAgent {
 public:
  PaperAgent(cib::Document& document, const ReplicatedDatabase& database, cib::replication::Record record,
             std::set<std::string> awaited)
      : document_(document), database_(database), record_(std::move(record)), awaited_(std::move(awaited)) {}

  // Returns whether the steps have started, stopped, promoted or demoted an instance.
  bool follow(const std::vector<SimulatedStep>& steps, bool fences, bool can_record) {
    for (const SimulatedStep& step : steps)
      if (step.kind == SimulatedStep::Kind::kResource &&
          cib::without_instance(step.resource) == database_.id &&
          (step.name == "start" || step.name == "stop" || step.name == "promote" || step.name == "demote"))
        changed_[step.node] = step.name;
    for (const DatabaseCopy& copy : database_.copies)
      if (copy.online && (!copy.runs || changed_.contains(copy.node)))
        set_score(copy.node, is_demoted(copy) ? kHolder : -kInfinity);
    if (!database_.primary.empty())
      follow_primary();
    else if (can_record && (fences || awaited_.empty()))  // A plan that fences them promotes afterwards.
      find_newest();
    else
      refuse_promotion();
    return !changed_.empty();
  }

 private:
  static constexpr int kPrimary = 1010, kHolder = 1000, kNewest = 500;

  void follow_primary() {
    record_.primary = database_.primary;
    record_.holders = {{database_.primary, {}}};
    for (const std::string& node : awaited_) record_.holders.try_emplace(node);
    for (const DatabaseCopy& copy : database_.copies) {
      if (changed_.contains(copy.node) && copy.runs && !is_stuck(copy) &&
          (copy.node == database_.primary || !has_bad_settings(copy)))
        set_score(copy.node, copy.node == database_.primary ? kPrimary : kHolder);
      if (has_score(copy)) record_.holders.try_emplace(copy.node);
    }
    ++record_.version.serial;
    store_record();
  }

  // With a plain majority the agent does not wait for absent holders. Here it always does.
  void find_newest() {
    using enum cib::replication::Obstacle;
    std::string newest;
    for (const DatabaseCopy& copy : database_.copies) {
      if (has_score(copy)) return;
      if (!copy.holder) continue;
      if (!copy.online || (copy.report && copy.report->system != record_.system) ||
          copy.obstacle() == kNoAnswer || copy.obstacle() == kStale ||
          (copy.report && copy.report->gone_back))
        return;
      if (copy.runs && (newest.empty() || copy.node == record_.primary)) newest = copy.node;
    }
    if (const DatabaseCopy* copy = database_.find(newest); copy != nullptr && is_behind_stopped(*copy))
      return;
    // If none runs yet, the plan that starts them shows the promotion too.
    set_score(newest.empty() ? record_.primary : newest, kNewest);
  }

  // It could fetch the missing WAL only from a node that runs.
  bool is_behind_stopped(const DatabaseCopy& copy) const {
    return copy.report && copy.report->position.lsn > 0 &&
           std::ranges::any_of(database_.copies, [&](const DatabaseCopy& other) {
             return !other.runs && other.is(cib::replication::State::kStopped) &&
                    other.report->system == record_.system && other.report->position > copy.report->position;
           });
  }

  void refuse_promotion() {
    for (const DatabaseCopy& copy : database_.copies)
      if (copy.online) set_score(copy.node, -kInfinity);
  }

  bool is_demoted(const DatabaseCopy& copy) const {
    return copy.runs && changed_.contains(copy.node) && changed_.at(copy.node) == "demote";
  }
  // A start would not cure it.
  static bool is_stuck(const DatabaseCopy& copy) {
    using enum cib::replication::Obstacle;
    return copy.is_sick() || copy.obstacle() == kOtherDatabase || copy.obstacle() == kNoAnswer ||
           copy.obstacle() == kNoConnection || copy.obstacle() == kRepairFailed;
  }

  // As a replica it would not start, or would get no score.
  static bool has_bad_settings(const DatabaseCopy& copy) {
    const cib::replication::Checks& checks = copy.checks();
    return !checks.login_error.empty() || !checks.refused_reload.empty() || !checks.refused_start.empty() ||
           (copy.report && !copy.report->bad_parameter.empty());
  }

  bool has_score(const DatabaseCopy& copy) const {
    return copy.runs && paper_score(document_, database_.id, copy.node).value_or(-1) >= 0;
  }
  void set_score(const std::string& node, int score) {
    set_paper_score(document_, database_.id, node, score);
  }
  void store_record() {
    set_paper_property(document_, cib::replication::record_property(database_.id), record_.text());
  }

  cib::Document& document_;
  const ReplicatedDatabase& database_;
  cib::replication::Record record_;
  std::set<std::string> awaited_;
  std::map<std::string, std::string> changed_;  // The last action, by node.
};

}  // namespace

std::set<std::string> follow_replication(Situation& situation, const std::vector<SimulatedStep>& previous,
                                         LocalTime now, const Votes& votes) {
  std::set<std::string> followed;
  for (const ReplicatedDatabase& database : replicated_databases(situation.document, now)) {
    if (!database.record) continue;  // Only the agent can tell which node has the database.
    followed.insert(database.id);
    const bool fences = cib::ClusterProperties(situation.document.root(), now).flag("stonith-enabled");
    PaperAgent agent(situation.document, database, *database.record,
                     awaited_holders(situation.document, database, now, votes));
    if (agent.follow(previous, fences, !lacks_disks(situation.document, now, votes)))
      situation.assumptions.insert(
          fmt::format("a replica of {} that starts catches up; if all copies restart, the agent waits for "
                      "those that were in sync, and then normally chooses the last primary",
                      database.id));
  }
  return followed;
}

std::map<std::string, std::string> waiting_databases(const cib::Document& document, LocalTime now,
                                                     const Votes& votes) {
  std::map<std::string, std::string> waiting;
  for (const ReplicatedDatabase& database : replicated_databases(document, now)) {
    if (std::ranges::none_of(database.copies, &DatabaseCopy::runs)) continue;
    const bool has_primary = !database.primary.empty();
    if (const std::set<std::string> lost = awaited_holders(document, database, now, votes); !lost.empty())
      waiting[database.id] = fmt::format(
          "{} {} until {} is fenced or is back, because the agent cannot know that it is down", database.id,
          has_primary ? "lets writes wait" : "has no primary", fmt::join(lost, " and "));
    else if (has_primary && database.mode() == cib::replication::Mode::kStrict &&
             std::ranges::count_if(database.copies, &DatabaseCopy::holder) == 1)
      waiting[database.id] = fmt::format(
          "{} lets writes wait until it has a replica, because of replication=strict", database.id);
  }
  return waiting;
}

}  // namespace systole::pengine
