// Changes that a person can make, applied to a document.

#include "base/text.h"
#include "cib/document/fail_counts.h"
#include "cib/reading/nodes.h"
#include "pengine/analysis/explain.h"
#include "pengine/analysis/simulate.h"
#include "pengine/analysis/vrrp/agents.h"
#include "pengine/xml.h"

namespace systole::pengine {
namespace {

using Kind = Change::Kind;

pugi::xml_node by_id(pugi::xml_node below, const std::string& id) {
  return below.find_node([&](pugi::xml_node n) { return id == n.attribute("id").value(); });
}

// Sets `name` in the first set of that kind, whatever rule it has elsewhere: other sets lose theirs.
void set_pair(pugi::xml_node owner, const char* set_tag, const std::string& name, const std::string& value) {
  for (pugi::xml_node set : owner.children(set_tag)) {
    for (pugi::xml_node pair = set.child("nvpair"); pair;) {
      const pugi::xml_node next = pair.next_sibling("nvpair");
      if (name == pair.attribute("name").value()) set.remove_child(pair);
      pair = next;
    }
  }
  pugi::xml_node set = owner.prepend_child(set_tag);
  const std::string id = fmt::format("{}-tried-{}", owner.attribute("id").value(), name);
  pengine::set(set, "id", id);
  pugi::xml_node pair = set.append_child("nvpair");
  pengine::set(pair, "id", id + "-pair");
  pengine::set(pair, "name", name);
  pengine::set(pair, "value", value);
}

pugi::xml_node resource_of(cib::Document& d, const std::string& id) {
  return by_id(d.section("resources"), id);
}

pugi::xml_node node_of(cib::Document& d, const std::string& name) {
  return d.section("nodes").find_child_by_attribute("node", "uname", name.c_str());
}

void remove_pairs(pugi::xml_node owner, const auto& unwanted) {
  for (pugi::xml_node set : owner.children("instance_attributes")) {
    for (pugi::xml_node pair = set.child("nvpair"); pair;) {
      const pugi::xml_node next = pair.next_sibling("nvpair");
      if (unwanted(std::string_view(pair.attribute("name").value()))) set.remove_child(pair);
      pair = next;
    }
  }
}

void remove_constraint(cib::Document& d, const std::string& id) {
  pugi::xml_node constraints = d.section("constraints");
  pugi::xml_node element = by_id(constraints, id);
  while (element && element.parent() != constraints) element = element.parent();
  if (element) constraints.remove_child(element);
}

bool is_of(std::string_view name, const std::string& resource) {
  return name == resource || (name.starts_with(resource) && name.substr(resource.size()).starts_with(":"));
}

// As `crm resource cleanup`: fail counts and failed results go.
void clean_up(cib::Document& d, const Change& change) {
  for (pugi::xml_node state : d.section("status").children("node_state")) {
    if (!change.node.empty() && change.node != state.attribute("uname").value()) continue;
    remove_pairs(state.child("transient_attributes"), [&](std::string_view name) {
      const auto failure = cib::failure_attribute(name);
      return failure && is_of(failure->resource, change.id);
    });
    for (pugi::xml_node r : state.child("lrm").child("lrm_resources").children("lrm_resource")) {
      if (!is_of(r.attribute("id").value(), change.id)) continue;
      for (pugi::xml_node op = r.child("lrm_rsc_op"); op;) {
        const pugi::xml_node next = op.next_sibling("lrm_rsc_op");
        const std::string_view key = op.attribute("transition-key").value();
        const std::size_t first = key.find(':'), second = key.find(':', first + 1);
        const int target = second == std::string_view::npos ? 0 : leading_number<int>(key.substr(second + 1));
        if (op.attribute("rc-code").as_int() != target && op.attribute("op-status").as_int() != -1)
          r.remove_child(op);
        op = next;
      }
    }
  }
}

void join(cib::Document& d, const std::string& node) {
  remove_pairs(cib::node_state(d, node).child("transient_attributes"),
               [](std::string_view name) { return name == "shutdown" || name == "terminate"; });
  inject_node(d, node, true, true);
}

void drop_attribute(cib::Document& d, const std::string& node, std::string_view attribute) {
  const auto unwanted = [&](std::string_view name) { return name == attribute; };
  remove_pairs(node_of(d, node), unwanted);
  remove_pairs(cib::node_state(d, node).child("transient_attributes"), unwanted);
}

void set_capacity(cib::Document& d, const Change& change) {
  pugi::xml_node node = node_of(d, change.node);
  if (!node) return;
  for (const std::string& word : split(change.value, " "))
    if (const std::size_t equals = word.find('='); equals != std::string::npos)
      set_pair(node, "utilization", word.substr(0, equals), word.substr(equals + 1));
}

void everywhere_up(cib::Document& d, const std::string& id, const char* name, const char* value) {
  const pugi::xml_node resources = d.section("resources");
  for (pugi::xml_node r = resource_of(d, id); r && r != resources; r = r.parent())
    set_pair(r, "meta_attributes", name, value);
}

void set_property(cib::Document& d, const std::string& name, const std::string& value) {
  pugi::xml_node config = d.section("crm_config");
  pugi::xml_node set = config.child("cluster_property_set");
  if (!set) {
    set = config.append_child("cluster_property_set");
    pengine::set(set, "id", "cib-bootstrap-options");
  }
  pugi::xml_node pair = set.find_child_by_attribute("nvpair", "name", name.c_str());
  if (!pair) {
    pair = set.append_child("nvpair");
    pengine::set(pair, "id", "tried-" + name);
    pengine::set(pair, "name", name);
  }
  pengine::set(pair, "value", value);
}

}  // namespace

void apply(const Change& change, cib::Document& d) {
  switch (change.kind) {
    case Kind::kRemoveConstraint:
      return remove_constraint(d, change.id);
    case Kind::kPrefer: {
      pugi::xml_node location = d.section("constraints").append_child("rsc_location");
      pengine::set(location, "id", "tried-" + change.id + "-" + change.node);
      pengine::set(location, "rsc", change.id);
      pengine::set(location, "node", change.node);
      return pengine::set(location, "score", change.value);
    }
    case Kind::kStickiness:
      if (pugi::xml_node r = resource_of(d, change.id))
        set_pair(r, "meta_attributes", "resource-stickiness", change.value);
      return;
    case Kind::kCleanup:
      return clean_up(d, change);
    case Kind::kNodeOnline:
      return drop_attribute(d, change.node, "standby");
    case Kind::kNodeReady:
      return drop_attribute(d, change.node, "maintenance");
    case Kind::kNodeUp:
      return join(d, change.node);
    case Kind::kStart:
      return everywhere_up(d, change.id, "target-role", "Started");
    case Kind::kManage:
      return set_pair(resource_of(d, change.id), "meta_attributes", "is-managed", "true");
    case Kind::kTicket:
      return inject_ticket(d, change.id, "granted", "true");
    case Kind::kCapacity:
      return set_capacity(d, change);
    case Kind::kHealthy: {
      const auto health = [](std::string_view name) { return name.starts_with("#health"); };
      remove_pairs(node_of(d, change.node), health);
      return remove_pairs(cib::node_state(d, change.node).child("transient_attributes"), health);
    }
    case Kind::kRepairTracked:
    case Kind::kTrackerPasses:
    case Kind::kRepairInterface:
    case Kind::kListened:
      return end_vrrp_condition(d, change.id, change.node);
    case Kind::kQuorum:
      return inject_quorum(d, true);
    case Kind::kProperty:
      return set_property(d, change.id, change.value);
    case Kind::kFencing: {
      pugi::xml_node device = d.section("resources").append_child("primitive");
      pengine::set(device, "id", "tried-fencing-device");
      pengine::set(device, "class", "stonith");
      return pengine::set(device, "type", "external/tried");
    }
  }
}

}  // namespace systole::pengine
