#include "importers/cman/services.h"

#include "base/text.h"
#include "importers/cman/exclusive.h"
#include "importers/cman/shared_resources.h"

namespace systole::importers {
namespace {

constexpr int kDomainStep = 100;
constexpr unsigned kFailureMemory = 600;  // Seconds for which a node is avoided after a relocation.

class ServiceWriter {
 public:
  ServiceWriter(ClusterFile& file, Element manager)
      : file_(file),
        translation_(file.translation()),
        crm_(translation_.crm()),
        manager_(manager),
        trees_(file, manager) {}

  void translate() {
    for (const Element domain : file_.listed(manager_, "failoverdomains", "failoverdomain"))
      domains_.emplace(file_.required(domain, "name"), read_domain(domain));
    for (const char* type : {"service", "resourcegroup", "vm"}) {
      for (const Element element : file_.children(manager_, type)) read_service(element);
    }
    reserve_exclusive_nodes(file_, services_);
    SharedResources shared(file_, services_);
    for (Service& service : services_) at(file_.place(service.element), [&] { write(service, shared); });
    for (const Service& service : services_) relate(service);
    trees_.report_unused();
  }

 private:
  // The lowest priority gets the highest score. Without `ordered` all members get the same.
  FailoverDomain read_domain(Element element) {
    FailoverDomain domain{{}, file_.flag(element, "restricted"), !file_.flag(element, "nofailback")};
    const bool ordered = file_.flag(element, "ordered");
    std::set<std::int64_t> priorities;
    for (const Element member : file_.children(element, "failoverdomainnode")) {
      const std::string name = file_.required(member, "name");
      const unsigned priority = file_.number(member, "priority", 1);
      if (const Node* node = find_node(translation_.nodes(), name)) {
        priorities.insert(domain.scores[node->name] = ordered ? priority : 1);
      } else {
        translation_.warn(file_.place(member), "{} is not a node of the cluster and is left out",
                          shown(name));
      }
    }
    for (auto& [node, score] : domain.scores)
      score = kDomainStep * std::distance(priorities.find(score), priorities.end());
    return domain;
  }

  void read_service(Element element) {
    const std::string name = file_.required(element, "name");
    const bool machine = std::string_view(element.name()) == "vm";
    Service service{element, (machine ? "vm:" : "service:") + name, "", trees_.flatten(element)};
    if (service.tree.members.empty()) {
      translation_.warn(file_.place(element), "the service {} has no resources and is left out", shown(name));
      return file_.skip(element);
    }
    if (!machine || service.tree.members.size() > 1) service.id = crm_.reserve_id(name, "service");
    at(file_.place(element), [&] { read_policies(service); });
    services_.push_back(std::move(service));
  }

  FailoverDomain domain_of(const Service& service) {
    const std::string name = file_.text(service.element, "domain");
    if (const auto found = domains_.find(name); found != domains_.end()) return found->second;
    if (!name.empty())
      translation_.warn(file_.place(service.element), "there is no failover domain {}; any node will do",
                        shown(name));
    return {};
  }

  void read_recovery(Service& service) {
    const std::string policy = file_.text(service.element, "recovery", "restart");
    if (!is_one_of(policy, "restart relocate disable restart-disable"))
      refuse("recovery is {}; use restart, relocate, disable or restart-disable", shown(policy));
    const unsigned restarts = file_.number(service.element, "max_restarts", 0);
    const std::string expiry = file_.text(service.element, "restart_expire_time", "0");
    if (policy == "disable") {
      for (TreeMember& member : service.tree.members) member.primitive.monitor.set("on-fail", "stop");
    } else if (policy == "relocate" || restarts > 0) {
      service.failure_limit = policy == "relocate" ? 1 : restarts + 1;
      service.meta.set("migration-threshold", std::to_string(service.failure_limit));
      service.meta.set("failure-timeout", expiry == "0" ? fmt::format("{}s", kFailureMemory) : expiry);
    }
    if (policy == "restart-disable")
      translation_.warn(file_.place(service.element),
                        "a service that cannot be restarted is relocated, not disabled");
  }

