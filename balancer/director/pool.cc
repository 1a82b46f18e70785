#include "balancer/director/pool.h"

#include <algorithm>
#include <limits>

namespace systole::balancer {
namespace {

bool assumed_up(const RealServer& server, const TableService* found) {
  if (found == nullptr) return !server.starts_down;
  const auto entry = found->destinations.find(server.destination.endpoint);
  return entry != found->destinations.end() && (entry->second.weight > 0 || server.destination.weight == 0);
}

std::int32_t dynamic_weight(const RealServer& server, const ServerState& state) {
  const std::int64_t configured = server.destination.weight;
  std::int64_t weight = configured;
  for (const CheckHistory* check : state.checks) {
    weight += check->last->weight.value_or(configured) - configured + check->last->weight_adjustment;
  }
  return static_cast<std::int32_t>(
      std::clamp<std::int64_t>(weight, 0, std::numeric_limits<std::int32_t>::max()));
}

void judge_checks(const RealServer& server, ServerState& state) {
  if (state.checks.size() != server.checks.size()) return;
  bool all_pass = true;
  for (const CheckHistory* check : state.checks) {
    if (check->failures >= server.failure_count) {
      state.up = false;
      state.known = state.failing = true;
      state.reason = check->last->reason;
      return;
    }
    all_pass = all_pass && check->last && check->last->healthy;
  }
  if (!all_pass) return;
  state.up = state.known = true;
  state.failing = false;
  state.weight = dynamic_weight(server, state);
  state.reason = state.checks.empty() ? "not checked" : state.checks[0]->last->reason;
}

Destination as_in_kernel(Destination destination, std::int32_t weight) {
  if (destination.forwarding.method == Method::kFullNat) destination.forwarding.method = Method::kNat;
  destination.weight = weight;
  return destination;
}

bool has_virtual_address(const VirtualService& service, const std::set<Address>& addresses) {
  if (service.id.protocol != Protocol::kMark) return addresses.contains(service.id.endpoint.address);
  return std::ranges::any_of(service.mark_rules, [&](const MarkRule& rule) {
    return std::ranges::any_of(addresses,
                               [&](const Address& address) { return contains(rule.destination, address); });
  });
}

enum class Udp { kNever, kPerhaps, kOnly };

Udp udp_in(const VirtualService& service) {
  if (service.id.protocol != Protocol::kMark)
    return service.id.protocol == Protocol::kUdp ? Udp::kOnly : Udp::kNever;
  if (service.mark_rules.empty()) return Udp::kPerhaps;
  const auto rules = std::ranges::count(service.mark_rules, Protocol::kUdp, &MarkRule::protocol);
  return rules == 0 ? Udp::kNever : rules == std::ssize(service.mark_rules) ? Udp::kOnly : Udp::kPerhaps;
}

// A connection that is opening or closing is not counted as established, so one look is not enough.
constexpr int kIdleLooks = 2;

}  // namespace

std::uint32_t open_connections(const ServiceId& id, const Traffic& traffic) {
  return traffic.active + (id.protocol == Protocol::kUdp ? traffic.inactive : 0);
}

Pool::Pool(VirtualService service, const Pool* previous, const TableService* found)
    : service_(std::move(service)) {
  std::map<Endpoint, std::size_t> before;
  if (previous != nullptr) {
    for (std::size_t i = 0; i < previous->states_.size(); ++i)
      before[previous->service_.servers[i].destination.endpoint] = i;
    role_ = previous->role_;
    panic_ = previous->panic_;
    quorum_ = previous->quorum_;
  }
  for (const RealServer& server : service_.servers) {
    ServerState state{.up = assumed_up(server, previous != nullptr ? nullptr : found),
                      .weight = server.destination.weight};
    if (const auto old = before.find(server.destination.endpoint); old != before.end()) {
      state = previous->states_[old->second];
      state.checks.clear();
      if (previous->service_.servers[old->second].destination.weight != server.destination.weight) {
        state.weight = server.destination.weight;
      }
    }
    states_.push_back(std::move(state));
  }
  if (previous != nullptr && found != nullptr) keep_removed_servers(*previous, *found);
}

void Pool::keep_removed_servers(const Pool& previous, const TableService& found) {
  leaving_ = previous.leaving_;
  for (std::size_t i = 0; i < previous.states_.size(); ++i) {
    const ServerState& state = previous.states_[i];
    if (state.failing && !previous.panic_) continue;
    const RealServer& server = previous.service_.servers[i];
    leaving_.push_back({.destination = server.destination,
                        .checks = server.checks,
                        .failure_count = server.failure_count,
                        .quiescent = server.quiescent});
    leaving_.back().destination.weight = previous.serves(state) && !state.drained ? state.weight : 0;
  }
  const std::optional<Fallback>& fallback = previous.service_.fallback;
  falls_back_ = previous.falls_back_ && service_.fallback &&
                service_.fallback->destination.endpoint == fallback->destination.endpoint;
  if (previous.falls_back_ && !falls_back_)
    leaving_.push_back({as_in_kernel(fallback->destination, 0), true});
  std::set<Endpoint> kept;
  for (const RealServer& server : service_.servers) kept.insert(server.destination.endpoint);
  std::erase_if(leaving_, [&](const LeavingServer& server) {
    return kept.contains(server.destination.endpoint) ||
           !found.destinations.contains(server.destination.endpoint);
  });
}

std::vector<Endpoint> Pool::retire(const std::map<Endpoint, Traffic>& traffic, Time now) {
  std::vector<Endpoint> gone;
  for (LeavingServer& server : leaving_) {
    if (is_bridging()) break;
    const auto counts = traffic.find(server.destination.endpoint);
    // A connection that is opening or closing is not counted as active, so once is not enough.
    const bool idle = counts == traffic.end() || open_connections(service_.id, counts->second) == 0;
    server.destination.weight = 0;
    if (!server.deadline) server.deadline = now + kLongestLeave;
    if ((std::exchange(server.was_idle, idle) && idle) || now >= *server.deadline)
      gone.push_back(server.destination.endpoint);
  }
  std::erase_if(leaving_, [&](const LeavingServer& server) {
    return std::ranges::count(gone, server.destination.endpoint) > 0;
  });
  return gone;
}

std::map<Endpoint, std::string> Pool::drop_failed_leavers() {
  std::map<Endpoint, std::string> failed;
  // In a panic the checks are not believed, and until all servers are checked there may be one.
  if (panic_ || (service_.panic_threshold > 0 && is_bridging())) return failed;
  const Udp udp = udp_in(service_);
  for (LeavingServer& server : leaving_) {
    for (const CheckHistory* check : server.histories) {
      if (check->failures < server.failure_count) continue;
      server.destination.weight = 0;
      // A server that shuts down in order fails its checks while it completes its connections.
      if (udp == Udp::kOnly || (udp == Udp::kPerhaps && !server.quiescent))
        failed.emplace(server.destination.endpoint, check->last->reason);
    }
  }
  std::erase_if(leaving_,
                [&](const LeavingServer& server) { return failed.contains(server.destination.endpoint); });
  update_fallback();
  return failed;
}

bool Pool::evicts_when_idle() const {
  return udp_in(service_) == Udp::kPerhaps && std::ranges::any_of(states_, &ServerState::evicted);
}

void Pool::note_idle_servers(const std::map<Endpoint, Traffic>& traffic) {
  for (std::size_t i = 0; i < states_.size(); ++i) {
    const auto counts = traffic.find(service_.servers[i].destination.endpoint);
    const bool idle = states_[i].evicted && (counts == traffic.end() || counts->second.active == 0);
    states_[i].idle_looks = idle ? std::min(states_[i].idle_looks + 1, kIdleLooks) : 0;
  }
}

bool Pool::is_bridging() const {
  return !quorum_ && !all_known() && std::ranges::any_of(leaving_, [](const LeavingServer& server) {
    return server.destination.weight > 0;
  });
}

void Pool::update_fallback() {
  const bool fell_back = std::exchange(falls_back_, service_.fallback && !quorum_ && !is_bridging());
  if (fell_back == falls_back_ || !service_.fallback) return;
  const Destination& fallback = service_.fallback->destination;
  std::erase_if(leaving_, [&](const LeavingServer& server) {
    return server.destination.endpoint == fallback.endpoint;
  });
  const auto is_fallback = [&](const RealServer& server) {
    return server.destination.endpoint == fallback.endpoint;
  };
  if (fell_back && std::ranges::none_of(service_.servers, is_fallback))
    leaving_.push_back({as_in_kernel(fallback, 0), true});
}

void Pool::update_role(const HostAddresses& addresses) {
  if (service_.id.protocol == Protocol::kMark && service_.mark_rules.empty()) {
    role_ = Role::kUnknown;
    return;
  }
  role_ = has_virtual_address(service_, addresses.held) ? Role::kActive : Role::kStandby;
  if (role_ == Role::kActive || !has_virtual_address(service_, addresses.accepted)) return;
  const auto consider = [&](const Destination& destination) {
    const Method method = destination.forwarding.method;
    if ((method != Method::kDirect && method != Method::kTunnel) ||
        !addresses.held.contains(destination.endpoint.address))
      return;
    role_ = Role::kServing;
    own_ = {destination.endpoint, destination.forwarding, std::max(destination.weight, 1)};
  };
  for (const LeavingServer& server : leaving_) {
    if (!server.was_fallback) consider(server.destination);
  }
  for (const RealServer& server : service_.servers) consider(server.destination);
}

bool Pool::all_known() const {
  return std::all_of(states_.begin(), states_.end(), [](const ServerState& state) { return state.known; });
}

std::vector<Pool::Change> Pool::update(const Circumstances& circumstances) {
  std::vector<Change> changes;
  for (std::size_t i = 0; i < states_.size(); ++i) {
    const RealServer& server = service_.servers[i];
    ServerState& state = states_[i];
    const Change before{i, state.up, state.known, state.weight};
    state.evicted = is_among(server.destination.endpoint, circumstances.evicted);
    if (!state.evicted) state.idle_looks = 0;
    state.drained = state.evicted || is_among(server.destination.endpoint, circumstances.drained);
    state.in_maintenance = is_among(server.destination.endpoint, circumstances.maintenance);
    judge_checks(server, state);
    if (state.in_maintenance) {
      state.up = false;
      state.known = true;
      state.reason = "it has a file in the maintenance directory";
    }
    if (state.up != before.was_up || state.known != before.was_known || state.weight != before.old_weight) {
      changes.push_back(before);
    }
  }
  for (LeavingServer& server : leaving_)
    server.evicted = is_among(server.destination.endpoint, circumstances.evicted);
  update_panic();
  update_quorum();
  update_fallback();
  update_role(circumstances.addresses);
  return changes;
}

bool Pool::serves(const ServerState& state) const { return state.up || (panic_ && !state.in_maintenance); }

void Pool::update_panic() {
  std::int64_t counted = 0, failed = 0;
  for (const ServerState& state : states_) {
    if (state.drained || state.in_maintenance) continue;
    ++counted;
    if (state.known && !state.up) ++failed;
  }
  panic_ = (counted - failed) * 100 < counted * service_.panic_threshold;
}

void Pool::update_quorum() {
  std::int64_t total = 0;
  for (const ServerState& state : states_) {
    if (serves(state) && !state.drained) total += service_.quorum ? state.weight : 1;
  }
  const std::int64_t needed =
      service_.quorum.value_or(1) + (quorum_ ? -service_.hysteresis : service_.hysteresis);
  quorum_ = total >= std::max<std::int64_t>(needed, 1);
}

void Pool::add_servers(const TableService& current, TableService& table) const {
  const bool bridging = is_bridging();
  for (const LeavingServer& server : leaving_)
    table.destinations[server.destination.endpoint] =
        as_in_kernel(server.destination, bridging ? server.destination.weight : 0);
  for (std::size_t i = 0; i < states_.size(); ++i) {
    const RealServer& server = service_.servers[i];
    const ServerState& state = states_[i];
    const Endpoint& endpoint = server.destination.endpoint;
    const bool displaced = falls_back_ && !state.drained && state.weight > 0;
    const bool is_present = current.destinations.contains(endpoint);
    if (serves(state) && !displaced) {
      table.destinations[endpoint] = as_in_kernel(server.destination, state.drained ? 0 : state.weight);
    } else if (server.quiescent ? service_.readd_quiescent || is_present
                                : is_present && !state.known && !state.up) {
      // One that has not been checked yet may have connections.
      table.destinations[endpoint] = as_in_kernel(server.destination, 0);
    }
  }
  if (!service_.fallback) return;
  const Destination& fallback = service_.fallback->destination;
  if (falls_back_) {
    table.destinations[fallback.endpoint] = as_in_kernel(fallback, fallback.weight);
  } else if (service_.fallback->quiescent && current.destinations.contains(fallback.endpoint)) {
    table.destinations.try_emplace(fallback.endpoint, as_in_kernel(fallback, 0));
  }
}

// The kernel keeps a UDP flow on its server, whatever the weight, until the server leaves the table. Flows
// that no other server could take stay.
void Pool::remove_evicted(TableService& table) const {
  const Udp udp = udp_in(service_);
  const auto has_weight = [](const auto& entry) { return entry.second.weight > 0; };
  if (udp == Udp::kNever || std::ranges::none_of(table.destinations, has_weight)) return;
  std::set<Endpoint> evicted;
  for (std::size_t i = 0; i < states_.size(); ++i) {
    if (states_[i].evicted && (udp == Udp::kOnly || states_[i].idle_looks == kIdleLooks))
      evicted.insert(service_.servers[i].destination.endpoint);
  }
  for (const LeavingServer& server : leaving_) {
    if (server.evicted && udp == Udp::kOnly) evicted.insert(server.destination.endpoint);
  }
  std::erase_if(table.destinations,
                [&](const auto& entry) { return !has_weight(entry) && evicted.contains(entry.first); });
}

TableService Pool::wanted(const TableService& current) const {
  TableService table{service_.options, {}};
  add_servers(current, table);
  remove_evicted(table);
  if (role_ == Role::kServing) {
    // The others stay, so that the connections and persistent clients that are synchronised to this host find
    // them.
    for (auto& entry : table.destinations) entry.second.weight = 0;
    table.destinations[own_.endpoint] = own_;
  }
  pass_over_idle_servers(table);
  return table;
}

std::vector<Endpoint> Pool::unfit_for_clients(const TableService& current) const {
  std::set<Endpoint> unfit;
  for (const auto& [endpoint, destination] : current.destinations) {
    if (destination.weight == 0) unfit.insert(endpoint);
  }
  for (std::size_t i = 0; i < states_.size() && role_ != Role::kServing; ++i) {
    if (!states_[i].failing && !states_[i].evicted) unfit.erase(service_.servers[i].destination.endpoint);
  }
  return {unfit.begin(), unfit.end()};
}

}  // namespace systole::balancer
