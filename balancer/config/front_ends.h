// The readers behind load.h. They throw Refusal.
#pragma once

#include <set>

#include "balancer/config/load.h"

namespace systole::balancer {

Loaded read_ldirectord(const std::string& path, std::string_view text, const System& system);
Loaded read_keepalived(const std::string& path, std::string_view text, const System& system);
// Adds to what configfile said, if there is one.
void read_parameters(const Parameters& parameters, const System& system, Loaded& loaded);
// Only the parameters drain and evict.
void read_drains(const Parameters& parameters, Config& config);

// Collects services, and keeps their ids and their servers unique and their number within the limit.
class ServiceList {
 public:
  explicit ServiceList(Loaded& loaded) : loaded_(loaded) {}
  bool contains(const ServiceId& id) const { return ids_.contains(id); }
  void add(VirtualService service);

 private:
  Loaded& loaded_;
  std::set<ServiceId> ids_;
  std::size_t servers_ = 0;
};

// Refuses a server too many.
void add_server(VirtualService& service, RealServer server);

}  // namespace systole::balancer
