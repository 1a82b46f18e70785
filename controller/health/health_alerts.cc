#include "controller/health/health_alerts.h"

#include "base/codec.h"
#include "cib/reading/nodes.h"
#include "cib/reading/sickness.h"
#include "cib/rules/alerts.h"
#include "controller/records/properties.h"

namespace systole::controller::health {
namespace {

constexpr const char* kCheckObject = "health-check";
constexpr Milliseconds kSyncPoll{100};
constexpr Seconds kReviewPeriod{10};              // Date rules can enable an alert.
constexpr std::size_t kIncidentsPerMessage = 32;  // Even with the longest texts, the ring takes that.
constexpr Seconds kSaveDelay{1};
constexpr Seconds kLongestSave{1};  // A disk that hangs must not hold back the alert.

bool has_alerts(const cib::Document& document) { return !document.section("alerts").child("alert").empty(); }

// The keys of the recipients whose silence ends after that time.
std::set<std::string> silent_recipients(const cib::Document& document, LocalTime time) {
  std::set<std::string> keys;
  for (const auto& [alert, recipient] : cib::alert_recipients(document))
    if (cib::AlertSettings(alert, recipient, time).silent_until())
      keys.insert(recipient_key(alert.attribute("id").value(), recipient.attribute("id").value()));
  return keys;
}

}  // namespace

HealthAlerts::HealthAlerts(Ports ports, Logger log, Node& node, Alerts& alerts, Check check)
    : ports_(ports),
      log_(std::move(log)),
      node_(node),
      check_(std::move(check)),
      started_(ports.clock->now()),
      shared_(*ports.timers, log_, node,
              {.name = "record of health alerts",
               .greeting = tagged(Shared::kHealthAlerts, tagged(Message::kGreeting)),
               .kind = Shared::kHealthAlerts,
               .on_greeting = std::bind_front(&HealthAlerts::on_greeting, this),
               .on_message = std::bind_front(&HealthAlerts::on_message, this),
               .pages = [this](const Holders::Digests&) { return messages(Message::kLedger, ledger_.all()); },
               .storage =
                   SharedRecord::InJournal{"health-alerts", [this] { return incidents_text(ledger_.all()); },
                                           std::bind_front(&HealthAlerts::restore, this)},
               .forget = [this] { forget(); }}),
      cluster_{Pacer(ports, kClusterPeriod, [this] { this->check(cluster_); })},
      host_{Pacer(ports, kHostPeriod, [this] { this->check(host_); })},
      courier_(
          *ports.timers, node, alerts,
          [this](const std::string& id, const std::string& recipient, Told what) {
            if (const Incident* incident = ledger_.find(id)) {
              Incident told = *incident;
              told.recipients[recipient] = what;
              publish({std::move(told)});
            }
            dispatch();
          },
          [this] { dispatch(); }),
      review_timer_(*ports.timers),
      greeting_timer_(*ports.timers),
      save_timer_(*ports.timers),
      unsaved_timer_(*ports.timers) {
  node.on_view([this](const membership::View&) { on_view(); });
  node.on_change([this](const cib::Change& change) {
    if (cluster_.pacer.active()) cluster_.pacer.hurry(ports_.clock->now());
    const bool greeting_is_outdated = host_.pacer.active() && greeted_ && greeted_->able != is_able();
    if (greeting_is_outdated ||
        (change.configuration && (host_.pacer.active() || has_alerts(node_.cib().document()))))
      review_timer_.start(Duration::zero(), [this] { review(); });
  });
  if (!node.view().members.empty()) on_view();
}

void HealthAlerts::finish() {
  finished_ = true;
  shared_.finish();
  review();
  if (save_timer_.pending()) save();
}

std::map<std::string, std::string> HealthAlerts::warnings() const {
  std::map<std::string, std::string> messages = courier_.failures();
  if (const std::string& failure = host_.failure.empty() ? cluster_.failure : host_.failure; !failure.empty())
    messages.emplace(kCheckObject, failure);
  return messages;
}

// --- Agreeing ---------------------------------------------------------------------------------------------

void HealthAlerts::on_view() {
  roll_ = {};
  greeted_.reset();
  waited_ = agreed_ = false;
  greeting_timer_.cancel();
  review_timer_.start(kSyncPoll, [this] { review(); });
}

// Brings the greeting, the role and the checks up to date.
void HealthAlerts::review() {
  const cib::Document& document = node_.cib().document();
  if (!finished_ && !node_.cib().synced()) return review_timer_.start(kSyncPoll, [this] { review(); });
  const bool wanted = !finished_ && !health_recipients(document, node_.local_now()).empty();
  if (!finished_ && has_alerts(document)) review_timer_.start(kReviewPeriod, [this] { review(); });
  const bool was_agreed = std::exchange(
      agreed_, wanted && (waited_ || roll_.complete(node_.view().members.size(), shared_.holders())));
  if (agreed_ || !wanted) {
    announcer_ = agreed_ && roll_.announcer() == node_.self().node;
    with_quorum_ = node_.quorum().quorate;
  }
  if (!announcer_) cluster_.tracker = {};
  cluster_.pacer.set_active(announcer_);
  host_.pacer.set_active(wanted);
  if (agreed_ && !was_agreed) cluster_.pacer.hurry(ports_.clock->now());
  if (wanted) {
    greet();
  } else {
    host_.tracker = {};
    host_.failure = cluster_.failure = {};
  }
  if (announces()) tend_ledger();
  dispatch();
}

// With a silent executor, a check neither runs nor fails.
bool HealthAlerts::is_able() const {
  const pugi::xml_node state = cib::node_state(node_.cib().document(), node_.name());
  return host_.failure.empty() && cluster_.failure.empty() &&
         !cib::Sickness::from(cib::transient_value(state, cib::kSickAttribute)).executor_silent;
}

void HealthAlerts::greet() {
  const Standing standing{is_able(), announcer_ && with_quorum_};
  if (std::exchange(greeted_, standing) == standing && shared_.has_greeted()) return;
  shared_.load();
  Writer body;
  body.ring(node_.view().id).u8(standing.able ? 1 : 0).u8(standing.announcing ? 1 : 0).u64(ledger_.digest());
  shared_.greet(as_text(body.take()));
}

void HealthAlerts::on_greeting(NodeId sender, ByteView body) {
  Reader reader(body);
  const RingId view = reader.ring();
  const Standing standing{reader.boolean(), reader.boolean()};
  const std::uint64_t digest = reader.u64();
  if (!reader.ok() || view != node_.view().id) return;
  roll_.greeted(sender, standing);
  // A member greets again when its standing changes. Only its first digest counts.
  if (!shared_.holders().has(sender)) shared_.holders().add(sender, {{0, digest}});
  shared_.send_owed_parts();
  review_timer_.start(Duration::zero(), [this] { review(); });
  if (sender != node_.self().node || waited_ || greeting_timer_.pending()) return;
  greeting_timer_.start(kGreetingWait, [this] {
    waited_ = true;
    review();
  });
}

void HealthAlerts::on_message(NodeId sender, ByteView message) {
  if (message.empty()) return;
  const Message kind{message[0]};
  if (kind == Message::kLedger || kind == Message::kNews || kind == Message::kBeginnings) {
    if (auto incidents = parse_incidents(as_text(message.subspan(1))))
      merge(std::move(*incidents));
    else
      log_.warning("Ignoring a message from node {}: {}", raw(sender), incidents.error().message);
  }
  if (kind == Message::kLedger) roll_.sent_ledger(sender);
  if (kind == Message::kBeginnings) {
    save([this](const Result<void>&) {
      unsaved_timer_.cancel();
      dispatch();
    });
  } else if (kind == Message::kNews) {
    dispatch();
  } else {
    review_timer_.start(Duration::zero(), [this] { review(); });
  }
}

// A new recipient is told of the open incidents. One that was removed or stays unreachable is given up.
// For one that was silent, that wait begins when the silence ends.
void HealthAlerts::tend_ledger() {
  const LocalTime now = node_.local_now();
  const std::set<std::string> silent =
      silent_recipients(node_.cib().document(), {now - kGiveUpAfter, now.utc_offset});
  const std::set<std::string> recipients = health_recipients(node_.cib().document(), node_.local_now());
  std::vector<Incident> changed;
  for (const Incident* incident : ledger_.all()) {
    if (is_settled(*incident)) continue;
    Incident next = *incident;
    if (!next.until) {
      for (const std::string& recipient : recipients) next.recipients.try_emplace(recipient);
    } else if (ports_.clock->wall() - *next.until >= kGiveUpAfter) {
      for (auto& [recipient, told] : next.recipients)
        if (!silent.contains(recipient) && std::exchange(told, Told::kEnd) != Told::kEnd)
          log_.warning("Giving up telling {} of incident {}: {}", recipient, next.id, next.finding.text);
    }
    if (next.recipients != incident->recipients) changed.push_back(std::move(next));
  }
  publish(std::move(changed));
}

// --- Checking ---------------------------------------------------------------------------------------------

// Whether this partition knows how the services are.
bool HealthAlerts::has_authority() const {
  return !node_.status().dc.empty() &&
         (node_.quorum().quorate ||
          property(node_.cib().document(), "no-quorum-policy", node_.local_now()) == "ignore");
}

void HealthAlerts::check(Watch& watch) {
  const bool of_host = &watch == &host_, authority = has_authority();
  Evaluation evaluation;
  if (of_host) {
    evaluation.hosts = {node_.name()};
    evaluation.of_secrets = announces() && authority;
  } else {
    evaluation.of_cluster = true;
    evaluation.partial = !authority;
    // A node that was removed from the cluster cannot end its own incidents.
    for (const Incident* incident : ledger_.ongoing())
      if (const std::string& host = incident->finding.host;
          !host.empty() && host != node_.name() && node_.config().find(host) == nullptr)
        evaluation.hosts.insert(host);
  }
  check_({of_host, evaluation.of_secrets}, [this, alive = alive_.watch(), &watch, evaluation, authority,
                                            view = node_.view().id](Result<std::vector<Finding>> findings) {
    if (!alive) return;
    watch.pacer.finished();
    if (!watch.pacer.active()) return;
    // What was read on both sides of such a change may contradict itself.
    if (!agreed_ || view != node_.view().id || authority != has_authority())
      return watch.pacer.hurry(ports_.clock->now());
    checked(watch, evaluation, std::move(findings));
  });
}

void HealthAlerts::checked(Watch& watch, Evaluation evaluation, Result<std::vector<Finding>> findings) {
  const std::string failure =
      findings ? ""
               : fmt::format("Alerts cannot check health on {}: {}", node_.name(), findings.error().message);
  const bool had_failed = !std::exchange(watch.failure, failure).empty();
  if (!had_failed && !findings) log_.warning("{}", failure);
  if (had_failed && findings) watch.pacer.hurry(ports_.clock->now());  // This check still saw the warning.
  if (findings) {
    evaluation.findings = std::move(*findings);
    if (!announcer_) cluster_.failure.clear();  // That check is not repeated here.
  } else {
    // Health lists it among the daemon's warnings, but cannot be asked.
    evaluation.partial = true;
    evaluation.findings = {{"daemon", "daemon-warning", kCheckObject, node_.name(), failure,
                            "run crm cluster health on that node, and see its log"}};
  }
  record(watch.tracker.judge(evaluation, ledger_.ongoing(), ports_.clock->now(), ports_.clock->wall()),
         watch);
  greet();
}

void HealthAlerts::record(Tracker::Decision decision, Watch& watch) {
  if (decision.due) watch.pacer.hurry(*decision.due);
  const std::set<std::string> recipients = health_recipients(node_.cib().document(), node_.local_now());
  std::vector<Incident> changed = std::move(decision.eased);
  for (Incident& begun : decision.begun) {
    Incident& incident = changed.emplace_back(std::move(begun));
    incident.id = fmt::format("{:016x}", ports_.random->next());
    for (const std::string& recipient : recipients) incident.recipients.try_emplace(recipient);
    log_.notice("Incident {} begins: {}", incident.id, incident.finding.text);
  }
  for (const Tracker::Ending& ending : decision.ended) {
    changed.emplace_back(*ledger_.find(ending.id)).until = ending.until;
    log_.notice("Incident {} has ended: {}", ending.id, changed.back().finding.text);
  }
  // A beginning goes out only when the members and the disk have it, or nobody might send its end.
  if (!decision.begun.empty() && !unsaved_timer_.pending())
    unsaved_timer_.start(kLongestSave, [this] { dispatch(); });
  publish(std::move(changed), decision.begun.empty() ? Message::kNews : Message::kBeginnings);
}

// --- The ledger -------------------------------------------------------------------------------------------

Result<void> HealthAlerts::restore(std::string_view text) {
  return parse_incidents(text).transform(
      [this](std::vector<Incident> stored) { ledger_.merge(std::move(stored)); });
}

// Having announced for another cluster gives this node no claim to announce for this one.
void HealthAlerts::forget() {
  ledger_ = {};
  host_.tracker = {};
  announcer_ = false;
}

void HealthAlerts::merge(std::vector<Incident> incidents) {
  if (const std::size_t dropped = ledger_.merge(std::move(incidents)); dropped > 0)
    log_.warning("More than {} ended incidents wait for a recipient; dropping the oldest {}",
                 Ledger::kMostUnsettled, dropped);
  if (!save_timer_.pending()) save_timer_.start(kSaveDelay, [this] { save(); });
}

void HealthAlerts::publish(std::vector<Incident> incidents, Message kind) {
  if (incidents.empty()) return;
  std::vector<const Incident*> listed;
  listed.reserve(incidents.size());
  for (const Incident& each : incidents) listed.push_back(&each);
  for (const std::string& message : messages(kind, listed)) shared_.send(message);
  merge(std::move(incidents));
  if (finished_) save();
}

// Several if the incidents are many. The last one has the kind.
std::vector<std::string> HealthAlerts::messages(Message kind, std::span<const Incident* const> incidents) {
  std::vector<std::string> all;
  for (; incidents.size() > kIncidentsPerMessage; incidents = incidents.subspan(kIncidentsPerMessage))
    all.push_back(tagged(Message::kNews, incidents_text(incidents.first(kIncidentsPerMessage))));
  all.push_back(tagged(kind, incidents_text(incidents)));
  return all;
}

void HealthAlerts::save(SharedRecord::Stored then) {
  save_timer_.cancel();
  shared_.store(std::move(then));
}

void HealthAlerts::dispatch() {
  if (!announcer_) return courier_.stand_down();
  // A daemon is alone for a moment after its start, and the others may have sent what its stored ledger owes.
  const bool joining =
      !node_.quorum().quorate && ports_.clock->now() - started_ < Tracker::kNoQuorumBeginAfter;
  if (agreed_ && !joining && !unsaved_timer_.pending()) courier_.dispatch(ledger_);
}

}  // namespace systole::controller::health
