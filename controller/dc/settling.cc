#include "controller/dc/settling.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "base/check.h"
#include "controller/actions.h"
#include "controller/records/attributes.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::controller {
namespace {

constexpr std::size_t kMostVisits = 256;  // A circle of more than half as many plans is not noticed.
// An agent may also write a time or a counter. So the same work counts as a repetition whatever the
// attributes are, once it has come this often.
constexpr std::ptrdiff_t kSameWorkTolerated = 6;
constexpr Seconds kFirstCircleRetry{60};
constexpr unsigned kMostDoublings = 10;
// A node that was told to shut down leaves at once, and that causes a plan. Until then it must get no action.
constexpr Seconds kLeaveTakes{1};

std::string place_of(const pengine::Action& action) { return action.key + " on " + action.node; }

// The transition does not wait until the CIB shows its effect.
bool lingers(const pengine::Action& action) {
  return action.task == "do_shutdown" || action.task == "stonith" || starts_late(action);
}

// In both hashes the order of the parts has no effect.
std::uint64_t work_hash(const std::vector<const pengine::Action*>& work) {
  const std::hash<std::string> hash;
  std::uint64_t sum = 0;
  for (const pengine::Action* action : work) sum += hash(action->task + place_of(*action));
  return sum;
}

std::uint64_t attributes_hash(const cib::Document& document) {
  const std::hash<std::string> hash;
  std::uint64_t sum = 0;
  for (const pugi::xml_node state : document.section("status").children("node_state"))
    for (const pugi::xml_node set : state.child("transient_attributes").children("instance_attributes"))
      for (const pugi::xml_node pair : set.children("nvpair"))
        if (!is_private_pair(pair))
          sum += hash(fmt::format("{} {}={}", state.attribute("id").value(), pair.attribute("name").value(),
                                  pair.attribute("value").value()));
  return sum;
}

// A promoted instance counts twice. One that is on two nodes, as during a migration, does not count.
int active_instances(const std::vector<pengine::ResourceStatus>& resources) {
  int count = 0;
  for (const pengine::ResourceStatus& resource : resources) {
    count += active_instances(resource.children);
    if (resource.kind == pengine::ResourceStatus::Kind::kPrimitive && resource.nodes.size() == 1 &&
        resource.is_sound())
      count += resource.role == pengine::Role::kPromoted ? 2 : 1;
  }
  return count;
}

std::string work_text(std::vector<const pengine::Action*> work) {
  constexpr std::size_t kMostNamed = 4;
  // Changes of role first: monitors and notifications only accompany them.
  std::stable_partition(work.begin(), work.end(), [](const pengine::Action* action) {
    return action->task != "monitor" && action->task != "notify";
  });
  std::vector<std::string> named;
  for (const pengine::Action* action : work) {
    if (named.size() == kMostNamed) break;
    named.push_back(fmt::format("{}{}{} on {}", action->task, action->resource.empty() ? "" : " of ",
                                action->resource, action->node));
  }
  const std::size_t more = work.size() - named.size();
  return fmt::format("{}{}", fmt::join(named, ", "), more == 0 ? "" : fmt::format(" and {} more", more));
}

}  // namespace

void Settling::note(PlanCause cause) {
  if (cause == PlanCause::kOutside) *this = {};
  if (cause == PlanCause::kAgent && !visits_.empty()) visits_.back().agents_wrote = true;
  if (cause == PlanCause::kTime && retry_ != Retry::kNever) retry_due_ = true;
  following_up_ = cause == PlanCause::kFollowUp;
  check_invariants();
}

// Pseudo actions do nothing, and neither does announcing what the verifier has taken out of the plan.
std::vector<const pengine::Action*> Settling::work_of(const std::vector<const pengine::Action*>& free) const {
  std::vector<const pengine::Action*> work;
  for (const pengine::Action* action : free) {
    if (action->kind == pengine::Action::Kind::kPseudo || is_notification(*action, "pre")) continue;
    if (!following_up_ || !lingering_.contains(place_of(*action))) work.push_back(action);
  }
  return work;
}

bool Settling::admit(const pengine::Plan& plan, const cib::Document& document, LocalTime now,
                     const std::vector<bool>& held) {
  holdup_.reset();
  retry_ = Retry::kNever;
  const bool is_retry = std::exchange(retry_due_, false);
  std::vector<const pengine::Action*> free;
  for (std::size_t i = 0; i < plan.graph.actions.size(); ++i)
    if (i >= held.size() || !held[i]) free.push_back(&plan.graph.actions[i]);
  const std::vector<const pengine::Action*> work = work_of(free);
  if (work.empty()) {
    visits_.clear();
    repeating_ = false;
    retries_ = 0;
    return false;
  }
  Visit visit{.work = work_hash(work)};
  visit.state = visit.work + attributes_hash(document);
  const auto same_state = std::ranges::count(visits_, visit.state, &Visit::state);
  const auto same_work = std::ranges::count(visits_, visit.work, &Visit::work);
  const auto earlier = std::max(same_state, same_work + 1 - kSameWorkTolerated);
  repeating_ = repeating_ || earlier > 0;
  if (repeating_) visit.active = active_instances(pengine::cluster_status(document, now).resources);
  if (is_retry) ++retries_;
  const bool stops =
      earlier > 1 && !is_retry && stops_at(visit, same_state > 1 ? &Visit::state : &Visit::work, work);
  if (!stops) {
    if (visits_.size() == kMostVisits) visits_.erase(visits_.begin());
    visits_.push_back(visit);
    lingering_.clear();
    for (const pengine::Action* action : free)
      if (lingers(*action)) lingering_.insert(place_of(*action));
    node_leaves_ = std::ranges::count(free, "do_shutdown", &pengine::Action::task) > 0;
  }
  check_invariants();
  return !stops;
}

bool Settling::stops_at(const Visit& visit, std::uint64_t Visit::*likeness,
                        const std::vector<const pengine::Action*>& work) {
  const auto last = std::ranges::find(visits_.rbegin(), visits_.rend(), visit.*likeness, likeness);
  check(last != visits_.rend(), "a circle leads back to an earlier state");
  const std::span<const Visit> lap(std::prev(last.base()), visits_.end());
  if (std::ranges::any_of(lap, [&](const Visit& other) { return other.active > visit.active; })) return false;
  const bool one_plan = lap.size() == 1;
  holdup_ = {one_plan ? pengine::Holdup::Kind::kNoProgress : pengine::Holdup::Kind::kCycle, work_text(work)};
  // An attribute that changed beside an agent may have been somebody else's, and the circle a coincidence.
  if (std::ranges::any_of(lap, &Visit::agents_wrote))
    retry_ = Retry::kSoon;
  else if (one_plan)
    retry_ = Retry::kAtRecheck;
  return true;
}

Duration Settling::follow_up_delay() const { return node_leaves_ ? Duration(kLeaveTakes) : Duration::zero(); }

std::optional<Duration> Settling::retry_after() const {
  if (retry_ != Retry::kSoon) return {};
  return kFirstCircleRetry * (1U << std::min(retries_, kMostDoublings));
}

void Settling::check_invariants() const {
  check(visits_.size() <= kMostVisits, "the memory of plans is bounded");
  check(!holdup_ || visits_.size() >= 2, "only a plan that was carried out twice is held up");
  check(holdup_ || (retry_ == Retry::kNever && !retry_due_), "only what is held up is tried again");
}

}  // namespace systole::controller
