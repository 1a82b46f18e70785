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
      state.known = true;
      state.reason = check->last->reason;
      return;
    }
    all_pass = all_pass && check->last && check->last->healthy;
  }
  if (!all_pass) return;
  state.up = state.known = true;
  state.weight = dynamic_weight(server, state);
  state.reason = state.checks.empty() ? "not checked" : state.checks[0]->last->reason;
}

Destination as_in_kernel(Destination destination, std::int32_t weight) {
  if (destination.forwarding.method == Method::kFullNat) destination.forwarding.method = Method::kNat;
  destination.weight = weight;
  return destination;
}

}  // namespace

bool is_among(const Endpoint& endpoint, std::span<const Endpoint> list) {
  return std::any_of(list.begin(), list.end(), [&](const Endpoint& entry) {
    return entry.address == endpoint.address && (entry.port == 0 || entry.port == endpoint.port);
  });
}

Pool::Pool(VirtualService service, const Pool* previous, const TableService* found)
    : service_(std::move(service)) {
  std::map<Endpoint, std::size_t> before;
  if (previous != nullptr) {
    for (std::size_t i = 0; i < previous->states_.size(); ++i)
      before[previous->service_.servers[i].destination.endpoint] = i;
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
}

bool Pool::all_known() const {
  return std::all_of(states_.begin(), states_.end(), [](const ServerState& state) { return state.known; });
}

std::vector<Pool::Change> Pool::update(std::span<const Endpoint> drained,
                                       std::span<const Endpoint> maintenance) {
  std::vector<Change> changes;
  for (std::size_t i = 0; i < states_.size(); ++i) {
    const RealServer& server = service_.servers[i];
    ServerState& state = states_[i];
    const Change before{i, state.up, state.known, state.weight};
    state.drained = is_among(server.destination.endpoint, drained);
    state.in_maintenance = is_among(server.destination.endpoint, maintenance);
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
  update_panic();
  update_quorum();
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
  for (const ServerState& state : states_) total += serves(state) && !state.drained ? state.weight : 0;
  const std::int64_t needed =
      service_.quorum.value_or(1) + (quorum_ ? -service_.hysteresis : service_.hysteresis);
  quorum_ = total >= std::max<std::int64_t>(needed, 1);
}

TableService Pool::wanted(const TableService& current) const {
  TableService table{service_.options, {}};
  const bool falls_back = service_.fallback && !quorum_;
  for (std::size_t i = 0; i < states_.size(); ++i) {
    const RealServer& server = service_.servers[i];
    const ServerState& state = states_[i];
    const Endpoint& endpoint = server.destination.endpoint;
    const bool displaced = falls_back && !state.drained && state.weight > 0;
    if (serves(state) && !displaced) {
      table.destinations[endpoint] = as_in_kernel(server.destination, state.drained ? 0 : state.weight);
    } else if (server.quiescent && (service_.readd_quiescent || current.destinations.contains(endpoint))) {
      table.destinations[endpoint] = as_in_kernel(server.destination, 0);
    }
  }
  if (!service_.fallback) return table;
  const Destination& fallback = service_.fallback->destination;
  if (falls_back) {
    table.destinations[fallback.endpoint] = as_in_kernel(fallback, fallback.weight);
  } else if (service_.fallback->quiescent && current.destinations.contains(fallback.endpoint)) {
    table.destinations.try_emplace(fallback.endpoint, as_in_kernel(fallback, 0));
  }
  return table;
}

}  // namespace systole::balancer
