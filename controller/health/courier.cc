#include "controller/health/courier.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "cib/rules/alerts.h"

namespace systole::controller::health {
namespace {

constexpr std::size_t kMostAffectedInSummary = 10, kMostAffected = 500;

std::vector<std::string> affected_objects(const Incident& incident, Told what) {
  // A partition without quorum cannot tell whether its services run elsewhere.
  if (incident.finding.kind == "no-quorum") return {};
  std::set<std::string> objects;
  for (const auto& [subject, effect] : incident.effects)
    if (!effect.object.empty() && effect.object != incident.finding.object &&
        (what == Told::kEnd || !effect.over))
      objects.insert(effect.object);
  return {objects.begin(), objects.end()};
}

std::string first_objects(std::span<const std::string> objects, std::size_t most, const char* separator) {
  return fmt::to_string(fmt::join(objects.first(std::min(objects.size(), most)), separator));
}

std::string incident_summary(const Finding& finding, Told what, const std::vector<std::string>& affected) {
  const bool ends = what == Told::kEnd;
  std::string summary =
      fmt::format("{}{}{} ({}): {}{}", ends ? "Resolved" : "Problem", finding.host.empty() ? "" : " on ",
                  finding.host, finding.area, ends ? "health no longer reports that " : "", finding.text);
  if (affected.empty()) return summary;
  summary += fmt::format(". {} {}", ends ? "This also affected" : "This also affects",
                         first_objects(affected, kMostAffectedInSummary, ", "));
  if (affected.size() > kMostAffectedInSummary)
    summary += fmt::format(" and {} more", affected.size() - kMostAffectedInSummary);
  return summary;
}

}  // namespace

AlertEvent incident_event(const Incident& incident, Told what) {
  const Finding& finding = incident.finding;
  const std::optional<WallTime> until = what == Told::kEnd ? incident.until : std::nullopt;
  const auto seconds = [](std::optional<WallTime> time) {
    return time ? std::to_string(epoch_seconds(*time)) : std::string();
  };
  const std::vector<std::string> affected = affected_objects(incident, what);
  return {AlertEvent::Kind::kHealth,
          {{"kind", "health"},
           {"summary", incident_summary(finding, what, affected)},
           {"node", finding.host},
           {"desc", finding.text},
           {"health_state", what == Told::kEnd ? "end" : "begin"},
           {"health_id", incident.id},
           {"health_area", finding.area},
           {"health_kind", finding.kind},
           {"health_object", finding.object},
           {"health_remedy", finding.remedy},
           {"health_affects", first_objects(affected, kMostAffected, " ")},
           {"health_since", seconds(finding.since)},
           {"health_until", seconds(until)}},
          until ? until : finding.since};
}

Courier::Courier(Timers& timers, Node& node, Alerts& alerts, Delivered delivered,
                 std::function<void()> resume)
    : timers_(timers),
      node_(node),
      alerts_(alerts),
      delivered_(std::move(delivered)),
      resume_(std::move(resume)),
      repeat_timer_(timers) {}

void Courier::dispatch(const Ledger& ledger) {
  if (std::exchange(repeats_are_due_, false)) begin_repeats(ledger);
  if (!repeat_timer_.pending()) {
    repeat_timer_.start(kRepeatEvery, [this] {
      repeats_are_due_ = true;
      resume_();
    });
  }
  const std::set<std::string> recipients = health_recipients(node_.cib().document(), node_.local_now());
  std::erase_if(
      routes_, [&](const auto& entry) { return !entry.second.calling && !recipients.contains(entry.first); });
  for (const std::string& recipient : recipients) {
    Route& route = routes_.try_emplace(recipient, timers_).first->second;
    if (route.calling || route.retry.pending()) continue;
    const std::vector<const Incident*> owed = ledger.owed_to(recipient);
    const auto next = std::ranges::min_element(owed, {}, [&route](const Incident* each) {
      const auto found = route.refusals.find(each->id);
      return found == route.refusals.end() ? 0 : found->second;
    });
    if (next != owed.end())
      call(recipient, route, **next);
    else if (!repeat_next(recipient, route, ledger))
      routes_.erase(recipient);
  }
}

// A recipient that has not finished its last round goes on with that one.
void Courier::begin_repeats(const Ledger& ledger) {
  for (const auto& [alert, recipient] : cib::alert_recipients(node_.cib().document())) {
    const cib::AlertSettings settings(alert, recipient, node_.local_now());
    if (settings.attributes().get("webhook_format") != "alertmanager") continue;
    const std::string key = recipient_key(alert.attribute("id").value(), recipient.attribute("id").value());
    Route& route = routes_.try_emplace(key, timers_).first->second;
    if (!route.repeats.empty()) continue;
    for (const Incident* incident : ledger.ongoing())
      if (const auto told = incident->recipients.find(key);
          told != incident->recipients.end() && told->second == Told::kBeginning)
        route.repeats.push_back(incident->id);
  }
}

// A failure ends the round. The next one comes soon enough, and the queue has logged the failure.
bool Courier::repeat_next(const std::string& recipient, Route& route, const Ledger& ledger) {
  while (!route.repeats.empty()) {
    const Incident* incident = ledger.find(route.repeats.front());
    route.repeats.pop_front();
    if (incident == nullptr || incident->until) continue;
    // The partition with quorum may have ended the others, and nobody would end them again.
    const Finding& finding = incident->finding;
    if (!node_.quorum().quorate && finding.kind != "no-quorum" && finding.host != node_.name()) continue;
    return deliver(recipient, route, incident_event(*incident, Told::kBeginning),
                   [this, &route](const std::string& failure) {
                     if (!failure.empty()) route.repeats.clear();
                     resume_();
                   });
  }
  return false;
}

bool Courier::deliver(const std::string& recipient, Route& route, AlertEvent event, AlertQueue::Done done) {
  std::vector<AlertCall> calls = alerts_.calls_for(std::move(event));
  const auto found = std::ranges::find(calls, recipient, &AlertCall::recipient_key);
  if (found == calls.end()) return false;
  route.calling = true;
  alerts_.deliver(std::move(*found),
                  [alive = alive_.watch(), &route, done = std::move(done)](const std::string& failure) {
                    if (!alive) return;
                    route.calling = false;
                    done(failure);
                  });
  return true;
}

void Courier::call(const std::string& recipient, Route& route, const Incident& incident) {
  const Told what = incident.recipients.at(recipient) == Told::kNothing ? Told::kBeginning : Told::kEnd;
  const auto done = [this, &route, recipient, what, id = incident.id](const std::string& failure) {
    route.failure = failure;
    if (failure.empty()) {
      route.wait = {};
      route.refusals.erase(id);
      return delivered_(id, recipient, what);
    }
    ++route.refusals[id];
    route.wait = std::clamp<Duration>(2 * route.wait, kFirstRetry, kLongestRetry);
    route.retry.start(route.wait, resume_);
  };
  deliver(recipient, route, incident_event(incident, what), done);
}

void Courier::stand_down() {
  repeat_timer_.cancel();
  std::erase_if(routes_, [](const auto& entry) { return !entry.second.calling; });
}

std::map<std::string, std::string> Courier::failures() const {
  std::map<std::string, std::string> messages;
  for (const auto& [recipient, route] : routes_)
    if (!route.failure.empty()) messages.emplace(recipient, route.failure);
  return messages;
}

}  // namespace systole::controller::health
