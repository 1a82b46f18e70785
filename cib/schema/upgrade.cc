#include "cib/schema/upgrade.h"

#include <algorithm>
#include <array>
#include <unordered_set>

#include "cib/schema/schema.h"

namespace systole::cib {
namespace {

using Xml = pugi::xml_node;
using Name = std::string_view;

// Cluster properties that were once written with underscores.
constexpr std::array<Name, 15> kUnderscored = {"cluster_recheck_interval", "dc_deadtime",
                                               "default_action_timeout",   "default_resource_stickiness",
                                               "election_timeout",         "is_managed_default",
                                               "no_quorum_policy",         "remove_after_stop",
                                               "shutdown_escalation",      "startup_fencing",
                                               "stonith_action",           "stonith_enabled",
                                               "stop_orphan_actions",      "stop_orphan_resources",
                                               "symmetric_cluster"};

struct Default {
  Name property;
  const char* section;
  const char* name;
};
constexpr std::array<Default, 4> kDefaults = {{
    {"default-action-timeout", "op_defaults", "timeout"},
    {"default-resource-stickiness", "rsc_defaults", "resource-stickiness"},
    {"is-managed-default", "rsc_defaults", "is-managed"},
    {"default-resource-failure-stickiness", "rsc_defaults", "migration-threshold"},
}};

constexpr std::array<Name, 7> kOperationOptions = {"enabled", "interval-origin", "on-fail", "record-pending",
                                                   "role",    "start-delay",     "timeout"};

bool is_among(Name name, const auto& names) { return std::ranges::find(names, name) != std::end(names); }

std::string with_dashes(Name name) {
  std::string result(name);
  std::ranges::replace(result, '_', '-');
  return result;
}

Name pair_name(Xml pair) { return pair.attribute("name").value(); }
Name pair_value(Xml pair) { return pair.attribute("value").value(); }

bool asks_for_isolation(Xml pair) {
  return pair_name(pair).starts_with("isolation-") ||
         (pair_name(pair) == "isolation" && pair.attribute("value").as_bool());
}

// A copy, so that the caller may move and remove them.
std::vector<Xml> pairs_in(Xml owner, const char* kind) {
  std::vector<Xml> found;
  for (const Xml set : owner.children(kind))
    for (const Xml pair : set.children("nvpair")) found.push_back(pair);
  return found;
}

std::vector<Xml> elements_below(Xml top) {
  std::vector<Xml> found{top};
  for (std::size_t at = 0; at < found.size(); ++at)
    for (const Xml child : found[at].children())
      if (child.type() == pugi::node_element) found.push_back(child);
  return found;
}

class Upgrade {
 public:
  explicit Upgrade(Xml configuration) : configuration_(configuration) {
    for (const Xml element : elements_below(configuration)) ids_.insert(element.attribute("id").value());
  }

  std::vector<std::string> run() && {
    for (const Xml pair : pairs_in(configuration_.child("crm_config"), "cluster_property_set"))
      property(pair);
    for (const Xml node : configuration_.child("nodes").children("node"))
      if (node.attribute("type").value() == Name("normal")) node.attribute("type") = "member";
    std::vector<Xml> resources = elements_below(configuration_.child("resources"));
    std::erase_if(resources, [](Xml element) {
      return !is_among(element.name(),
                       std::array<Name, 5>{"primitive", "template", "group", "clone", "master"});
    });
    for (const Xml element : resources) resource(element);
    for (const Xml pair : pairs_in(configuration_.child("rsc_defaults"), "meta_attributes"))
      meta_attribute(pair);
    for (const Xml element : configuration_.child("constraints").children("rsc_colocation"))
      colocation(element);
    acls(configuration_.child("acls"));
    return std::move(notes_);
  }

 private:
  std::string new_id(const std::string& wanted) {
    std::string id = wanted;
    for (int suffix = 1; !ids_.insert(id).second; ++suffix) id = fmt::format("{}-{}", wanted, suffix);
    return id;
  }

  Xml add(Xml parent, const char* kind, const std::string& id) {
    Xml element = parent.append_child(kind);
    element.append_attribute("id") = new_id(id).c_str();
    return element;
  }

