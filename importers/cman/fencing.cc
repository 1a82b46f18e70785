#include "importers/cman/fencing.h"

#include "importers/cman/fence_attributes.h"

namespace systole::importers {
namespace {

// One resource. Nodes share it if they differ only in their plugs.
struct FenceDevice {
  std::string name, agent, place;
  Pairs parameters;
  bool unfences = false;
  std::map<std::string, std::string> plugs;  // By node. Empty: the device needs none.
};

// One <device> of a method, with what its <fencedevice> says.
struct DeviceUse {
  FenceDevice device;
  std::string plug, action;

  bool is_same_outlet(const DeviceUse& other) const {
    return device.name == other.device.name && plug == other.plug;
  }
};

using Level = std::vector<std::size_t>;  // Indexes of devices.

class FencingReader {
 public:
  explicit FencingReader(ClusterFile& file) : file_(file), translation_(file.translation()) {
    for (const Element definition : file.listed(file.root(), "fencedevices", "fencedevice"))
      definitions_.emplace(file.required(definition, "name"), definition);
  }

  void translate() {
    std::vector<std::pair<std::string, std::vector<Level>>> topology;
    for (const Element node : file_.listed(file_.root(), "clusternodes", "clusternode"))
      topology.emplace_back(file_.text(node, "name"), read_levels(node));
    std::vector<std::string> ids;
    ids.reserve(devices_.size());
    for (const FenceDevice& device : devices_) ids.push_back(at(device.place, [&] { return add(device); }));
    const auto is_simple = [](const auto& node) {
      return node.second.size() == 1 && node.second[0].size() == 1;
    };
    if (!std::ranges::all_of(topology, is_simple)) {
      for (const auto& [node, levels] : topology) add_topology(node, levels, ids);
    }
    for (const auto& [name, definition] : definitions_) {
      if (used_.contains(name)) continue;
      translation_.note(file_.place(definition), "no node uses the fence device {}, so it is left out",
                        shown(name));
      file_.skip(definition);
    }
  }

 private:
  std::vector<DeviceUse> read_uses(const std::string& node, Element list) {
    std::vector<DeviceUse> uses;
    for (const Element element : file_.children(list, "device")) {
      const std::string name = file_.required(element, "name");
      const auto definition = definitions_.find(name);
      at(file_.place(element), [&] {
        if (definition == definitions_.end())
          refuse("there is no <fencedevice> named {}; add it", shown(name));
      });
      used_.insert(name);
      const std::string agent = base_name(file_.required(definition->second, "agent"));
      const FenceAttributes read = read_fence_attributes(file_, agent, node, definition->second, element);
      uses.push_back({{name, agent, file_.place(element), read.parameters}, read.plug, read.action});
    }
    return uses;
  }

  // The fencer switches all devices of a level off before it switches any on, so the "on" entries go.
  Level read_level(const std::string& node, Element method, const std::vector<DeviceUse>& unfencing) {
    file_.text(method, "name");
    const std::vector<DeviceUse> uses = read_uses(node, method);
    Level level;
    for (DeviceUse use : uses) {
      const auto switches = [&](const DeviceUse& other, std::string_view action) {
        return other.is_same_outlet(use) && (other.action == "on") == (action == "on");
      };
      if (use.action == "on") {
        if (std::ranges::none_of(uses, [&](const DeviceUse& other) { return switches(other, "off"); }))
          translation_.warn(use.device.place,
                            "a device that is only switched on fences nothing and is left out");
        continue;
      }
      const bool on_again =
          std::ranges::any_of(uses, [&](const DeviceUse& other) { return switches(other, "on"); });
      if (use.action == "off" && !on_again) use.device.parameters.set("pcmk_reboot_action", "off");
      use.device.unfences = std::ranges::any_of(
          unfencing, [&](const DeviceUse& other) { return other.device.name == use.device.name; });
      const std::size_t index = share(node, use);
      if (std::ranges::count(level, index) == 0) level.push_back(index);
    }
    return level;
  }

  std::vector<Level> read_levels(Element node) {
    const std::string name = file_.text(node, "name");
    const std::vector<DeviceUse> unfencing = read_uses(name, file_.child(node, "unfence"));
    std::vector<Level> levels;
    for (const Element method : file_.listed(node, "fence", "method")) {
      if (Level level = read_level(name, method, unfencing); !level.empty())
        levels.push_back(std::move(level));
    }
    for (const DeviceUse& use : unfencing) {
      if (std::ranges::count(devices_, use.device.name, &FenceDevice::name) == 0)
        translation_.warn(use.device.place, "no method uses {}, so it does not unfence",
                          shown(use.device.name));
    }
    if (!levels.empty()) return levels;
    translation_.warn(file_.place(node),
                      "{} has no fence method; when it is lost, its services wait for `stonith_admin "
                      "--confirm`, as they waited for fence_ack_manual",
                      name);
    return {{share(name, {{"operator", std::string(kManualAgent), file_.place(node)}})}};
  }

  std::size_t share(const std::string& node, const DeviceUse& use) {
    const auto fits = [&](const FenceDevice& known) {
      const auto own = known.plugs.find(node);
      return known.name == use.device.name && known.agent == use.device.agent &&
             known.parameters == use.device.parameters && known.unfences == use.device.unfences &&
             known.plugs.begin()->second.empty() == use.plug.empty() &&
             (own == known.plugs.end() || own->second == use.plug);
    };
    auto found = std::ranges::find_if(devices_, fits);
    if (found == devices_.end()) found = devices_.insert(found, use.device);
    found->plugs[node] = use.plug;
    return static_cast<std::size_t>(found - devices_.begin());
  }

  std::string add(const FenceDevice& device) {
    if (!is_host_name(device.agent)) refuse("{} is not the name of a fence agent", shown(device.agent));
    std::vector<std::string> nodes, mapped;
    for (const auto& [node, plug] : device.plugs) {
      nodes.push_back(node);
      if (!plug.empty()) mapped.push_back(fmt::format("{}:{}", node, plug));
    }
    const std::string node_list = fmt::format("{}", fmt::join(nodes, " "));
    if (device.agent == kManualAgent)
      return translation_.crm().add_primitive(device.name, {"stonith:meatware", {{"hostlist", node_list}}});
    Primitive primitive("stonith:" + device.agent, device.parameters);
    mapped.empty() ? primitive.params.set("pcmk_host_list", node_list)
                   : primitive.params.set("pcmk_host_map", fmt::format("{}", fmt::join(mapped, ";")));
    if (device.unfences) primitive.meta.set("provides", "unfencing");
    return translation_.crm().add_primitive(device.name, primitive);
  }

  void add_topology(const std::string& node, const std::vector<Level>& levels,
                    const std::vector<std::string>& ids) {
    std::vector<std::vector<std::string>> named;
    for (const Level& level : levels) {
      named.emplace_back();
      for (const std::size_t index : level) named.back().push_back(ids[index]);
    }
    translation_.crm().add_fencing_levels(node, named);
  }

  ClusterFile& file_;
  Translation& translation_;
  std::map<std::string, Element> definitions_;
  std::set<std::string> used_;
  std::vector<FenceDevice> devices_;
};

}  // namespace

void translate_fencing(ClusterFile& file) { FencingReader(file).translate(); }

}  // namespace systole::importers
