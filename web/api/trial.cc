#include "web/api/trial.h"

#include "admin/changes/difference.h"
#include "admin/changes/patch.h"
#include "admin/changes/primaries.h"
#include "admin/checks/judge.h"
#include "admin/checks/validation.h"
#include "admin/findings/config/configuration.h"
#include "admin/language/format.h"
#include "admin/operations/disruption/side_effects.h"
#include "admin/operations/restart.h"
#include "admin/state/running.h"
#include "admin/state/votes.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/fencing_paths.h"
#include "pengine/analysis/whatif.h"
#include "web/api/disruption/assessment.h"
#include "web/api/edits/protections.h"
#include "web/api/lost_access.h"

namespace systole::web {
namespace {

bool ends_maintenance(const Action& action) {
  if (const auto* cluster = action.asks<crm::ClusterMaintenance>()) return !cluster->on;
  if (const auto* node = action.asks<crm::NodeMaintenance>()) return !node->on;
  const auto* meta = action.asks<crm::SetMeta>();
  return meta != nullptr && meta->name == "maintenance" && meta->value == "false";
}

// Beside the overloads of admin/, this lets one visitor add whatever an action asks for.
Result<void> add(crm::Workspace& workspace, const crm::Operation& operation, crm::Change& change) {
  return std::visit([&](const auto& request) { return crm::add(workspace, request, change); }, operation);
}

}  // namespace

Trial::Trial(Sight sight, crm::Change change, WallTime now)
    : sight_(std::move(sight)), change_(std::move(change)), now_(now), mask_(sight_.readable()) {}

Result<Trial> Trial::run(const Actor& actor, const Json& request) {
  auto sight = Sight::read(actor.cluster, actor.identity, actor.connect, true);
  if (!sight) return fail(sight.error());
  cli::Context context = actor.context;
  crm::Workspace workspace(context, &actor.cluster);
  crm::Change unchanged{crm::WorkingCopy::of(sight->readable().clone())};
  Trial trial(std::move(*sight), std::move(unchanged), context.now());
  const auto action = read_action(request, trial.sight_.readable(), workspace);
  if (!action) return fail(Error{action.error().code, trial.mask_.text(action.error().message)});
  if (const auto checked = trial.check(workspace, *action); !checked)
    return fail(trial.refusal(checked.error()));
  if (trial.change_.copy.remark.empty()) trial.change_.copy.remark = request.value("action", "");
  trial.request_ = json_line(request);
  trial.command_ = action->command(trial.change_.copy.base, trial.difference_);
  return trial;
}

Result<void> Trial::check(crm::Workspace& workspace, const Action& action) {
  auto added =
      std::visit([&](const auto& operation) { return add(workspace, operation, change_); }, action.operation);
  if (added && action.then && !crm::refuses(change_.notes)) added = add(workspace, *action.then, change_);
  if (!added) return added;
  const crm::WorkingCopy& copy = change_.copy;
  (void)mask_.masked(copy.mine);
  const auto* rest = change_.order<crm::AfterStop>();
  const bool deletes = rest != nullptr;
  const cib::Document last = copy.mine.clone();
  if (rest != nullptr)
    if (auto applied = rest->apply(crm::Configuration(last.root())); !applied) return applied;
  if (!crm::refuses(change_.notes) && (copy.changed() || deletes))
    crm::append(change_.notes,
                crm::review(workspace, copy.base, deletes ? last : copy.mine, action.scrutiny));
  if (crm::refuses(change_.notes))
    return fail(Errc::kInvalidConfig, "{}",
                crm::join(lines(change_.notes, crm::Note::Severity::kError), "\n"));

  if (const auto* restart = change_.order<crm::Restart>())
    if (auto allowed = crm::send_requests(**workspace.session(), *restart, true); !allowed) return allowed;
  if (copy.changed() || deletes) {
    cli::Session& cluster = **workspace.session();
    auto allowed = check_access(cluster, copy.mine);
    if (allowed && deletes) allowed = check_access(cluster, last);
    if (!allowed) return fail(allowed.error());
    crm::append(change_.notes, *allowed);
    SecretNames declared = workspace.private_parameters(copy.base.section("resources"));
    declared.merge(workspace.private_parameters(copy.mine.section("resources")));
    difference_ = masked_difference(copy.base, last, declared);
    // A roll's record is no text for people. The banner and the warnings say what it means.
    if (!std::holds_alternative<crm::Operation>(action.operation))
      std::erase_if(difference_.get_ref<Json::array_t&>(), [](const Json& each) {
        return each["object"] == fmt::format("property:{}", cib::roll::kSet);
      });
  }
  return whole_with(copy.mine).transform(
      [&](cib::Document whole) { foresee(workspace, action, std::move(whole)); });
}

// `whole` is the whole CIB with the change.
void Trial::foresee(crm::Workspace& workspace, const Action& action, cib::Document whole) {
  crm::Disruption disruption = crm::Disruption::of(change_);
  disruption.changed = &whole;
  crm::Assessment found = crm::assess(workspace, sight_.whole(), disruption);
  if (const cli::Finding* loss = crm::needless_loss(disruption, found);
      loss != nullptr && !action.may_lose_data && !found.refusal) {
    found.refusal = *loss;
    found.findings.erase(found.findings.begin() + (loss - found.findings.data()));
  }
  assessment_ = visible_part(std::move(found), sight_, mask_);
  concern_ = crm::concern_of(std::get_if<crm::Operation>(&action.operation), change_);
  for (const cli::Finding& harm : harms_of(assessment_)) concern_.explained.push_back(harm.object);
  crm::Expectation expected = crm::expect_orders(std::move(whole), change_.orders, sight_.info(), now_);
  after_ = std::move(expected.document);
  assumptions_ = std::move(expected.assumptions);
  if (ends_maintenance(action))
    assumptions_.emplace_back(
        "This assumes that the monitors find the resources as they were before the maintenance.");
}

// The daemon names the XML element that it refuses, which a user of the console has never seen.
Result<crm::Notes> Trial::check_access(cli::Session& cluster, const cib::Document& changed) const {
  auto allowed = crm::would_accept(cluster, change_.copy.base, changed);
  if (allowed || allowed.error().code != Errc::kDenied) return allowed;
  constexpr std::size_t kMostNamed = 5;
  crm::Words objects;
  for (const crm::ObjectChange& each : crm::object_changes(change_.copy.base, changed))
    if (objects.size() < kMostNamed) objects.push_back(each.object);
  if (objects.empty()) return allowed;
  return fail(Errc::kDenied, "Permission denied: your ACLs do not allow this change of {}",
              crm::join(objects, ", "));
}

// By the same patch that the daemon will get.
Result<cib::Document> Trial::whole_with(const cib::Document& changed) const {
  cib::Document next = changed.clone();
  if (!sight_.restricted()) return next;
  cib::Document whole = sight_.whole().clone();
  if (const auto applied = cib::apply(whole, crm::next_version_patch(change_.copy.base, next)); !applied)
    return fail(Errc::kInvalidConfig,
                "The change conflicts with a part of the configuration that your ACLs hide");
  return whole;
}

std::vector<crm::ForecastStep> Trial::all_steps() const {
  std::vector<crm::ForecastStep> list = crm::forecast(sight_.whole(), after_, now_);
  // The plan before takes the fencing to succeed, but it is the confirmation that lets these steps happen.
  if (change_.order<crm::ConfirmOff>() != nullptr)
    for (crm::ForecastStep& step : list) step.caused |= !step.decision.blocked;
  if (const auto* rest = change_.order<crm::AfterStop>()) {
    pengine::Situation stopped{after_.clone()};
    pengine::settle(stopped, local_time(now_), cli::present_of(sight_.info()));
    if (const cib::Document last = stopped.document.clone(); rest->apply(crm::Configuration(last.root())))
      std::ranges::move(crm::forecast(stopped.document, last, now_), std::back_inserter(list));
  }
  return list;
}

std::vector<crm::ForecastStep> Trial::steps() const {
  // The scheduler plans no fencing if fencing is disabled or quorum is lost, but the node is fenced all the
  // same.
  const auto* fence = change_.order<crm::Fence>();
  std::vector<crm::ForecastStep> list;
  if (fence != nullptr)
    list.push_back({{.action = "Fence", .text = "Fence (reboot) " + fence->node, .from = fence->node}});
  if (!predictable()) return list;
  // Nothing follows from a fencing that fails.
  const bool in_vain = fencing_obstacles().has_value();
  if (in_vain) {
    list.front().decision.blocked = true;
    list.front().unfenceable = {fence->node};
  }
  std::set<std::string> on_hidden;
  for (auto& [step, caused, unfenceable] : all_steps()) {
    if (fence != nullptr && step.action == "Fence" && step.from == fence->node) continue;
    if (in_vain && caused) {
      step.blocked = true;
      unfenceable = {fence->node};
    }
    if (sight_.hides(step.resource)) {
      if (caused && !step.blocked) on_hidden.insert(step.action);
      continue;
    }
    if (sight_.is_revealing(step.text))
      step.text = fmt::format("{} {}", step.action, step.resource.empty() ? step.from : step.resource);
    step.reason = sight_.told(step.reason);
    std::erase_if(unfenceable, [this](const std::string& node) { return sight_.is_revealing(node); });
    list.push_back({std::move(step), caused, std::move(unfenceable)});
  }
  for (const std::string& action : on_hidden) {
    pengine::Decision& step = list.emplace_back().decision;
    step.action = action;
    step.resource = Sight::kHidden;
    step.text = action + " of resources that your ACLs hide";
  }
  return list;
}

std::vector<std::string> Trial::assumptions(const std::vector<crm::ForecastStep>& steps) const {
  if (!predictable()) return {};
  std::vector<std::string> list = assumptions_;
  const auto starts_instance = [](const crm::ForecastStep& step) {
    const pengine::Decision& decision = step.decision;
    return step.caused && !decision.blocked && decision.action == "Start" &&
           cib::without_instance(decision.resource) != decision.resource;
  };
  if (std::ranges::any_of(steps, starts_instance))
    for (const std::string& id : crm::awaiting_promotion_scores(after_, now_))
      list.push_back(fmt::format(
          "This assumes that the agent of {} sets no promotion score. If it sets one after the start, an "
          "instance is promoted, and what waits for a primary starts.",
          id));
  std::ranges::move(crm::fencing_doubts(after_, steps, now_), std::back_inserter(list));
  std::ranges::move(crm::primary_doubts(after_, steps, now_), std::back_inserter(list));
  std::erase_if(list, [this](const std::string& sentence) { return sight_.is_revealing(sentence); });
  return list;
}

std::vector<std::string> Trial::standstills(bool hindering) {
  if (!standstills_)
    standstills_ = predictable() ? crm::standstills(concern_, sight_.whole(), after_, now_)
                                 : std::vector<crm::Standstill>();
  std::vector<std::string> list;
  for (const crm::Standstill& each : *standstills_)
    if (each.hinders == hindering && !sight_.is_revealing(each.text)) list.push_back(mask_.text(each.text));
  return list;
}

std::optional<cib::fencing::Obstacles> Trial::fencing_obstacles() const {
  const auto* fence = change_.order<crm::Fence>();
  if (fence == nullptr || !predictable()) return std::nullopt;
  return pengine::FencingPaths(sight_.whole(), local_time(now_))
      .obstacles(fence->node, pengine::living_nodes(sight_.whole()));
}

crm::Notes Trial::consequences(const cib::Document& last) const {
  crm::Notes notes;
  if (!predictable()) return notes;
  for (const cli::Finding& finding :
       sight_.shown(cli::new_configuration_findings(sight_.whole(), last, local_time(now_))))
    if (finding.kind != cli::Finding::Kind::kHidden)
      notes.push_back(
          {crm::Note::Severity::kWarning, crm::Note::Kind::kConsequence, finding.object, finding.sentence()});
  return notes;
}

std::vector<std::string> Trial::warnings(const Actor& actor) {
  using enum crm::Note::Severity;
  const crm::WorkingCopy& copy = change_.copy;
  cli::Context context = actor.context;
  crm::Workspace workspace(context, &actor.cluster);
  crm::Notes all = change_.notes;
  crm::append(all, crm::validate_new_resources(workspace, copy.base, copy.mine));
  const auto* rest = change_.order<crm::AfterStop>();
  const cib::Document last = after_.clone();
  if (rest != nullptr) (void)rest->apply(crm::Configuration(last.root()));
  // The review has seen only the readable part.
  if (sight_.restricted() && (copy.changed() || rest != nullptr)) crm::append(all, consequences(last));
  if (rest != nullptr)
    all.push_back({kWarning, crm::Note::Kind::kConsequence, "",
                   fmt::format("This takes two changes. If {} or its console goes down between them, what "
                               "was stopped stays stopped and is not deleted",
                               sight_.info().local_node)});

  std::vector<std::string> list;
  for (const cli::Finding& harm : harms_of(assessment_)) list.push_back(harm.sentence());
  if (auto loss = lost_access(sight_.whole(), last, {actor.identity.user, actor.identity.groups}))
    list.push_back(std::move(*loss));
  if (copy.changed())
    std::ranges::move(lost_protections(copy.base, copy.mine, local_time(now_)), std::back_inserter(list));
  for (const cli::Finding& finding : assessment_.findings)
    if (finding.grade == cli::Finding::Grade::kNote) list.push_back(finding.sentence());
  if (const auto* fence = change_.order<crm::Fence>();
      fence != nullptr && fence->node == sight_.info().local_node)
    list.push_back(fmt::format("This console runs on {}, so the connection to it will be lost", fence->node));
  std::ranges::move(lines(all, kWarning), std::back_inserter(list));
  list.append_range(standstills(true));
  if (!sight_.info().quorate && copy.changed())
    list.emplace_back("This partition has no quorum. The change may be superseded when the cluster merges");
  if (!sight_.sees_states())
    list.emplace_back("Your ACLs hide the status section, so the transition cannot be shown");
  else if (!predictable())
    list.emplace_back(
        "There is no DC yet, so the transition cannot be shown, and none begins until there is one");
  return list;
}

// Each on one line.
std::vector<std::string> Trial::lines(const crm::Notes& notes, crm::Note::Severity severity) {
  using enum crm::Note::Severity;
  std::vector<std::string> list;
  for (const crm::Note& note : severity == kInfo ? notes : crm::abridged(notes)) {
    if (std::min(note.severity, kError) != severity) continue;
    const std::string origin = severity == kError ? change_.copy.origin_of(note) : "";
    std::ranges::replace(
        list.emplace_back(mask_.text(origin.empty() ? note.text : origin + ": " + note.text)), '\n', ' ');
  }
  return list;
}

// What the cluster objects to in a well-formed request is a refusal of the action.
Error Trial::refusal(const Error& error) {
  const bool passed_on =
      error.code == Errc::kDenied || error.code == Errc::kUnavailable || error.code == Errc::kTimeout;
  return {passed_on ? error.code : Errc::kInvalidConfig, mask_.text(error.message)};
}

std::set<std::string> Trial::failed_resources() const {
  std::set<std::string> ids;
  for (const pengine::FailureStatus& failure :
       pengine::cluster_status(sight_.whole(), local_time(now_)).failures)
    ids.emplace(cib::without_instance(failure.resource));
  return ids;
}

std::string Trial::subject() const {
  std::string text = request_;
  for (const crm::ObjectChange& each : crm::object_changes(change_.copy.base, change_.copy.mine))
    text += fmt::format("\n{}\n{}", each.object, each.old_node ? crm::format_object(each.old_node) : "");
  // A node that has restarted or rejoined since is not the one that the user chose to fence, or saw to be
  // off.
  const auto add_life = [&](const auto* order) {
    if (const auto* node = order == nullptr ? nullptr : sight_.info().find(order->node))
      text += fmt::format("\n{} {} {}", node->member, node->incarnation, node->joins);
  };
  add_life(change_.order<crm::Fence>());
  add_life(change_.order<crm::ConfirmOff>());
  // Nor is one that has been switched on since, although it has not joined.
  for (const crm::PowerReading& reading : assessment_.power)
    if (reading.state == crm::PowerReading::State::kOn) text += "\non " + reading.node;
  return salted_digest(text);
}

std::string Trial::circumstances() const {
  const cib::Version version = change_.copy.base.version();
  return salted_digest(fmt::format("{}.{} {} {}", version.admin_epoch, version.epoch,
                                   sight_.info().ring_sequence, sight_.info().quorate));
}

}  // namespace systole::web
