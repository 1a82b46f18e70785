// The tree of resources: groups, the instances of clones, and the nodes that resources provide.
#include <fmt/format.h>

#include "base/mutation.h"
#include "cib/document/values.h"
#include "pengine/config/operations.h"
#include "pengine/config/reader.h"

namespace systole::pengine::engine {
namespace {

constexpr int kMostInstances = 10'000, kMostUniqueInstances = 1'000;

bool is_tag(pugi::xml_node xml, std::string_view tag) { return tag == xml.name(); }

int count_option(const AttributeMap& meta, std::string_view name, std::string_view old_name, int fallback) {
  const auto value = parse_int(meta.get(name, meta.get(old_name)));
  return value && *value >= 0 ? static_cast<int>(std::min<std::int64_t>(*value, INT32_MAX)) : fallback;
}

class TreeReader {
 public:
  explicit TreeReader(Reading& reading) : reading_(reading), config_(reading.config) {}

  void read(pugi::xml_node section) {
    for (const pugi::xml_node xml : section.children("template")) {
      reading_.templates.emplace(xml.attribute("id").value(), xml);
      reading_.aliases.try_emplace(xml.attribute("id").value());
    }
    std::vector<pugi::xml_node> elements;
    for (const pugi::xml_node xml : section.children())
      if (!reading_.leaves_out(xml.attribute("id").value())) elements.push_back(xml);
    config_.definitions.reserve(elements.size());
    config_.resources.reserve(elements.size());
    for (const pugi::xml_node xml : elements) announce_nodes(xml);
    for (const pugi::xml_node xml : elements) add(xml);
    link_containers();
    add_connections();
  }

 private:
  // A clone has by default an instance for each node, also for those that later resources provide.
  void announce_nodes(pugi::xml_node xml) {
    if (is_tag(xml, "group"))
      for (const pugi::xml_node member : xml.children("primitive")) announce_nodes(member);
    if (!is_tag(xml, "primitive")) return;
    std::string name;
    if (is_connection({xml.attribute("class").value(), xml.attribute("provider").value(),
                       xml.attribute("type").value()}))
      name = xml.attribute("id").value();
    for (const pugi::xml_node set : xml.children("meta_attributes"))
      if (const pugi::xml_node pair = set.find_child_by_attribute("name", "remote-node"))
        name = pair.attribute("value").value();
    if (!name.empty()) add_node(config_, name, name, Node::Kind::kRemote);
  }

  bool usable(pugi::xml_node xml) {
    const std::string_view id = xml.attribute("id").value(), model = xml.attribute("template").value();
    std::string why;
    if (id.empty())
      why = "it has no id";
    else if (!model.empty() && !reading_.templates.contains(model))
      why = fmt::format("its template '{}' does not exist", model);
    else if (is_tag(xml, "primitive") && *xml.attribute("type").value() == '\0' &&
             (model.empty() || *reading_.templates.find(model)->second.attribute("type").value() == '\0'))
      why = "it names no agent";
    else if (!ids_.insert(id).second)
      why = "an earlier resource has the same id";
    if (!why.empty()) reading_.error(fmt::format("The {} '{}' is ignored: {}", xml.name(), id, why));
    return why.empty();
  }

  // The definition of a primitive; or that of a group, then those of its members.
  std::vector<DefinitionId> define(pugi::xml_node xml, DefinitionId parent) {
    if (!usable(xml)) return {};
    const DefinitionId id = config_.definitions.add(read_definition(reading_, xml, parent));
    std::vector<DefinitionId> model{id};
    if (!is_tag(xml, "group")) return model;
    Definition& group = config_.definitions[id];
    group.arrangement.ordered = !cib::is_false(group.meta.get("ordered"));
    group.arrangement.colocated = !cib::is_false(group.meta.get("collocated"));
    for (const pugi::xml_node member : xml.children()) {
      if (is_tag(member, "primitive")) {
        if (usable(member)) model.push_back(config_.definitions.add(read_definition(reading_, member, id)));
      } else if (is_tag(member, "group") || is_tag(member, "clone") || is_tag(member, "bundle")) {
        reading_.error(fmt::format("The {} '{}' is ignored: a group can hold only primitives", member.name(),
                                   member.attribute("id").value()));
      }
    }
    return model;
  }

