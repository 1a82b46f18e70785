#include "admin/session/plain_answers.h"

#include <map>

#include "ipc/fence_cause.h"
#include "ipc/systole.pb.h"

namespace systole::cli {
namespace {

ClusterInfo::Link::Traffic plain(const ipc::Status::Traffic& t) { return {t.packets(), t.bytes()}; }

template <typename WireKeys>
ClusterInfo::Keys plain(const WireKeys& keys) {
  ClusterInfo::Keys out;
  for (const auto& [name, key] : keys) out[name] = {key.type(), key.value()};
  return out;
}

pengine::Memory plain_memory(const ipc::Memory& told) {
  pengine::Memory memory{.failed_fencings = {told.failed_fencings().begin(), told.failed_fencings().end()}};
  for (const ipc::Memory::Downtime& down : told.down()) {
    pengine::Memory::Downtime& known = memory.down[down.resource()] = {down.since()};
    for (const ipc::Memory::Failure& each : down.failures())
      known.failures.push_back({each.task(), down.resource(), each.node(), each.exit_reason(), each.time()});
  }
  for (const ipc::Memory::Doubling& each : told.doubled())
    memory.doubled.push_back({each.resource(), each.node(), each.detail(), each.time()});
  for (const ipc::Memory::Examined& each : told.examined()) memory.examined[each.node()] = each.resources();
  for (const ipc::Memory::Drift& each : told.drifts())
    memory.drifts.push_back({each.resource(), each.node(), static_cast<pengine::Drift::Kind>(each.kind()),
                             each.object(), each.problem(), each.remedy()});
  for (const ipc::Memory::Copy& each : told.copies())
    memory.copies.push_back(
        {each.resource(), each.node(), static_cast<pengine::ServerCopy::State>(each.state()), each.detail(),
         each.has_lag_seconds() ? std::optional(each.lag_seconds()) : std::nullopt,
         each.has_lag_bytes() ? std::optional(each.lag_bytes()) : std::nullopt, each.since()});
  return memory;
}

}  // namespace

ClusterInfo plain_info(const ipc::Status& s) {
  ClusterInfo info;
  for (const auto& n : s.nodes()) {
    info.nodes.push_back({n.id(),
                          n.name(),
                          n.incarnation(),
                          n.votes(),
                          n.member(),
                          n.local(),
                          {n.addresses().begin(), n.addresses().end()},
                          n.joins(),
                          n.device_alive(),
                          n.device_casts(),
                          n.lacks_two_node()});
  }
  for (const auto& l : s.links()) {
    info.links.push_back({l.peer(),
                          l.link(),
                          l.local(),
                          l.remote(),
                          l.up(),
                          l.latency_us(),
                          l.loss(),
                          l.mtu(),
                          l.priority(),
                          l.transport(),
                          l.used(),
                          l.ups(),
                          l.downs(),
                          l.latency_min_us(),
                          l.latency_max_us(),
                          l.latency_samples(),
                          plain(l.tx_data()),
                          plain(l.rx_data()),
                          plain(l.tx_link()),
                          plain(l.rx_link())});
  }
  for (const auto& p : s.peers()) {
    info.peers.push_back({p.id(),
                          p.incarnation(),
                          p.member(),
                          p.heard(),
                          p.hears_us(),
                          p.flaps(),
                          p.quarantine_ms(),
                          {p.levels().oldest(), p.levels().newest()}});
  }
  for (const auto& r : s.refused()) info.refused.push_back({r.sender(), r.reason(), r.frames()});
  info.level = s.level();
  info.levels = {s.levels().oldest(), s.levels().newest()};
  info.key = s.key().fingerprint();
  info.next_key = s.key().next();
  info.key_phase = s.key().phase();
  info.key_waiting_for.assign(s.key().waiting_for().begin(), s.key().waiting_for().end());
  for (const auto& [name, value] : s.counters()) info.counters[name] = value;
  info.ring_sequence = s.ring_sequence();
  info.ring_representative = s.ring_representative();
  info.quorate = s.quorate();
  info.two_node = s.two_node();
  info.wait_for_all = s.wait_for_all();
  info.waiting_for_all = s.waiting_for_all();
  info.last_man_standing = s.last_man_standing();
  info.auto_tie_breaker = s.auto_tie_breaker();
  info.allow_downscale = s.allow_downscale();
  info.device_votes = s.device_votes();
  info.device_casts = s.device_casts();
  info.device_master_wins = s.device_master_wins();
  info.device_is_disk = s.device_is_disk();
  info.device_problem = s.device_problem();
  info.missed_voters.assign_range(s.missed_voters());
  info.config_version = s.config_version();
  info.other_confs.insert(s.other_confs().begin(), s.other_confs().end());
  info.votes = s.votes();
  info.expected_votes = s.expected_votes();
  info.threshold = s.threshold();
  info.cluster_name = s.cluster_name();
  info.local_node = s.local_node();
  info.local_id = s.local_id();
  info.dc = s.dc();
  info.dc_version = s.dc_version();
  info.state = s.state();
  info.ring_state = s.ring_state();
  info.synced = s.synced();
  info.release = s.release();
  info.read_only = s.read_only();
  info.partial_view = s.partial_view();
  for (int i = 0; i < s.warnings_size(); ++i)
    info.warnings.push_back({s.warnings(i), i < s.warning_objects_size() ? s.warning_objects(i) : ""});
  info.memory = plain_memory(s.memory());
  info.shutting_down = s.shutting_down();
  info.has_services = s.has_services();
  info.token_rotation_us = s.token_rotation_us();
  info.silence_limit_ms = s.silence_limit_ms();
  info.longest_silence_ms = s.longest_silence_ms();
  info.longest_silence_node = s.longest_silence_node();
  info.worst_delay_us = s.worst_delay_us();
  info.delays = s.delays();
  info.transport = s.transport();
  for (const auto& [name, value] : s.totem()) info.totem[name] = value;
  for (const auto& [name, ahead] : s.clock_ahead_ms()) info.clock_ahead_ms[name] = ahead;
  if (s.has_engine()) info.engine = {plain(s.engine().settings()), plain(s.engine().statistics())};
  return info;
}

namespace {

// An event that release 0.2.0 has stored has these facts only in the origin and the reason, and has no cause
// but a confirmation. No other code reads the fencer's sentences.
void read_sentences(FenceEvent& event) {
  const std::string &origin = event.origin, &reason = event.reason;
  event.withdrawn |= reason.find(" is a member") != std::string::npos ||
                     reason.find(" since it was asked") != std::string::npos;
  if (reason.starts_with("manual confirmation by ")) {
    event.cause.kind = FenceCause::Kind::kConfirmation;
    event.requester = {.user = origin, .node = event.executed_by};
  } else if (const std::size_t on = origin.rfind(" on "); on != std::string::npos) {
    const std::size_t by = std::min(origin.find(" by "), on);
    event.requester = {origin.substr(0, by), by + 4 < on ? origin.substr(by + 4, on - by - 4) : "",
                       origin.substr(on + 4)};
  }
}

// `events` are newest first.
void note_later_successes(std::vector<FenceEvent>& events) {
  std::map<std::pair<std::string, bool>, FenceEvent::LaterSuccess> successes;
  for (FenceEvent& event : events) {
    if (event.pending() || event.called_off || event.survived || !event.instead_of.empty()) continue;
    const std::pair work(event.target, event.action == "on");
    if (event.succeeded)
      successes[work] = {event.executed_by, event.confirmed()};
    else if (const auto later = successes.find(work); later != successes.end())
      event.later_success = later->second;
  }
}

}  // namespace

std::vector<FenceEvent> plain_events(const ipc::Response& response) {
  std::vector<FenceEvent> events;
  for (const auto& f : response.fencing()) {
    events.push_back({f.target(),
                      f.action(),
                      f.device(),
                      f.executed_by(),
                      f.origin(),
                      f.reason(),
                      f.succeeded(),
                      f.completed(),
                      {f.failed_attempts().begin(), f.failed_attempts().end()},
                      f.called_off(),
                      f.survived(),
                      plain_wait(f.wait()),
                      Milliseconds(f.time_left_ms()),
                      f.since(),
                      f.instead_of()});
    FenceEvent& event = events.back();
    for (const auto& each : f.miswired()) event.miswired.push_back({each.node(), each.device()});
    event.completed_ms = std::max(f.completed_ms(), f.completed() * 1000);
    event.cause = ipc::from_message(f.cause());
    event.requester = {f.requester().program(), f.requester().user(), f.requester().node()};
    event.withdrawn = f.withdrawn() || f.called_off();
    if (!f.has_cause()) read_sentences(event);
  }
  note_later_successes(events);
  return events;
}

FenceWait plain_wait(int kind) {
  static_assert(ipc::FenceWait::Kind_MAX + 1 == static_cast<int>(FenceWait::kOther));
  return ipc::FenceWait::Kind_IsValid(kind) ? static_cast<FenceWait>(kind) : FenceWait::kOther;
}

}  // namespace systole::cli
