#include "controller/health/trial.h"

#include <algorithm>

#include "cib/rules/alerts.h"
#include "controller/health/courier.h"

namespace systole::controller::health {
namespace {

// Each call is made when the one before has succeeded.
void deliver_in_turn(Alerts& alerts, std::vector<AlertCall> calls, const AlertQueue::Done& done) {
  AlertCall first = std::move(calls.front());
  calls.erase(calls.begin());
  alerts.deliver(std::move(first), [&alerts, rest = std::move(calls), done](const std::string& failure) {
    if (!failure.empty() || rest.empty()) return done(failure);
    deliver_in_turn(alerts, rest, done);
  });
}

// By recipient.
std::map<std::string, std::vector<AlertCall>> trial_calls(Node& node, Alerts& alerts, Random& random) {
  const WallTime now = node.local_now();
  const Incident incident{fmt::format("{:016x}", random.next()),
                          {"test", "test", "", node.name(), "This is a test alert", "", true, now},
                          now};
  std::map<std::string, std::vector<AlertCall>> calls;
  for (AlertEvent event : {incident_event(incident, Told::kBeginning), incident_event(incident, Told::kEnd),
                           node_event(node.name(), node.self().node, true)}) {
    event.is_test = true;
    for (AlertCall& call : alerts.calls_for(event)) {
      std::vector<AlertCall>& own = calls[call.recipient_key()];
      if (own.empty() || event.kind == AlertEvent::Kind::kHealth) own.push_back(std::move(call));
    }
  }
  return calls;
}

}  // namespace

void send_test_alerts(Node& node, Alerts& alerts, Random& random, const std::string& alert,
                      const std::function<void(Result<std::vector<Trial>>)>& done) {
  const auto trials = std::make_shared<std::vector<Trial>>();
  for (const auto& [owner, recipient] : cib::alert_recipients(node.cib().document()))
    if (alert.empty() || alert == owner.attribute("id").value())
      trials->push_back({owner.attribute("id").value(), recipient.attribute("id").value(), {}});
  if (trials->empty())
    return done(alert.empty() ? fail(Errc::kNotFound, "no alert is configured")
                              : fail(Errc::kNotFound, "there is no alert {}", alert));
  auto calls = trial_calls(node, alerts, random);
  const auto left = std::make_shared<std::size_t>(trials->size());
  for (Trial& trial : *trials) {
    const auto finished = [&trial, trials, left, done](const std::string& failure) {
      trial.failure = failure;
      if (--*left == 0) done(*trials);
    };
    if (auto own = calls.extract(recipient_key(trial.alert, trial.recipient)))
      deliver_in_turn(alerts, std::move(own.mapped()), finished);
    else
      finished(fmt::format("{} is disabled or silent", alert_name(trial.alert, trial.recipient)));
  }
}

}  // namespace systole::controller::health
