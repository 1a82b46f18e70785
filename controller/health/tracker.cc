#include "controller/health/tracker.h"

#include <algorithm>
#include <utility>

#include "base/mutation.h"

namespace systole::controller::health {
namespace {

// Health looks only at the links to members, and at none without a membership.
bool is_unchecked_link(const Evaluation& evaluation, const Finding& finding) {
  if (finding.kind != "link-down" && finding.kind != "poor-link") return false;
  return std::ranges::any_of(evaluation.findings, [&](const Finding& each) {
    return each.kind == "no-membership" ||
           (each.kind == "node-absent" && finding.object.starts_with(each.object + ":")) ||
           (!each.wrong && !each.follows.empty() &&
            each.subject() == finding.subject());  // A roll excuses it.
  });
}

bool covers(const Evaluation& evaluation, const Finding& finding) {
  if (!finding.host.empty()) return evaluation.hosts.contains(finding.host);
  return finding.needs_root() ? evaluation.of_secrets : evaluation.of_cluster;
}

// A second copy is usually stopped before any check sees it, and health then only notes it.
Evaluation with_recent_doublings(Evaluation evaluation, WallTime now) {
  for (Finding& each : evaluation.findings)
    each.wrong |= each.kind == "ran-twice" && each.since && now - *each.since < Tracker::kDoublingAlarms;
  return evaluation;
}

Duration begin_after(const Finding& finding) {
  // In a node's first seconds of absence, its links still count as up, and health cannot tell the cause.
  if (!finding.host.empty() || finding.kind == "node-absent") return Tracker::kHostBeginAfter;
  // After every switchover, the former primary of a database needs a moment to archive its last WAL.
  if (finding.kind == "archive") return Seconds(60);
  return finding.kind == "no-quorum" ? Tracker::kNoQuorumBeginAfter : Tracker::kBeginAfter;
}

}  // namespace

// One call of judge().
class Tracker::Judgement {
 public:
  Judgement(Tracker& tracker, const Evaluation& evaluation, const std::vector<const Incident*>& open,
            Time now, WallTime wall)
      : tracker_(tracker), evaluation_(evaluation), open_(open), now_(now), wall_(wall) {}

  Decision run() {
    index_findings();
    index_incidents();
    const auto vanished_before = std::exchange(tracker_.vanishing_, {});
    const auto gone_before = std::exchange(tracker_.gone_effects_, {});
    for (const Incident* incident : open_) {
      if (evaluation_.partial || !covers(evaluation_, incident->finding) ||
          is_unchecked_link(evaluation_, incident->finding) || mutation("incident-never-ends"))
        continue;
      const auto before = vanished_before.find(incident->id);
      if (!await_end(*incident, before == vanished_before.end() ? Vanishing{now_, {}} : before->second))
        ease(*incident, gone_before);
    }
    await_beginnings();
    return std::move(decision_);
  }

 private:
  // Of each subject, the first finding that is wrong counts, or else a note of an outage.
  void index_findings() {
    for (const Finding& each : evaluation_.findings) {
      subjects_.try_emplace(each.identity(), each.subject());
      if (!covers(evaluation_, each) || (!each.wrong && !each.is_outage())) continue;
      const Finding*& kept = present_[each.subject()];
      if (kept == nullptr || (each.wrong && !kept->wrong)) kept = &each;
    }
  }

  void index_incidents() {
    for (const Incident* incident : open_) announced_.emplace(incident->finding.subject(), incident);
    for (const Incident* incident : open_) {
      const Finding* own = find(incident->finding.subject());
      const std::string cause = own == nullptr ? incident->finding.subject() : cause_of(*own);
      for (const auto& [subject, effect] : incident->effects)
        if (const Finding* found = find(subject);
            !effect.over && found != nullptr && cause_of(*found) == cause)
          announced_.emplace(subject, incident);
    }
  }

  const Finding* find(const std::string& subject) const {
    const auto found = present_.find(subject);
    return found == present_.end() ? nullptr : found->second;
  }
  // A subject: its own, unless it follows another finding.
  std::string cause_of(const Finding& finding) const {
    const auto found = subjects_.find(finding.follows);
    return found == subjects_.end() ? finding.subject() : found->second;
  }
  bool has_come(Time due) {
    if (due > now_) decision_.due = std::min(due, decision_.due.value_or(due));
    return due <= now_;
  }

