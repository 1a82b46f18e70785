// A table in memory that answers as the kernel does, for tests.
#pragma once

#include "balancer/ipvs/table.h"

namespace systole::balancer {

class FakeTable : public Table {
 public:
  TableContents contents;
  Timeouts current_timeouts{900, 120, 300};
  std::map<SyncRole, ConnectionSync> daemons;
  std::map<Endpoint, Traffic> busy;  // The other servers have no connections.
  int changes = 0;  // Successful ones.

  Result<TableContents> read() override { return contents; }
  Result<std::map<Endpoint, Traffic>> traffic(const ServiceId& id) override {
    if (!contents.contains(id)) return fail(Errc::kNotFound, "no such service");
    std::map<Endpoint, Traffic> result;
    for (const auto& entry : contents[id].destinations)
      result[entry.first] = busy.contains(entry.first) ? busy[entry.first] : Traffic();
    return result;
  }
  Result<void> add_service(const ServiceId& id, const ServiceOptions& options) override {
    return changed(contents.try_emplace(id, TableService{options, {}}).second, Errc::kExists);
  }
  Result<void> edit_service(const ServiceId& id, const ServiceOptions& options) override {
    if (contents.contains(id)) contents[id].options = options;
    return changed(contents.contains(id), Errc::kNotFound);
  }
  Result<void> remove_service(const ServiceId& id) override {
    return changed(contents.erase(id) != 0, Errc::kNotFound);
  }
  Result<void> add_destination(const ServiceId& id, const Destination& destination) override {
    if (!contents.contains(id)) return changed(false, Errc::kNotFound);
    return changed(contents[id].destinations.try_emplace(destination.endpoint, stored(destination)).second,
                   Errc::kExists);
  }
  Result<void> edit_destination(const ServiceId& id, const Destination& destination) override {
    const bool found = contents.contains(id) && contents[id].destinations.contains(destination.endpoint);
    if (found) contents[id].destinations[destination.endpoint] = stored(destination);
    return changed(found, Errc::kNotFound);
  }
  Result<void> remove_destination(const ServiceId& id, const Endpoint& endpoint) override {
    return changed(contents.contains(id) && contents[id].destinations.erase(endpoint) != 0, Errc::kNotFound);
  }
  Result<Timeouts> timeouts() override { return current_timeouts; }
  Result<void> set_timeouts(const Timeouts& values) override {
    if (values.tcp != 0) current_timeouts.tcp = values.tcp;
    if (values.tcp_fin != 0) current_timeouts.tcp_fin = values.tcp_fin;
    if (values.udp != 0) current_timeouts.udp = values.udp;
    return changed(true, Errc::kIo);
  }
  Result<std::optional<ConnectionSync>> sync_daemon(SyncRole role) override {
    return daemons.contains(role) ? std::optional(daemons[role]) : std::nullopt;
  }
  Result<void> start_sync_daemon(SyncRole role, const ConnectionSync& sync) override {
    return changed(daemons.try_emplace(role, sync).second, Errc::kExists);
  }
  Result<void> stop_sync_daemon(SyncRole role) override {
    return changed(daemons.erase(role) != 0, Errc::kNotFound);
  }

 private:
  static Destination stored(Destination destination) {
    if (destination.forwarding.method == Method::kFullNat) destination.forwarding.method = Method::kNat;
    return destination;
  }
  Result<void> changed(bool succeeded, Errc otherwise) {
    if (!succeeded) return fail(otherwise, "refused by the fake table");
    ++changes;
    return {};
  }
};

}  // namespace systole::balancer