  void read_policies(Service& service) {
    service.domain = domain_of(service);
    for (const Node& node : translation_.nodes()) {
      if (!service.domain.restricted || service.domain.scores.contains(node.name))
        service.nodes.insert(node.name);
    }
    // Among equal nodes a service stays where it is.
    service.meta.set("resource-stickiness",
                     std::to_string(service.domain.fails_back ? 1 : kNoFailbackStickiness));
    if (!file_.flag(service.element, "autostart", true) || !service.tree.complete)
      service.meta.set("target-role", "Stopped");
    read_recovery(service);
    service.needs = file_.text(service.element, "depend");
    if (!service.needs.empty() && service.needs.find(':') == std::string::npos)
      service.needs.insert(0, "service:");
  }

  void write(Service& service, SharedResources& shared) {
    const std::vector<std::string> clones = shared.add_clones(service);
    // A clone runs as long as any instance does, so `depend` needs a resource that stands for this node's.
    if (shared.replace(service) && std::ranges::count(services_, service.key, &Service::needs) == 0) return;
    if (service.id.empty() && fewest_members(service) > 1)
      service.id = crm_.reserve_id(service.tree.members[0].name, "service");
    service.id.empty() ? write_machine(service, shared) : write_group(service, clones, shared);
    for (const auto& [node, score] : service.domain.scores) crm_.prefer(service.id, node, score);
    if (service.domain.restricted) crm_.restrict_to(service.id, service.nodes);
  }

  void write_machine(Service& service, SharedResources& shared) {
    const TreeMember& machine = service.tree.members[0];
    Primitive primitive = machine.primitive;
    for (const auto& [name, value] : service.meta.all()) primitive.meta.set(name, value);
    service.id = crm_.add_primitive(machine.name, primitive);
    shared.keep_apart(service, machine, service.id);
  }

  void write_group(const Service& service, const std::vector<std::string>& clones, SharedResources& shared) {
    std::vector<std::string> ids;
    const auto add = [&](const std::string& name, Primitive primitive) {
      if (ids.empty()) primitive.utilization = service.utilization;
      ids.push_back(crm_.add_primitive(name, primitive));
      if (ids.size() > 1) leave_node_with(crm_, service, ids.back(), primitive);
    };
    for (const TreeMember& member : service.tree.members) {
      if (shared.is_cloned(member)) continue;
      at(file_.place(member.definition), [&] { add(member.name, member.primitive); });
      shared.keep_apart(service, member, ids.back());
    }
    while (ids.size() < fewest_members(service)) add(service.id + "-holder", {"ocf:pacemaker:Dummy", {}});
    crm_.add_group(service.id, ids, service.meta);
    for (const std::string& clone : clones) {
      crm_.colocate("inf", service.id, clone);
      crm_.order("Mandatory", clone, service.id);
    }
  }

  void relate(const Service& service) {
    const bool soft = file_.text(service.element, "depend_mode") == "soft";
    if (service.needs.empty()) return;
    const auto first = std::ranges::find(services_, service.needs, &Service::key);
    if (first == services_.end() || &*first == &service)
      return translation_.warn(file_.place(service.element),
                               "depend names no other service and is not imported");
    crm_.order("Mandatory", first->id, service.id, soft ? "symmetrical=false" : "");
  }

  ClusterFile& file_;
  Translation& translation_;
  CrmText& crm_;
  Element manager_;
  ResourceTrees trees_;
  std::map<std::string, FailoverDomain> domains_;
  std::vector<Service> services_;
};

}  // namespace

void translate_services(ClusterFile& file) {
  const Element manager = file.child(file.root(), "rm");
  if (file.flag(manager, "disabled")) {
    file.translation().warn(
        file.place(manager),
        "rgmanager is disabled; if Pacemaker runs the services, use `crm import pacemaker`");
    return file.skip(manager);
  }
  ServiceWriter(file, manager).translate();
}

}  // namespace systole::importers