  void add(pugi::xml_node xml) {
    if (is_tag(xml, "bundle") && usable(xml)) add_bundle(reading_, xml);
    if ((is_tag(xml, "clone") || is_tag(xml, "master")) && usable(xml)) add_clone(xml);
    if (!is_tag(xml, "primitive") && !is_tag(xml, "group")) return;
    const std::vector<DefinitionId> model = define(xml, {});
    if (model.empty()) return;
    const auto kind = is_tag(xml, "group") ? Resource::Kind::kGroup : Resource::Kind::kPrimitive;
    const ResourceId top = add_resource(config_, model.front(), kind, {});
    for (std::size_t i = 1; i < model.size(); ++i)
      add_resource(config_, model[i], Resource::Kind::kPrimitive, top);
  }

  void arrange_clone(Definition& clone) {
    const AttributeMap& meta = clone.meta;
    Arrangement& a = clone.arrangement;
    a.ordered = cib::is_true(meta.get("ordered"));
    a.interleave = cib::is_true(meta.get("interleave"));
    a.notify = cib::is_true(meta.get("notify"));
    a.max = count_option(meta, "clone-max", "", std::max(1, static_cast<int>(config_.nodes.size())));
    a.min = count_option(meta, "clone-min", "", 0);
    a.node_max = count_option(meta, "clone-node-max", "", 1);
    a.unique = cib::parse_boolean(meta.get("globally-unique")).value_or(a.node_max > 1);
    if (!a.unique && a.node_max > 1) {
      reading_.error(
          fmt::format("Clone {} runs one instance a node: clone-node-max={} needs globally-unique=true",
                      clone.id, a.node_max));
      a.node_max = 1;
    }
    if (a.promotable) {
      a.promoted_max = count_option(meta, "promoted-max", "master-max", 1);
      if (mutation("promoted-max-ignored")) a.promoted_max = a.max;
      a.promoted_node_max = count_option(meta, "promoted-node-max", "master-node-max", 1);
    }
    if (const int most = a.unique ? kMostUniqueInstances : kMostInstances; a.max > most) {
      reading_.error(
          fmt::format("Only {} instances of clone {} are used; lower its clone-max", most, clone.id));
      a.max = most;
    }
  }

  // Only agents that take parameters can be told which instance they are.
  void check_uniqueness(Definition& clone, const std::vector<DefinitionId>& model) {
    for (const DefinitionId id : model) {
      const Definition& member = config_.definitions[id];
      if (member.agent.type.empty() || member.agent.agent_class == "ocf" || member.fence_device) continue;
      reading_.warning(
          fmt::format("Clone {} is taken as anonymous: the {} resource {} cannot tell instances apart",
                      clone.id, member.agent.agent_class, member.id));
      clone.arrangement.unique = false;
      clone.arrangement.node_max = 1;
    }
  }

  void add_clone(pugi::xml_node xml) {
    const DefinitionId id = config_.definitions.add(read_definition(reading_, xml, {}));
    arrange_clone(config_.definitions[id]);
    const pugi::xml_node child =
        xml.find_child([](pugi::xml_node n) { return is_tag(n, "primitive") || is_tag(n, "group"); });
    const std::vector<DefinitionId> model = child ? define(child, id) : std::vector<DefinitionId>();
    Definition& definition = config_.definitions[id];
    if (definition.arrangement.unique) check_uniqueness(definition, model);
    if (model.empty())
      return reading_.error(fmt::format("Clone {} has nothing to clone and is ignored", definition.id));
    if (!has_room(reading_, definition.id,
                  model.size() * static_cast<std::size_t>(definition.arrangement.max)))
      return;
    const ResourceId clone = add_resource(config_, id, Resource::Kind::kClone, {});
    for (int i = 0; i < definition.arrangement.max; ++i) add_instance(config_, clone, model);
    if (definition.arrangement.max > 0) return;
    // What is found running needs an instance to be stopped as.
    const ResourceId spare = add_instance(config_, clone, model);
    for (std::size_t i = spare.index(); i < config_.resources.size(); ++i)
      config_.resources[ResourceId(i)].removed = true;
  }

  void link_containers() {
    for (const ResourceId id : config_.resources.ids()) {
      Resource& resource = config_.resources[id];
      const std::string_view name = config_.definition(id).meta.get("container");
      if (name.empty() || name == resource.id || !resource.is_primitive() || resource.container) continue;
      const auto found = config_.resource_ids.find(name);
      if (found == config_.resource_ids.end() || !config_[found->second].is_primitive())
        reading_.warning(
            fmt::format("Resource {}: its container '{}' is no primitive and is ignored", resource.id, name));
      else if (encloses(id, found->second))
        reading_.error(fmt::format("Resource {}: its container '{}' is ignored because it closes a loop",
                                   resource.id, name));
      else
        resource.container = found->second;
    }
  }

  bool encloses(ResourceId outer, ResourceId inner) const {
    while (inner && inner != outer) inner = config_[inner].container;
    return static_cast<bool>(inner);
  }

