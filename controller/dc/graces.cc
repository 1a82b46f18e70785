#include "controller/dc/graces.h"

#include <algorithm>

#include "base/mutation.h"
#include "controller/records/configured.h"

namespace systole::controller {
namespace {

stonith::Grace until(stonith::Grace::Kind kind, Time end, Time now) {
  if (end <= now) return {};
  return {kind, std::chrono::ceil<Milliseconds>(end - now)};
}

// The daemon's end kills its agents. A probe cannot be trusted to see what one of them has left half done.
bool has_interrupted_action(pugi::xml_node state) {
  return static_cast<bool>(
      state.select_node("lrm/lrm_resources/lrm_resource[not(@class='stonith')]"
                        "/lrm_rsc_op[@op-status='-1'][@operation!='monitor']"));
}

Time before(Time now, std::uint64_t age_ms) {
  constexpr std::uint64_t kOldest = 1000ULL * 3600 * 24 * 366;  // Beyond the longest dc-deadtime.
  return now - Milliseconds(static_cast<std::int64_t>(std::min(age_ms, kOldest)));
}

}  // namespace

void Graces::note_quorum(Time now) { first_quorum_ = std::min(now, first_quorum_.value_or(now)); }

void Graces::note_crash(NodeLife life, Time now) {
  std::erase_if(crashes_, [&](const Crash& crash) { return now - crash.when > kLoopTime; });
  if (std::ranges::count(crashes_, life, &Crash::life) == 0) crashes_.push_back({life, now});
}

void Graces::forget_crash(NodeLife life) {
  std::erase_if(crashes_, [&](const Crash& crash) { return crash.life == life; });
}

void Graces::note_fenced(NodeId node) {
  std::erase_if(crashes_, [&](const Crash& crash) { return crash.life.node == node; });
}

wire::Graces Graces::to_wire(Time now) const {
  const auto age = [now](Time when) { return static_cast<std::uint64_t>(to_ms(now - when)); };
  wire::Graces told;
  told.set_had_quorum(first_quorum_.has_value());
  told.set_quorum_age_ms(age(first_quorum_.value_or(now)));
  for (const Crash& crash : crashes_) {
    wire::Graces::Crash& entry = *told.add_crashes();
    entry.set_node(raw(crash.life.node));
    entry.set_incarnation(raw(crash.life.incarnation));
    entry.set_age_ms(age(crash.when));
  }
  return told;
}

void Graces::learn(const wire::Graces& told, Time now) {
  if (told.had_quorum()) note_quorum(before(now, told.quorum_age_ms()));
  for (const wire::Graces::Crash& crash : told.crashes())
    note_crash({NodeId{crash.node()}, Incarnation{crash.incarnation()}}, before(now, crash.age_ms()));
}

stonith::Grace Graces::to_boot(Duration deadtime, Time now) const {
  return until(stonith::Grace::Kind::kBoot, first_quorum_.value_or(started_) + deadtime, now);
}

stonith::Grace Graces::to_restart(NodeId node, pugi::xml_node state, Time now) const {
  const Crash* crash = fresh_crash(node, state, now);
  if (crash == nullptr || mutation("restart-not-awaited")) return {};
  return until(stonith::Grace::Kind::kRestart, crash->when + kRestart, now);
}

Graces::Refusal Graces::refusal(NodeId node, pugi::xml_node state, Time now) const {
  if (fresh_crash(node, state, now) == nullptr) return Refusal::kNone;
  const auto recent = std::ranges::count_if(
      crashes_, [&](const Crash& crash) { return crash.life.node == node && now - crash.when <= kLoopTime; });
  if (recent >= kLoopCrashes) return Refusal::kCrashLoop;
  if (skips_probes(state.parent().parent())) return Refusal::kNoProbes;
  return has_interrupted_action(state) ? Refusal::kInterruptedAction : Refusal::kNone;
}

// None if the node is known to be down, or if a later incarnation has joined and was lost in another way.
const Graces::Crash* Graces::fresh_crash(NodeId node, pugi::xml_node state, Time now) const {
  if (std::string_view(state.attribute("expected").value()) != "member") return nullptr;
  const Incarnation known{state.attribute("incarnation").as_ullong()};
  const auto found = std::ranges::find_if(crashes_, [&](const Crash& crash) {
    return crash.life.node == node && crash.life.incarnation >= known && now - crash.when < kRestart;
  });
  return found == crashes_.end() ? nullptr : &*found;
}

}  // namespace systole::controller
