#include "importers/cman/fence_attributes.h"

#include "base/text.h"

namespace systole::importers {
namespace {

// Each of these names the machine, as `plug` does today. Of several, the first holds.
constexpr std::string_view kPlugAttributes =
    "plug port domain blade module_name modulename vm_name vmname partition uuid";

bool is_uuid(std::string_view text) {
  std::string shape(text);
  std::ranges::replace_if(shape, [](unsigned char letter) { return std::isxdigit(letter) != 0; }, '0');
  return shape == "00000000-0000-0000-0000-000000000000";
}

std::string current_name(std::string_view agent, const std::string& name) {
  if (name == "udpport") return "ipport";
  if (name == "hostname") return "ipaddr";
  if (name == "device" && is_one_of(agent, "fence_scsi fence_mpath")) return "devices";
  if (name == "timeout" && is_one_of(agent, "fence_ipmilan fence_ilo3 fence_ilo4 fence_idrac fence_imm"))
    return "shell_timeout";
  return name;
}

class FenceAttributeReader {
 public:
  FenceAttributeReader(ClusterFile& file, const std::string& agent, const std::string& node)
      : file_(file), translation_(file.translation()), agent_(agent), node_(node) {
    if (const auto& ask = translation_.request().fence_parameters; ask && agent != kManualAgent)
      installed_ = ask(agent);
  }

  FenceAttributes read(Element definition, Element use) {
    std::vector<Given> all;
    for (const Element element : {definition, use}) {
      for (const pugi::xml_attribute attribute : element.attributes()) {
        Given given{attribute.name(), file_.text(element, attribute.name()), element};
        if (is_one_of(given.name, "name agent") || agent_ == kManualAgent || given.value.empty()) continue;
        std::erase_if(all, [&](const Given& earlier) { return earlier.name == given.name; });
        all.push_back(std::move(given));
      }
    }
    take_plug(all);
    for (const Given& given : all) {
      if (!is_one_of(given.name, kPlugAttributes)) take(given, given.element == use);
    }
    return std::move(result_);
  }

 private:
  struct Given {
    std::string name, value;
    Element element;
  };

  // An agent that is not installed here gets the benefit of the doubt.
  bool takes(const std::string& name) const { return !installed_ || installed_->contains(name); }

  void take_plug(std::vector<Given> names) {
    const std::vector<std::string> order = split(kPlugAttributes);
    std::erase_if(names, [](const Given& given) { return !is_one_of(given.name, kPlugAttributes); });
    if (names.empty()) return;
    // A UUID is unique, and stays right when the machine is renamed.
    const Given& best = *std::ranges::min_element(names, {}, [&](const Given& given) {
      const bool unique = given.name == "uuid" && is_uuid(given.value);
      return unique ? -1 : std::ranges::find(order, given.name) - order.begin();
    });
    for (const Given& other : names) {
      if (other.value == best.value) continue;
      translation_.warn(file_.place(other.element),
                        "{} is left out: {} takes one name for a machine, and gets the value of {}",
                        other.name, agent_, best.name);
    }
    names_machine_ = true;
    if (fits_host_map(best.value)) {
      result_.plug = best.value;
    } else {
      result_.parameters.set("port", best.value);
    }
  }

  static bool fits_host_map(const std::string& value) {
    return value.find_first_of(" \t;:=\\") == std::string::npos;
  }

  void take(const Given& given, bool of_node) {
    const auto& [name, value, element] = given;
    if (is_one_of(name, "action option")) {
      result_.action = value == "enable" ? "on" : value == "disable" ? "off" : lower_case(value);
    } else if (name == "delay") {
      if (value != "0") result_.parameters.set("pcmk_delay_base", value + "s");
    } else if (name == "nodename" || (name == "node" && agent_ == "fence_scsi")) {
      take_node_name(given);
    } else if (const std::string parameter = parameter_for(name); !parameter.empty()) {
      result_.parameters.set(parameter, value);
    } else {  // The value is not shown: it may be a password.
      translation_.warn(
          file_.place(element), "{} is left out: the installed {} has no such parameter{}", name, agent_,
          of_node && !names_machine_
              ? fmt::format(". If it named the machine of {}, put that name in pcmk_host_map", node_)
              : "");
    }
  }

  // The fencer gives every agent the node's name. fence_scsi makes a key of it, so it must be the cluster's.
  void take_node_name(const Given& given) {
    if (given.name == "nodename" && given.value == node_) return;
    if (agent_ != "fence_scsi" && !names_machine_ && fits_host_map(given.value)) {
      result_.plug = given.value;
      if (takes("nodename")) result_.parameters.set("pcmk_host_argument", "nodename");
      return;
    }
    translation_.warn(file_.place(given.element),
                      "{} is left out: {} gets the name of the node from the cluster", given.name, agent_);
  }

  // Empty if the agent has none.
  std::string parameter_for(const std::string& attribute) const {
    std::string name = attribute;
    if (installed_ && !takes(name)) std::ranges::replace(name, '-', '_');
    if (installed_ && takes(name)) return name;
    name = current_name(agent_, name);
    return takes(name) ? name : "";
  }

  ClusterFile& file_;
  Translation& translation_;
  const std::string &agent_, &node_;
  std::optional<std::set<std::string>> installed_;  // The parameters of the agent on this host.
  bool names_machine_ = false;
  FenceAttributes result_;
};

}  // namespace

FenceAttributes read_fence_attributes(ClusterFile& file, const std::string& agent, const std::string& node,
                                      Element definition, Element use) {
  return FenceAttributeReader(file, agent, node).read(definition, use);
}

}  // namespace systole::importers