  void add_connections() {
    for (const ResourceId id : config_.resources.ids()) {
      const Resource& resource = config_[id];
      if (!resource.is_primitive() || resource.clone || resource.replica >= 0) continue;
      if (!is_connection(config_.definition(id).agent))
        add_guest(id);
      else if (!connect_node(config_, id, resource.container))
        reading_.error(
            fmt::format("Resource {} provides no remote node: a cluster node has that name", resource.id));
    }
  }

  void add_guest(ResourceId container) {
    const AttributeMap meta = config_.definition(container).meta;
    const std::string name(meta.get("remote-node"));
    if (name.empty()) return;
    const NodeId known = config_.find_node(name);
    if (config_.resource_ids.contains(name) || (known && config_[known].kind == Node::Kind::kCluster))
      return reading_.warning(fmt::format(
          "Resource {}: remote-node={} is ignored because that name is in use", config_[container].id, name));
    AttributeMap parameters;
    if (meta.contains("remote-addr")) parameters.emplace("addr", meta.get("remote-addr"));
    if (meta.contains("remote-port")) parameters.emplace("port", meta.get("remote-port"));
    Definition definition = connection_definition(name, parameters);
    Operation start{.id = name + "-start", .name = "start", .task = Task::kStart};
    start.attributes.emplace("timeout", meta.get("remote-connect-timeout", "60s"));
    definition.operations.push_back(std::move(start));
    definition.meta.emplace("container", config_[container].id);
    if (meta.contains("remote-allow-migrate"))
      definition.meta.emplace("allow-migrate", meta.get("remote-allow-migrate"));
    if (meta.contains("is-managed")) definition.meta.emplace("is-managed", meta.get("is-managed"));
    settle_options(reading_, definition);
    const DefinitionId id = config_.definitions.add(std::move(definition));
    connect_node(config_, add_resource(config_, id, Resource::Kind::kPrimitive, {}), container);
  }

  Reading& reading_;
  Configuration& config_;
  std::unordered_set<std::string_view> ids_;
};

bool provides_unfencing(const Definition& device) {
  const auto says_so = [](const NvSet& set) {
    return std::ranges::any_of(
        set.pairs, [](const auto& pair) { return pair.first == "provides" && pair.second == "unfencing"; });
  };
  return device.meta.get("provides") == "unfencing" || std::ranges::any_of(device.parameters, says_so);
}

Requires requirement(Reading& reading, const Definition& definition) {
  const FencingPolicy& fencing = reading.config.policy.fencing;
  const std::string_view text = definition.meta.get("requires");
  if (text == "nothing") return Requires::kNothing;
  if (!fencing.enabled && text.ends_with("fencing"))
    reading.warning(fmt::format("Resource {}: requires={} acts as quorum while fencing is disabled",
                                definition.id, text));
  if (text == "quorum" || !fencing.enabled) return Requires::kQuorum;
  if (text == "fencing") return Requires::kFencing;
  if (text == "unfencing" && !definition.fence_device) return Requires::kUnfencing;
  if (!text.empty() && text != "unfencing" && text != "default")
    reading.error(fmt::format("Resource {}: requires={} is not valid and is ignored", definition.id, text));
  if (definition.fence_device || is_connection(definition.agent)) return Requires::kQuorum;
  return fencing.unfencing ? Requires::kUnfencing : Requires::kFencing;
}

void settle_fencing(Reading& reading) {
  FencingPolicy& fencing = reading.config.policy.fencing;
  for (Definition& definition : reading.config.definitions) {
    definition.unfences = definition.fence_device && provides_unfencing(definition);
    fencing.has_device |= definition.fence_device;
    fencing.unfencing |=
        fencing.enabled && (definition.unfences || definition.meta.get("requires") == "unfencing");
  }
  for (Definition& definition : reading.config.definitions)
    definition.settings.needs = requirement(reading, definition);
}

}  // namespace

bool has_room(Reading& reading, std::string_view id, std::size_t instances) {
  constexpr std::size_t kMostResources = 200'000;
  if (reading.config.resources.size() + instances <= kMostResources) return true;
  reading.error(fmt::format("Resource {} is ignored: the cluster would have more than {} instances", id,
                            kMostResources));
  return false;
}

void read_resources(Reading& reading) {
  Configuration& config = reading.config;
  TreeReader(reading).read(reading.configuration.child("resources"));
  settle_fencing(reading);
  std::ranges::stable_sort(config.roots, std::greater(),
                           [&](ResourceId id) { return config.settings(id).priority; });
}

}  // namespace systole::pengine::engine
