#include "balancer/director/director.h"

#include <algorithm>

namespace systole::balancer {
namespace {

// The kernel holds sync messages back for about 2 s, and drops them when its daemon stops.
constexpr Seconds kSyncFlushTime{5};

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
  note_foreign_services(*found);
  announce_drains(config);
  circumstances_.drained = config.drained;
  circumstances_.evicted = config.evicted;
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

void Director::announce_drains(const Config& config) {
  const auto names = [](const std::vector<Endpoint>& drained, const std::vector<Endpoint>& evicted) {
    std::set<std::string> all;
    for (const auto* list : {&drained, &evicted}) {
      for (const Endpoint& server : *list) all.insert(pattern_text(server));
    }
    return all;
  };
  const auto before = names(circumstances_.drained, circumstances_.evicted),
             after = names(config.drained, config.evicted);
  for (const std::string& server : after) {
    if (!before.contains(server)) log_.notice("Draining {}: it gets no new clients", server);
  }
  for (const std::string& server : before) {
    if (!after.contains(server)) log_.notice("{} is no longer drained", server);
  }
}

void Director::assign_checks() {
  std::vector<const Check*> checks;
  struct Owner {
    Managed* managed;
    std::size_t server;
    bool leaves;
  };
  std::vector<Owner> owners;
  for (auto& [id, managed] : services_) {
    const VirtualService& service = managed.pool.service();
    const bool suspended = service.needs_address && id.protocol != Protocol::kMark &&
                           !circumstances_.addresses.held.contains(id.endpoint.address);
    for (std::size_t i = 0; i < service.servers.size(); ++i) {
      managed.pool.states()[i].checks.clear();
      if (suspended) continue;
      for (const Check& check : service.servers[i].checks) {
        checks.push_back(&check);
        owners.push_back({&managed, i, false});
      }
    }
    for (std::size_t i = 0; i < managed.pool.leaving().size(); ++i) {
      LeavingServer& server = managed.pool.leaving()[i];
      server.histories.clear();
      if (suspended) continue;
      for (const Check& check : server.checks) {
        checks.push_back(&check);
        owners.push_back({&managed, i, true});
      }
    }
  }
  const std::vector<CheckId> ids = checker_.set(checks);
  for (auto& [id, watched] : checks_) {
    watched.servers.clear();
    watched.left.clear();
  }
  for (std::size_t i = 0; i < ids.size(); ++i) {
    Watched& watched = checks_[ids[i]];
    const auto [managed, server, leaves] = owners[i];
    if (leaves) {
      watched.left.push_back(managed->pool.service().id);
      managed->pool.leaving()[server].histories.push_back(&watched.history);
    } else {
      watched.servers.emplace_back(managed, server);
      managed->pool.states()[server].checks.push_back(&watched.history);
    }
  }
  std::erase_if(checks_,
                [](const auto& entry) { return entry.second.servers.empty() && entry.second.left.empty(); });
  has_spare_checks_ = false;
}

void Director::on_result(CheckId id, const CheckResult& result) {
  const auto found = checks_.find(id);
  if (found == checks_.end()) return;
  CheckHistory& history = found->second.history;
  const bool changed = !history.last || !same_verdict(*history.last, result);
  history.last = result;
  history.failures = result.healthy ? 0 : std::min(history.failures + 1, 1 << 30);
  history.checked = effects_.wall_time();
  if (!result.healthy) dirty_.insert(found->second.left.begin(), found->second.left.end());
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
  if (servers == circumstances_.maintenance) return;
  circumstances_.maintenance = std::move(servers);
  for (const auto& entry : services_) dirty_.insert(entry.first);
}

void Director::set_addresses(HostAddresses addresses) {
  if (addresses == circumstances_.addresses) return;
  circumstances_.addresses = std::move(addresses);
  bool suspends = false;
  for (const auto& [id, managed] : services_) {
    dirty_.insert(id);
    suspends |= managed.pool.service().needs_address;
  }
  if (suspends) assign_checks();
}

bool Director::must_expire_templates() {
  for (const auto& [id, managed] : services_) {
    if (!managed.written || managed.written->options.persistence == 0) continue;
    if (managed.pool.role() == Role::kServing)
      return true;  // The active director may send a template at any time.
    const std::vector<Endpoint> unfit = managed.pool.unfit_for_clients(*managed.written);
    if (unfit.empty()) continue;
    auto traffic = table_.traffic(id);
    if (!traffic ||
        std::ranges::any_of(unfit, [&](const Endpoint& server) { return (*traffic)[server].persistent > 0; }))
      return true;
  }
  return false;
}

// The sync daemons belong to the whole host, so the services of other directors count too.
bool Director::only_serves() const {
  bool serves = false;
  for (const auto& [id, managed] : services_) {
    const Role role = managed.pool.role();
    if (role == Role::kActive || role == Role::kUnknown) return false;
    serves |= role == Role::kServing;
  }
  const HostAddresses& addresses = circumstances_.addresses;
  for (const ServiceId& id : foreign_) {
    if (id.protocol == Protocol::kMark || addresses.held.contains(id.endpoint.address)) return false;
    serves |= addresses.accepted.contains(id.endpoint.address);
  }
  return serves;
}

bool Director::must_send_connections() {
  if (!only_serves())
    sends_until_ = Time::max();
  else
    sends_until_ = std::min(sends_until_, effects_.now() + kSyncFlushTime);
  return effects_.now() < sends_until_;
}

void Director::note_foreign_services(const TableContents& table) {
  foreign_.clear();
  for (const auto& [id, service] : table) {
    if (!services_.contains(id)) foreign_.push_back(id);
  }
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
  const bool was_serving = pool.role() == Role::kServing;
  for (const Pool::Change& change : pool.update(circumstances_)) announce_server(pool, change, phase);
  for (const auto& [server, reason] : pool.drop_failed_leavers()) {
    log_.notice("Server {} has left {}, because it is down: {}", to_string(server),
                service_label(pool.service()), reason);
    has_spare_checks_ = true;
    dirty_.insert(pool.service().id);  // It may have been this host, whose role then changes.
  }
  if (const bool serving = pool.role() == Role::kServing; serving != was_serving) {
    log_.notice("This host {} {}",
                serving
                    ? "is a real server without the virtual address, so it delivers locally what arrives for"
                    : "balances",
                service_label(pool.service()));
  }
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

void Director::note_repair(const Managed& managed, std::string_view fault) const {
  log_.warning("Repaired {} in the IPVS table: {}", to_string(managed.pool.service().id), fault);
}

// No step in between may refuse a client: the options that pass over servers of weight 0 come before the
// first such server, and go after the last.
Result<void> Director::write(Managed& managed, bool repairing) {
  const TableService wanted = managed.pool.wanted(managed.written.value_or(TableService()));
  if (!managed.written) {
    if (auto added = table_.add_service(managed.pool.service().id, wanted.options); !added) return added;
    managed.written = {wanted.options, {}};
    if (std::exchange(repairing, false)) note_repair(managed, "the service was missing");
  }
  const bool options_first = wanted.options != managed.pool.service().options;
  auto early = options_first ? write_options(managed, wanted.options, repairing) : Result<void>();
  if (!early) return early;
  auto servers = write_servers(managed, wanted, repairing);
  return write_options(managed, wanted.options, repairing).and_then([&] { return servers; });
}

Result<void> Director::write_options(Managed& managed, const ServiceOptions& options, bool repairing) {
  if (managed.written->options == options) return {};
  return table_.edit_service(managed.pool.service().id, options).transform([&] {
    managed.written->options = options;
    if (repairing) note_repair(managed, "its scheduler or persistence had been changed");
  });
}

// Servers get their weight before others lose theirs.
Result<void> Director::write_servers(Managed& managed, const TableService& wanted, bool repairing) {
  const ServiceId& id = managed.pool.service().id;
  auto& present = managed.written->destinations;
  Result<void> outcome;
  const auto succeeded = [&](const Result<void>& done, const Endpoint& server, std::string_view fault) {
    if (!done) outcome = done;
    if (done && repairing) note_repair(managed, fmt::format("real server {} {}", to_string(server), fault));
    return done.has_value();
  };
  for (const bool working : {true, false}) {
    for (const auto& [endpoint, destination] : wanted.destinations) {
      const auto entry = present.find(endpoint);
      if ((destination.weight > 0) != working || (entry != present.end() && entry->second == destination))
        continue;
      if (entry == present.end()
              ? succeeded(table_.add_destination(id, destination), endpoint, "was missing")
              : succeeded(table_.edit_destination(id, destination), endpoint, "had been changed"))
        present[endpoint] = destination;
    }
  }
  std::erase_if(present, [&](const auto& entry) {
    return !wanted.destinations.contains(entry.first) &&
           succeeded(table_.remove_destination(id, entry.first), entry.first, "did not belong there");
  });
  return outcome;
}

void Director::retire_servers(Managed& managed) {
  const bool evicts = managed.pool.evicts_when_idle();
  if (managed.pool.leaving().empty() && !evicts) return;
  const VirtualService& service = managed.pool.service();
  const auto traffic = table_.traffic(service.id);
  if (!traffic) return;
  if (evicts) {
    managed.pool.note_idle_servers(*traffic);
    dirty_.insert(service.id);
  }
  for (const Endpoint& server : managed.pool.retire(*traffic, effects_.now())) {
    log_.notice("Server {} has left {}", to_string(server), service_label(service));
    has_spare_checks_ = true;
    dirty_.insert(service.id);
  }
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
  if (found) note_foreign_services(*found);
  if (!error.empty() && error != last_error_)
    log_.error("Could not update the IPVS table, will retry: {}", error);
  last_error_ = error;
}

void Director::inspect() {
  for (auto& [id, managed] : services_) retire_servers(managed);
  flush();
  if (has_spare_checks_) assign_checks();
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
  if (pool.is_bridging()) return;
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