  void drop(Xml pair, Name advice) {
    notes_.push_back(fmt::format("Dropped {}={} of {}: {}", pair_name(pair), pair_value(pair),
                                 pair.parent().attribute("id").value(), advice));
    pair.parent().remove_child(pair);
  }

  // The last meta attribute set of `owner`, so that what is already configured there takes precedence. A pair
  // that was set under a rule gets a set of its own with a copy of that rule.
  Xml meta_set_for(Xml owner, Xml old_set, const std::string& id) {
    const Xml rule = old_set.child("rule");
    if (!rule) {
      const Xml last = owner.last_child();
      const bool plain = last.name() == Name("meta_attributes") && last.attribute("id") &&
                         !last.child("rule") && !last.attribute("score") && !old_set.attribute("score");
      if (plain) return last;
    }
    Xml set = add(owner, "meta_attributes", id);
    if (const pugi::xml_attribute score = old_set.attribute("score")) set.append_copy(score);
    if (!rule) return set;
    for (const Xml element : elements_below(set.append_copy(rule)))
      if (pugi::xml_attribute own = element.attribute("id")) own = new_id(own.value()).c_str();
    return set;
  }

  void move_to_meta(Xml pair, Xml owner, const std::string& set_id) {
    const auto overrides = [&](Xml other) {
      return pair_name(other) == pair_name(pair) && !other.parent().child("rule");
    };
    const std::vector<Xml> configured = pairs_in(owner, "meta_attributes");
    if (!pair.parent().child("rule") && std::ranges::any_of(configured, overrides))
      return drop(pair, "it is set as a meta attribute too, which takes precedence");
    meta_set_for(owner, pair.parent(), set_id).append_move(pair);
  }

  // Only -INFINITY has an equivalent: the first failure moves the resource.
  bool convert_failure_stickiness(Xml pair) {
    if (pair_value(pair) != "-INFINITY") {
      drop(pair, "set migration-threshold instead");
      return false;
    }
    pair.attribute("name") = "migration-threshold";
    pair.attribute("value") = "1";
    return true;
  }

  void property(Xml pair) {
    const std::string name = with_dashes(pair_name(pair));
    if (is_among(pair_name(pair), kUnderscored)) pair.attribute("name") = name.c_str();
    if (name == "transition-idle-timeout") pair.attribute("name") = "cluster-delay";
    if (name == "default-migration-threshold")
      return drop(pair, "set migration-threshold in rsc_defaults instead");
    if (name == "notification-agent" || name == "notification-recipient")
      return drop(pair, "configure an alert instead");
    const auto moved = std::ranges::find(kDefaults, name, &Default::property);
    if (moved == kDefaults.end()) return;
    if (moved->name == Name("migration-threshold") && !convert_failure_stickiness(pair)) return;
    pair.attribute("name") = moved->name;
    Xml section = configuration_.child(moved->section);
    if (!section) section = configuration_.append_child(moved->section);
    move_to_meta(pair, section, section.name() == Name("op_defaults") ? "op-options" : "rsc-options");
  }

  void resource(Xml element) {
    for (const Xml pair : pairs_in(element, "instance_attributes")) parameter(pair);
    const std::vector<Xml> meta = pairs_in(element, "meta_attributes");
    const bool isolated = std::ranges::any_of(meta, asks_for_isolation);
    for (const Xml pair : meta) meta_attribute(pair);
    if (isolated) disable(element);
    for (const Xml op : element.child("operations").children("op")) operation(op, element);
  }

  void parameter(Xml pair) {
    const Name name = pair_name(pair);
    if (name == "pcmk_arg_map") return drop(pair, "set pcmk_host_argument instead");
    if (name.starts_with("pcmk_") && name.ends_with("_cmd"))
      pair.attribute("name") = fmt::format("{}_action", name.substr(0, name.size() - 4)).c_str();
  }

  void meta_attribute(Xml pair) {
    const std::string name = with_dashes(pair_name(pair));
    if (name == "resource-failure-stickiness") convert_failure_stickiness(pair);
    if (name == "isolation" || name.starts_with("isolation-")) drop(pair, "use a bundle instead");
  }

