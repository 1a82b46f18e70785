#include "controller/dc/plan_reporter.h"

#include <fmt/format.h>

#include "base/check.h"
#include "cib/reading/restarts.h"
#include "controller/inputs/input_note.h"
#include "controller/records/notes.h"
#include "controller/records/properties.h"

namespace systole::controller {
namespace {

constexpr const char* kHoldupSubject = "what holds up its plans";

std::vector<pengine::Holdup> holdups_of(const pengine::Plan& plan) {
  constexpr std::size_t kMostListed = 10;
  std::vector<pengine::Holdup> holdups;
  for (const pengine::Violation& violation : plan.violations) {
    const bool enough = holdups.size() == kMostListed;
    holdups.push_back(
        {pengine::Holdup::Kind::kUnsafeAction,
         enough ? fmt::format("and {} more; crm_simulate lists them", plan.violations.size() - kMostListed)
                : violation.text});
    if (enough) break;
  }
  return holdups;
}

void log_problems(const Logger& log, const pengine::Plan& plan) {
  for (const pengine::Problem& problem : plan.problems) {
    if (problem.severity == pengine::Problem::Severity::kError) {
      log.error("{}", problem.message);
    } else {
      log.info("{}", problem.message);
    }
  }
}

void store_restart_notes(const pengine::Plan& plan, const cib::Document& document, const Logger& log,
                         const PlanReporter::Effects& effects) {
  namespace restarts = cib::restarts;
  if (plan.erased_notes.empty() && plan.written_notes.empty()) return;
  constexpr const char* kSubject = "the state of restarts";
  for (const restarts::Request& request : restarts::read(document).requests)
    if (std::ranges::contains(plan.erased_notes, request.id))
      log.about(request.node, request.instance)
          .notice("The request to restart {} on {} has lapsed", request.instance, request.node);
  for (const std::string& id : plan.erased_notes)
    effects.submit(erase_notes(restarts::path_of(id)), kSubject, true);
  if (plan.written_notes.empty()) return;
  effects.submit(merge_notes(plan.written_notes), kSubject, true);
  for (const restarts::Rollout& rollout : restarts::Notes().after(plan.written_notes, {}).rollouts)
    if (rollout.state == restarts::Rollout::State::kHalted)
      log.about("", rollout.clone).warning("The rollout of {} has halted: {}", rollout.clone, rollout.reason);
}

}  // namespace

PlanReporter::PlanReporter(Logger log, NodeLife self, const cib::Replica& replica, SchedulerPort& scheduler,
                           Effects effects)
    : log_(std::move(log)),
      self_(self),
      replica_(replica),
      scheduler_(scheduler),
      effects_(std::move(effects)) {}

void PlanReporter::report(const pengine::Plan& plan, const Use& use) {
  check(use.transition == 0 || !use.holdup, "a plan that is held up is not carried out");
  store_restart_notes(plan, replica_.document(), log_, effects_);
  std::vector<pengine::Holdup> holdups = holdups_of(plan);
  if (use.holdup) holdups.push_back(*use.holdup);
  if (use.transition == 0 && holdups.empty()) last_saved_ = {};
  const bool news = take(std::move(holdups));
  // Nearly every transition is followed by a plan without work, which has nothing new to say.
  if (use.follow_up && use.transition == 0 && !news) return;
  log_problems(log_, plan);
  InputNote note = note_of(plan, use.transition, use.cause, replica_.document(), effects_.local_now());
  if (use.holdup) note.decisions.clear();
  for (const InputNote::Decision& decision : note.decisions)
    log_.about("", decision.resources.empty() ? "" : decision.resources.front()).notice("{}", decision.text);
  if (news) {
    note.series = kErrorSeries;
    saving_ = std::make_shared<bool>();
    note.saved = [this, awaited = std::weak_ptr(saving_)](const std::string& path) {
      if (!awaited.expired()) saved(path);
    };
  }
  scheduler_.save_input(note);
}

// Returns whether there are holdups, and other ones than before and than those of the last saved input.
bool PlanReporter::take(std::vector<pengine::Holdup> holdups) {
  const bool changed = holdups != report_.holdups;
  if (changed) {
    if (holdups.empty()) log_.notice("The DC's plans are no longer held up");
    saving_.reset();
    report_ = {.holdups = std::move(holdups)};
    if (report_.holdups == last_saved_.holdups) report_.input = last_saved_.input;
    for (const pengine::Holdup& holdup : report_.holdups)
      log_.error("{}. {}", pengine::holdup_cause(holdup), pengine::holdup_remedy(holdup, report_));
  }
  const cib::Document& document = replica_.document();
  if (report_.holdups.empty()) {
    if (changed || document.section("status").child(pengine::kHoldupList))
      effects_.submit(erase_notes(fmt::format("/cib/status/{}", pengine::kHoldupList)), kHoldupSubject, true);
    return false;
  }
  if (pengine::read_holdups(document) != report_) publish();
  return changed && report_.input.empty();
}

void PlanReporter::fencing_abandoned(const std::vector<std::string>& not_fenced,
                                     const std::vector<std::string>& not_unfenced) {
  if (!not_fenced.empty())
    report_.holdups.push_back(
        {pengine::Holdup::Kind::kFencingAbandoned, fmt::to_string(fmt::join(not_fenced, ", "))});
  // These nodes are members, so the advice to switch them off and confirm that would do harm.
  if (!not_unfenced.empty())
    report_.holdups.push_back(
        {pengine::Holdup::Kind::kOther,
         fmt::format("the unfencing of {} has failed stonith-max-attempts times. Repair the device that "
                     "provides unfencing. The DC tries again at the next change",
                     fmt::join(not_unfenced, ", "))});
  publish();
}

void PlanReporter::saved(const std::string& path) {
  check(!report_.holdups.empty(), "an input is named only for holdups");
  log_.error("The input of the plan that is held up is saved as {}", path);
  report_.input = path;
  last_saved_ = report_;
  if (effects_.acting()) publish();
}

void PlanReporter::publish() {
  report_.dc = node_state(replica_.document(), self_.node).attribute("uname").value();
  report_.incarnation = std::to_string(raw(self_.incarnation));
  effects_.submit(write_note(pengine::holdups_xml(report_)), kHoldupSubject, true);
}

}  // namespace systole::controller
