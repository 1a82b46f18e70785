// Health checks that cannot pass while their resource starts, because they need what comes only later. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "admin/edit/note.h"
#include "balancer/config/check.h"
#include "pengine/config/configuration.h"

namespace systole::crm {

class CheckNeeds {
 public:
  CheckNeeds(const cib::Document& document, LocalTime now);

  // What the configuration shows to be wrong with the check of this primitive. The texts lack its id.
  Notes mistakes(const std::string& id, const balancer::Check& check) const;
  // For a start that does not pass its check: what else the check may need. Empty: nothing comes later.
  std::string advice(const std::string& id) const;

 private:
  using ResourceId = pengine::engine::ResourceId;
  using Task = pengine::engine::Task;
  // Of a clone, the first instance stands for all.
  using Step = std::pair<ResourceId, Task>;
  using Links = std::map<Step, std::set<Step>>;

  std::set<ResourceId> first_instances(ResourceId resource) const;
  void link(ResourceId first, Task first_task, ResourceId then, Task then_task);
  // The other primitives whose starts the links lead to, the nearest first.
  static std::vector<ResourceId> reached(const Links& links, Step from);
  bool may_serve(ResourceId primitive) const;
  bool has_address(ResourceId primitive, const std::string& host) const;
  bool names_port(ResourceId primitive, std::uint16_t port) const;
  Notes mistakes_of_order(ResourceId primitive, const balancer::Check& check) const;
  Notes mistakes_of_role(ResourceId primitive) const;
  Notes lack_of_server(ResourceId primitive, std::vector<ResourceId> later, std::uint16_t port) const;
  const std::string& name(ResourceId primitive) const { return config_.definition(primitive).id; }

  pengine::engine::Configuration config_;
  Links later_, earlier_;
};

}  // namespace systole::crm