  // It was meant to run in a container, and must not start outside one.
  void disable(Xml element) {
    const std::string id = element.attribute("id").value();
    for (const Xml pair : pairs_in(element, "meta_attributes"))
      if (pair_name(pair) == "target-role") pair.parent().remove_child(pair);
    Xml pair = add(meta_set_for(element, {}, id + "-meta_attributes"), "nvpair", id + "-target-role");
    pair.append_attribute("name") = "target-role";
    pair.append_attribute("value") = "Stopped";
    notes_.push_back(fmt::format("Set target-role=Stopped for {}, which used an isolation wrapper", id));
  }

  void operation(Xml op, Xml owner) {
    const std::string id = op.attribute("id").value();
    for (const Xml pair : pairs_in(op, "instance_attributes"))
      if (is_among(pair_name(pair), kOperationOptions)) move_to_meta(pair, op, id + "-meta_attributes");
    if (const pugi::xml_attribute needs = op.attribute("requires")) {
      Xml pair = add(meta_set_for(op, {}, id + "-meta_attributes"), "nvpair", id + "-requires");
      pair.append_attribute("name") = "requires";
      pair.append_attribute("value") = needs.value();
      op.remove_attribute(needs);
    }
    for (const char* kind : {"meta_attributes", "instance_attributes"}) {
      for (const Xml pair : pairs_in(op, kind))
        if (pair_name(pair) == "requires") requirement(pair, op, owner);
      while (const Xml empty = op.find_child([&](Xml set) {
        return set.name() == Name(kind) && set.attribute("id") && !set.first_child();
      }))
        op.remove_child(empty);
    }
  }

  // What a start or promotion required is now a property of the resource.
  void requirement(Xml pair, Xml op, Xml owner) {
    const Name action = op.attribute("name").value();
    if (action != "start" && action != "promote") return drop(pair, "it counts only for start and promote");
    move_to_meta(pair, owner, fmt::format("{}-meta_attributes", owner.attribute("id").value()));
  }

  void colocation(Xml element) {
    for (const char* name : {"score-attribute", "score-attribute-mangle"})
      if (element.remove_attribute(name))
        notes_.push_back(
            fmt::format("Dropped {} of {}: it had no effect", name, element.attribute("id").value()));
  }

  static bool is_old_permission(Xml element) {
    return is_among(element.name(), std::array<Name, 3>{"read", "write", "deny"});
  }

  static void permission(Xml element) {
    element.insert_attribute_after("kind", element.attribute("id")) = element.name();
    element.set_name("acl_permission");
    const Name type = element.attribute("tag").value(), id = element.attribute("ref").value();
    const Name attribute = element.attribute("attribute").value();
    if (id.empty() || (type.empty() && attribute.empty())) {
      element.attribute("tag").set_name("object-type");
      element.attribute("ref").set_name("reference");
      return;
    }
    // Today's attributes cannot be combined, so the same selection becomes an XPath.
    const std::string path = fmt::format("//{}[@id='{}']{}", type.empty() ? "*" : type, id,
                                         attribute.empty() ? "" : fmt::format("[@{}]", attribute));
    for (const char* name : {"tag", "ref", "attribute"}) element.remove_attribute(name);
    element.append_attribute("xpath") = path.c_str();
  }

  void acls(Xml section) {
    while (Xml user = section.child("acl_user")) {
      user.set_name("acl_target");
      while (Xml reference = user.child("role_ref")) reference.set_name("role");
      if (!user.find_child(is_old_permission)) continue;
      Xml role = add(section, "acl_role", fmt::format("auto-{}", user.attribute("id").value()));
      while (const Xml own = user.find_child(is_old_permission)) role.append_move(own);
      user.append_child("role").append_copy(role.attribute("id"));
    }
    for (const Xml role : section.children("acl_role"))
      for (const Xml element : role.children())
        if (is_old_permission(element)) permission(element);
  }

  Xml configuration_;
  std::unordered_set<std::string> ids_;
  std::vector<std::string> notes_;
};

}  // namespace

std::optional<Upgraded> upgraded(const Document& document) {
  const int rank = schema_rank(document.root().attribute("validate-with").value());
  if (rank < 0 || rank >= schema_rank("pacemaker-3.0")) return std::nullopt;
  Upgraded result{document.clone(), {}};
  result.notes = Upgrade(result.document.section("configuration")).run();
  result.document.root().attribute("validate-with") = kNewestSchema;
  return result;
}

}  // namespace systole::cib