  // Its own finding, and the effects that no other incident has taken over.
  std::vector<const Finding*> remains_of(const Incident& incident) const {
    std::vector<const Finding*> remains{find(incident.finding.subject())};
    for (const auto& [subject, effect] : incident.effects)
      if (const auto owner = announced_.find(subject);
          !effect.over && (owner == announced_.end() || owner->second == &incident))
        remains.push_back(find(subject));
    std::erase(remains, nullptr);
    return remains;
  }

  // Returns whether it ends now.
  bool await_end(const Incident& incident, Vanishing times) {
    const std::vector<const Finding*> remains = remains_of(incident);
    if (std::ranges::any_of(remains, &Finding::wrong)) return false;
    times.gone = remains.empty() ? std::optional(times.gone.value_or(now_)) : std::nullopt;
    if (!has_come(times.gone ? *times.gone + kEndAfter : times.not_wrong + kLongestNote)) {
      tracker_.vanishing_.emplace(incident.id, times);
      return false;
    }
    const WallTime until = wall_ - (now_ - times.gone.value_or(times.not_wrong));
    decision_.ended.push_back({incident.id, std::max(until, incident.finding.since.value_or(until))});
    return true;
  }

  void ease(const Incident& incident, const std::map<std::string, Time>& gone_before) {
    Incident next = incident;
    for (auto& [subject, effect] : next.effects) {
      if (effect.over || find(subject) != nullptr) continue;
      const Time gone = gone_before.contains(subject) ? gone_before.at(subject) : now_;
      effect.over = has_come(gone + kEndAfter);
      if (!effect.over) tracker_.gone_effects_.emplace(subject, gone);
    }
    if (next.effects != incident.effects) decision_.eased.push_back(std::move(next));
  }

  bool may_begin(const Finding& finding) const {
    if (!finding.wrong) return false;
    if (!evaluation_.partial || !finding.host.empty()) return true;
    const bool quorate = std::ranges::count(evaluation_.findings, "no-quorum", &Finding::kind) == 0;
    return finding.kind == (quorate ? "no-dc" : "no-quorum");
  }

  void await_beginnings() {
    std::map<std::string, std::vector<const Finding*>> by_cause;  // Each in the order of health.
    for (const Finding& each : evaluation_.findings) {
      const std::string subject = each.subject();
      if (find(subject) != &each || announced_.contains(subject)) continue;
      by_cause[cause_of(each)].push_back(&each);
      if (may_begin(each))
        tracker_.appearing_.try_emplace(subject, Appearing{now_, now_}).first->second.last = now_;
    }
    for (auto& [cause, findings] : by_cause) {
      // If the cause is only a note, or was announced without these, the first of them stands for it.
      std::ranges::stable_partition(
          findings, [&wanted = cause](const Finding* each) { return each->subject() == wanted; });
      const auto first =
          std::ranges::find_if(findings, [this](const Finding* each) { return may_begin(*each); });
      if (first != findings.end()) await_beginning(**first, findings);
    }
    // A short absence does not restart the wait, or a finding that flaps would never begin.
    std::erase_if(tracker_.appearing_, [this](const auto& entry) {
      return announced_.contains(entry.first) || now_ - entry.second.last >= kEndAfter;
    });
  }

  void await_beginning(const Finding& finding, const std::vector<const Finding*>& with_same_cause) {
    const Time first = tracker_.appearing_.at(finding.subject()).first;
    if (!has_come(first + begin_after(finding))) return;
    const WallTime noticed = wall_ - (now_ - first);
    Incident& incident = decision_.begun.emplace_back(Incident{"", finding});
    incident.finding.since = std::min(noticed, finding.since.value_or(noticed));
    for (const Finding* each : with_same_cause) {
      tracker_.appearing_.erase(each->subject());
      if (each != &finding) incident.effects[each->subject()] = {each->object};
    }
  }

  Tracker& tracker_;
  const Evaluation& evaluation_;
  const std::vector<const Incident*>& open_;
  Time now_;
  WallTime wall_;
  std::map<std::string, std::string> subjects_;       // By identity.
  std::map<std::string, const Finding*> present_;     // By subject.
  std::map<std::string, const Incident*> announced_;  // By subject: the open incident that tells of it.
  Decision decision_;
};

Tracker::Decision Tracker::judge(const Evaluation& evaluation, const std::vector<const Incident*>& open,
                                 Time now, WallTime wall) {
  return Judgement(*this, with_recent_doublings(evaluation, wall), open, now, wall).run();
}

}  // namespace systole::controller::health
