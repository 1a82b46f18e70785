#include "balancer/director/director.h"

#include <algorithm>

namespace systole::balancer {
namespace {

std::string service_label(const VirtualService& service) {
  return service.name.empty() ? to_string(service.id)
                              : fmt::format("{} ({})", to_string(service.id), service.name);
}

std::string server_label(const VirtualService& service, std::size_t index) {
  const RealServer& server = service.servers[index];
  return fmt::format("Real server {}{} of {}", to_string(server.destination.endpoint),
                     server.name.empty() ? "" : " (" + server.name + ")", service_label(service));
}

bool same_verdict(const CheckResult& a, const CheckResult& b) {
  return a.healthy == b.healthy && a.weight == b.weight && a.weight_adjustment == b.weight_adjustment &&
         (a.healthy || a.reason == b.reason);
}

}  // namespace

Result<void> Director::configure(const Config& config) {
  const auto found = table_.read();
  if (!found) return fail(found.error());
  std::map<ServiceId, Managed> next;
  for (const VirtualService& service : config.services) {
    const auto old = services_.find(service.id);
    const Managed* previous = old != services_.end() ? &old->second : nullptr;
    const TableService* entry = found->contains(service.id) ? &found->at(service.id) : nullptr;
    next.emplace(service.id, Managed{Pool(service, previous != nullptr ? &previous->pool : nullptr, entry),
                                     entry != nullptr ? std::optional(*entry) : std::nullopt,
                                     previous != nullptr ? previous->announced_quorum : std::nullopt});
  }
  services_ = std::move(next);
  for (const Endpoint& server : config.drained) {
    if (std::count(drained_.begin(), drained_.end(), server) == 0) {
      log_.notice("Draining {}: it gets no new connections",
                  server.port == 0 ? to_string(server.address) : to_string(server));
    }
  }
  for (const Endpoint& server : std::exchange(drained_, config.drained)) {
    if (std::count(drained_.begin(), drained_.end(), server) == 0) {
      log_.notice("{} is no longer drained",
                  server.port == 0 ? to_string(server.address) : to_string(server));
    }
  }
  notify_at_start_ = config.notify_at_start;
  assign_checks();
  dirty_.clear();
  const unsigned phase = std::exchange(configured_, true) ? kReloading : kStarting;
  for (auto& [id, managed] : services_) {
    decide(managed, phase);
    if (auto written = write(managed, false); !written) return written;
  }
  return {};
}

void Director::assign_checks() {
  std::vector<const Check*> checks;
  std::vector<std::pair<Managed*, std::size_t>> owners;
  for (auto& [id, managed] : services_) {
    const VirtualService& service = managed.pool.service();
    const bool suspended = service.needs_address && id.protocol != Protocol::kMark &&
                           !local_addresses_.contains(id.endpoint.address);
    for (std::size_t i = 0; i < service.servers.size(); ++i) {
      managed.pool.states()[i].checks.clear();
      if (suspended) continue;
      for (const Check& check : service.servers[i].checks) {
        checks.push_back(&check);
        owners.emplace_back(&managed, i);
      }
    }
  }
  const std::vector<CheckId> ids = checker_.set(checks);
  for (auto& [id, watched] : checks_) watched.servers.clear();
  for (std::size_t i = 0; i < ids.size(); ++i) {
    Watched& watched = checks_[ids[i]];
    watched.servers.push_back(owners[i]);
    owners[i].first->pool.states()[owners[i].second].checks.push_back(&watched.history);
  }
  std::erase_if(checks_, [](const auto& entry) { return entry.second.servers.empty(); });
}

void Director::on_result(CheckId id, const CheckResult& result) {
  const auto found = checks_.find(id);
  if (found == checks_.end()) return;
  CheckHistory& history = found->second.history;
  const bool changed = !history.last || !same_verdict(*history.last, result);
  history.last = result;
  history.failures = result.healthy ? 0 : std::min(history.failures + 1, 1 << 30);
  history.checked = effects_.wall_time();
  for (const auto& [managed, index] : found->second.servers) {
    const VirtualService& service = managed->pool.service();
    const RealServer& server = service.servers[index];
    if (changed || history.failures == server.failure_count) dirty_.insert(service.id);
    if (!result.healthy && (server.log_all_failures || history.failures < server.failure_count)) {
      log_.info("{} failed a check: {}", server_label(service, index), result.reason);
    }
    if (service.monitor_file.empty()) continue;
    effects_.record(service.monitor_file, fmt::format("{}|{}|{}", to_string(server.destination.endpoint),
                                                      result.healthy ? "up" : "down", result.reason));
  }
}

void Director::set_maintenance(std::vector<Endpoint> servers) {
  if (servers == maintenance_) return;
  maintenance_ = std::move(servers);
  for (const auto& entry : services_) dirty_.insert(entry.first);
}

void Director::set_local_addresses(std::set<Address> addresses) {
  if (addresses == local_addresses_) return;
  local_addresses_ = std::move(addresses);
  assign_checks();
}

void Director::flush() {
  bool refused = false;
  for (const ServiceId& id : std::exchange(dirty_, {})) {
    Managed& managed = services_.at(id);
    decide(managed, kRunning);
    refused |= !write(managed, false);
  }
  if (refused) repair();  // The table is not what it was left as.
}

void Director::decide(Managed& managed, unsigned phase) {
  Pool& pool = managed.pool;
  const bool was_in_panic = pool.in_panic();
  for (const Pool::Change& change : pool.update(drained_, maintenance_)) announce_server(pool, change, phase);
  if (pool.in_panic() && !was_in_panic) {
    log_.warning(
        "Fewer than {}% of the servers of {} are healthy; using the failed ones too (panic threshold)",
        pool.service().panic_threshold, service_label(pool.service()));
  } else if (was_in_panic && !pool.in_panic()) {
    log_.notice("{} is above its panic threshold again; using only healthy servers",
                service_label(pool.service()));
  }
  announce_quorum(managed, phase);
}

Result<void> Director::write(Managed& managed, bool repairing) {
  const ServiceId& id = managed.pool.service().id;
  const TableService wanted = managed.pool.wanted(managed.written.value_or(TableService()));
  const auto repaired = [&](std::string_view fault) {
    if (repairing) log_.warning("Repaired {} in the IPVS table: {}", to_string(id), fault);
  };
  if (!managed.written) {
    if (auto added = table_.add_service(id, wanted.options); !added) return added;
    managed.written = {wanted.options, {}};
    repaired("the service was missing");
    repairing = false;
  } else if (managed.written->options != wanted.options) {
    if (auto edited = table_.edit_service(id, wanted.options); !edited) return edited;
    managed.written->options = wanted.options;
    repaired("its scheduler or persistence had been changed");
  }
  auto& present = managed.written->destinations;
  Result<void> outcome;
  for (const auto& [endpoint, destination] : wanted.destinations) {
    const auto entry = present.find(endpoint);
    const bool missing = entry == present.end();
    if (!missing && entry->second == destination) continue;
    if (auto done =
            missing ? table_.add_destination(id, destination) : table_.edit_destination(id, destination);
        !done) {
      outcome = done;
      continue;
    }
    present[endpoint] = destination;
    repaired(
        fmt::format("real server {} {}", to_string(endpoint), missing ? "was missing" : "had been changed"));
  }
  std::erase_if(present, [&](const auto& entry) {
    if (wanted.destinations.contains(entry.first)) return false;
    const auto removed = table_.remove_destination(id, entry.first);
    if (!removed) outcome = removed;
    if (removed) repaired(fmt::format("real server {} did not belong there", to_string(entry.first)));
    return removed.has_value();
  });
  return outcome;
}

void Director::repair() {
  auto found = table_.read();
  std::string error = found ? "" : found.error().message;
  for (auto& [id, managed] : services_) {
    if (!found) break;
    auto entry = found->extract(id);
    managed.written = entry ? std::optional(std::move(entry.mapped())) : std::nullopt;
    if (const auto written = write(managed, true); !written) error = written.error().message;
  }
  if (!error.empty() && error != last_error_)
    log_.error("Could not update the IPVS table, will retry: {}", error);
  last_error_ = error;
}

void Director::inspect() {
  flush();
  repair();
  for (auto& [id, managed] : services_) {
    const Seconds repeat = managed.pool.service().alerts.repeat;
    for (std::size_t i = 0; repeat.count() > 0 && i < managed.pool.states().size(); ++i) {
      const ServerState& state = managed.pool.states()[i];
      if (state.known && !state.up && effects_.now() - state.last_alert >= repeat) {
        alert_server(managed.pool, i, "is still down", kRunning);
      }
    }
  }
}

void Director::announce_server(Pool& pool, const Pool::Change& change, unsigned phase) {
  const RealServer& server = pool.service().servers[change.server];
  const ServerState& state = pool.states()[change.server];
  const std::string label = server_label(pool.service(), change.server);
  if (change.was_known && state.up == change.was_up) {
    return log_.notice("{} changed its weight from {} to {}", label, change.old_weight, state.weight);
  }
  if (state.up) {
    log_.notice("{} is up, weight {}", label, state.weight);
  } else {
    log_.warning("{} is down: {}", label, state.reason);
  }
  if (state.up != change.was_up || notify_at_start_) run(state.up ? server.notify_up : server.notify_down);
  alert_server(pool, change.server, state.up ? "is up" : "is down",
               change.was_known || (change.was_up && !state.up) ? phase : kStarting);
}

void Director::announce_quorum(Managed& managed, unsigned phase) {
  const Pool& pool = managed.pool;
  const VirtualService& service = pool.service();
  const bool quorum = pool.has_quorum();
  const bool is_first = !managed.announced_quorum;
  if (managed.announced_quorum == quorum || (is_first && !quorum && !pool.all_known())) return;
  managed.announced_quorum = quorum;
  run(quorum ? service.quorum_up : service.quorum_down);
  if (is_first && quorum) return;
  const bool is_mark = service.id.protocol == Protocol::kMark;
  run(service.fallback_command,
      {quorum ? "stop" : "start", is_mark ? std::to_string(service.id.mark) : to_string(service.id.endpoint),
       to_string(service.id.protocol)});
  std::string event = fmt::format("Virtual service {} has {}", service_label(service),
                                  quorum ? "enough real servers again" : "too few real servers");
  if (service.fallback) {
    event += fmt::format("; fallback {} is {}", to_string(service.fallback->destination.endpoint),
                         quorum ? "off" : "on");
  }
  log_.log(quorum ? Level::kNotice : Level::kWarning, "{}", event);
  if (service.alerts.on_quorum) alert(service, event, "", phase);
}

void Director::announce_stop() {
  for (auto& [id, managed] : services_) {
    const VirtualService& service = managed.pool.service();
    if (!service.clean_stop) continue;
    for (std::size_t i = 0; i < service.servers.size(); ++i) {
      if (service.notify_at_stop && managed.pool.states()[i].up) run(service.servers[i].notify_down);
    }
    if (service.notify_at_stop && managed.pool.has_quorum()) run(service.quorum_down);
    alert(service, fmt::format("Virtual service {} is removed", service_label(service)),
          "The director stops.", kStopping);
  }
}

void Director::alert_server(Pool& pool, std::size_t index, const char* event, unsigned phase) {
  ServerState& state = pool.states()[index];
  state.last_alert = effects_.now();
  if (!pool.service().servers[index].mail) return;
  // The reason may quote the server, so it stays out of the subject.
  alert(pool.service(), fmt::format("{} {}", server_label(pool.service(), index), event), state.reason,
        phase);
}

void Director::alert(const VirtualService& service, const std::string& subject, const std::string& detail,
                     unsigned phase) {
  if (service.alerts.recipients.empty() || (service.alerts.phases & phase) == 0) return;
  effects_.mail(service.alerts, subject, fmt::format("{}\n{}\n{}", subject, detail, service.comment));
}

void Director::run(Command command, const std::vector<std::string>& arguments) {
  if (command.words.empty()) return;
  command.words.insert(command.words.end(), arguments.begin(), arguments.end());
  effects_.run(command);
}

}  // namespace systole::balancer
