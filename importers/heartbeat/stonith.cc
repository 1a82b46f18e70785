#include "importers/heartbeat/stonith.h"
#include "base/text.h"

namespace systole::importers {
namespace {

// The parameters of each plugin, in the order that `stonith -t TYPE -n` prints.
constexpr std::pair<std::string_view, std::string_view> kPluginParameters[] = {
    {"apcmaster", "ipaddr login password"},
    {"apcmastersnmp", "ipaddr port community"},
    {"apcsmart", "ttydev hostlist"},
    {"baytech", "ipaddr login password"},
    {"bladehpi", "entity_root"},
    {"cyclades", "ipaddr login serialport"},
    {"drac3", "host login password"},
    {"external/drac5", "hostname ipaddr userid"},
    {"external/dracmc-telnet", "nodename cyclades_ip cyclades_port servername username password"},
    {"external/hetzner", "hostname remote_ip"},
    {"external/hmchttp", "hostlist hmc_ipaddr user password"},
    {"external/ibmrsa", "hostname ipaddr userid passwd type"},
    {"external/ibmrsa-telnet", "nodename ip_address username password"},
    {"external/ipmi", "hostname ipaddr userid passwd interface"},
    {"external/ippower9258", "deviceip username password hostlist"},
    {"external/kdumpcheck", "hostlist identity_file"},
    {"external/libvirt", "hostlist hypervisor_uri reboot_method"},
    {"external/nut", "hostname ups username password poweron poweroff reset statusvar upscmd upsc"},
    {"external/rackpdu", "hostlist pduip community"},
    {"external/riloe",
     "hostlist ilo_hostname ilo_user ilo_password ilo_can_reset ilo_protocol ilo_powerdown_method "
     "ilo_proxyhost ilo_proxyport"},
    {"external/sbd", "sbd_device crashdump timeout_bypass"},
    {"external/ssh", "hostlist"},
    {"external/vcenter",
     "VI_SERVER VI_PORTNUMBER VI_PROTOCOL VI_SERVICEPATH VI_CREDSTORE HOSTLIST RESETPOWERON"},
    {"external/vmware", "device_host"},
    {"external/xen0", "hostlist dom0"},
    {"external/xen0-ha", "hostlist dom0_cluster_ip timeout"},
    {"ibmhmc", "ipaddr"},
    {"ipmilan", "hostname ipaddr port auth priv login password reset_method"},
    {"meatware", "hostlist"},
    {"null", "hostlist"},
    {"nw_rpc100s", "ttydev hostlist"},
    {"rcd_serial", "hostlist ttydev dtr_rts msduration"},
    {"rps10", "serial_to_targets"},
    {"ssh", "hostlist"},
    {"suicide", ""},
    {"wti_mpc", "ipaddr port community mib-version"},
    {"wti_nps", "ipaddr password"},
};

// NAME=VALUE words are taken by name, others by position. The last parameter gets the rest of the line.
std::optional<Pairs> plugin_parameters(std::string_view type, std::span<const std::string> words) {
  const auto* plugin = std::ranges::find(kPluginParameters, type, [](const auto& row) { return row.first; });
  const bool known = plugin != std::end(kPluginParameters);
  const std::vector<std::string> names = known ? split(plugin->second) : std::vector<std::string>();
  const bool by_name = std::ranges::all_of(words, [&](const std::string& word) {
    const std::size_t equals = word.find('=');
    return equals != std::string::npos && equals > 0 &&
           (!known || is_one_of(word.substr(0, equals), plugin->second));
  });
  Pairs parameters;
  if (by_name) {
    for (const std::string& word : words)
      parameters.set(word.substr(0, word.find('=')), word.substr(word.find('=') + 1));
    return parameters;
  }
  if (!known) return std::nullopt;
  for (std::size_t i = 0; i < std::min(names.size(), words.size()); ++i) {
    parameters.set(names[i],
                   i + 1 < names.size() ? words[i] : fmt::format("{}", fmt::join(words.subspan(i), " ")));
  }
  return parameters;
}

std::vector<std::string> words_of_device_file(Translation& translation, const Directive& directive) {
  const std::string& path = directive.argument(2);
  const std::string beside = directory_of(directive.place.substr(0, directive.place.rfind(':')));
  for (const std::string& candidate : {path, beside + base_name(path), beside + "conf/" + base_name(path)}) {
    const auto text = translation.system().read_file(candidate);
    if (!text) continue;
    std::vector<std::string> words;
    for (const Directive& line : directives_of(candidate, *text))
      words.insert(words.end(), line.words.begin(), line.words.end());
    return words;
  }
  translation.warn(directive.place, "{} cannot be read here; add the device's parameters to its primitive",
                   shown(path));
  return {};
}

}  // namespace

void add_stonith(Translation& translation, const Directive& directive) {
  const bool has_host = lower_case(directive.words[0]) == "stonith_host";
  const std::string& type = directive.argument(has_host ? 2 : 1);
  if (!std::ranges::all_of(split(type, "/"), is_host_name))
    refuse("{} is not the name of a fencing plugin; `stonith -L` lists them", shown(type));
  const std::vector<std::string> words = has_host
                                             ? std::vector(directive.words.begin() + 3, directive.words.end())
                                             : words_of_device_file(translation, directive);
  const std::optional<Pairs> parameters = plugin_parameters(type, words);
  if (!parameters) {
    translation.warn(directive.place,
                     "the parameters of the plugin {0} are not known; add them to its primitive, with the "
                     "names that `stonith -t {0} -n` prints",
                     type);
  }
  const Primitive device("stonith:" + type, parameters.value_or(Pairs()));
  const std::string target = device.params.get("hostname");
  const std::string id =
      translation.crm().add_primitive("fence-" + (target.empty() ? base_name(type) : target), device);
  if (!has_host || directive.words[1] == "*") return;
  if (const Node* host = find_node(translation.nodes(), directive.words[1])) {
    translation.crm().add_rule(id, "reached-from-" + host->name, "-inf: #uname ne " + host->name);
  } else {
    translation.warn(directive.place, "{} is not a node, so any node may use this device",
                     shown(directive.words[1]));
  }
}

}  // namespace systole::importers
