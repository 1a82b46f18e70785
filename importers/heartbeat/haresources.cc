#include "importers/heartbeat/haresources.h"

#include "balancer/config/load.h"
#include "base/text.h"
#include "importers/filesystem_device.h"
#include "importers/offline_system.h"

namespace systole::importers {
namespace {

using Arguments = std::vector<std::string>;

// Heartbeat's scripts that have an OCF agent of the same name, with the parameter for each argument. A name
// that ends in "..." takes all remaining arguments.
constexpr std::pair<std::string_view, std::string_view> kWrappedAgents[] = {
    {"AudibleAlarm", "nodelist..."},
    {"Delay", "startdelay stopdelay mondelay"},
    {"Filesystem", "device directory fstype options"},
    {"ICP", "driveid device"},
    {"IPsrcaddr", "ipaddress"},
    {"LVM", "volgrpname"},
    {"LinuxSCSI", "scsi"},
    {"MailTo", "email subject..."},
    {"Raid1", "raidconf raiddev"},
    {"ServeRAID", "serveraid mergegroup"},
    {"WAS", "config port"},
    {"WinPopup", "hostfile"},
    {"Xinetd", "service"},
    {"apache", "configfile"},
    {"db2", "instance"},
    {"ids", "informixdir informixserver onconfig dbname sqltestquery"},
    {"portblock", "protocol portno action"},
};

// The other scripts that Heartbeat and DRBD install in resource.d. None is an init script.
constexpr std::string_view kPackagedScripts = "drbddisk drbdupper OCF SendArp";

struct Script {
  std::string name;
  Arguments arguments;
};

// Whether one of Heartbeat's own scripts has this name, and becomes an agent.
bool is_translated(std::string_view name) {
  return is_one_of(name, "IPaddr IPaddr2 IPv6addr ldirectord LVSSyncDaemonSwap") ||
         std::ranges::count(kWrappedAgents, name, [](const auto& row) { return row.first; }) > 0;
}

Script script_of(const std::string& word) {
  const auto address = balancer::parse_address(word.substr(0, word.find('/')));
  if (address) return {"IPaddr", {word}};
  const std::size_t first = word.find("::");
  Script script{word.substr(0, first)};
  if (directory_of(script.name) == "/etc/ha.d/resource.d/" && is_translated(base_name(script.name)))
    script.name = base_name(script.name);
  if (first == std::string::npos) return script;
  if (is_one_of(script.name, "IPaddr IPaddr2 IPv6addr")) return {script.name, {word.substr(first + 2)}};
  for (std::size_t start = first; start != std::string::npos;) {
    const std::size_t end = word.find("::", start + 2);
    script.arguments.push_back(word.substr(start + 2, end == std::string::npos ? end : end - start - 2));
    start = end;
  }
  std::erase(script.arguments, "");
  return script;
}

// ADDRESS[/BITS][/INTERFACE[:LABEL]][/BROADCAST]
Pairs address_parameters(const Arguments& arguments) {
  const Arguments fields = split(arguments.empty() ? "" : arguments[0], "/");
  if (fields.empty()) refuse("an address resource has no address; add it");
  const auto address = balancer::parse_address(fields[0]);
  if (!address) refuse("{} is not an IP address; correct it", shown(fields[0]));
  Pairs parameters{{"ip", fields[0]}};
  for (std::size_t i = 1; i < fields.size(); ++i) {
    const std::string& field = fields[i];
    const auto dotted = balancer::parse_address(field);
    if (i == 1 && all_digits(field)) {
      const auto bits = balancer::read_integer(field, 0, host_prefix(address->family));
      parameters.set("cidr_netmask", std::to_string(bits));
    } else if (i == 1 && dotted && prefix_of(*dotted)) {
      parameters.set("cidr_netmask", std::to_string(*prefix_of(*dotted)));
    } else if (dotted) {
      parameters.set("broadcast", field);
    } else if (parameters.get("nic").empty()) {
      const std::size_t colon = field.find(':');
      parameters.set("nic", field.substr(0, colon));
      if (colon != std::string::npos) parameters.set("iflabel", field.substr(colon + 1));
    } else {
      refuse("{} is not a broadcast address; write ADDRESS/BITS/INTERFACE/BROADCAST", shown(field));
    }
  }
  return parameters;
}

class ResourceLine {
 public:
  ResourceLine(Translation& translation, const Directive& line, const HaPolicy& policy,
               std::set<std::string>& seen)
      : translation_(translation), crm_(translation.crm()), line_(line), policy_(policy), seen_(seen) {}

  void translate() {
    if (line_.words.size() == 1)
      return translation_.warn(line_.place, "the line of {} has no resources", shown(line_.words[0]));
    std::vector<std::string> members;
    for (const std::string& word : std::span(line_.words).subspan(1)) {
      if (std::string id = add_member(word); !id.empty()) members.push_back(std::move(id));
    }
    if (members.empty()) return;
    const std::string group = crm_.reserve_id("group-" + members[0], "group");
    crm_.add_group(group, members,
                   {{"resource-stickiness", std::to_string(policy_.fails_back ? 0 : kHeartbeatStickiness)}});
    for (const auto& [name, rule] : policy_.connectivity_rules) crm_.add_rule(group, name, rule);
    if (const Node* node = find_node(translation_.nodes(), line_.words[0]))
      return crm_.prefer(group, node->name, kHeartbeatPreference);
    translation_.warn(line_.place, "{} is not a node of ha.cf, so {} prefers no node", shown(line_.words[0]),
                      group);
  }

 private:
  // Returns no id for what runs outside the group.
  std::string add_member(const std::string& word) {
    const Script script = script_of(word);
    if (!is_one_of(script.name, "Delay MailTo portblock SendArp AudibleAlarm WinPopup") &&
        !seen_.insert(word).second) {
      translation_.warn(line_.place,
                        "{} is listed twice; the cluster will find it active twice and restart it, so keep "
                        "one of the two",
                        shown(word));
    }
    if (is_one_of(script.name, "IPaddr IPaddr2 IPv6addr")) return add_address(script);
    if (script.name == "ldirectord") return add_director(script.arguments);
    if (script.name == "LVSSyncDaemonSwap") return add_connection_sync(script.arguments);
    if (script.name == "SendArp" && script.arguments.size() == 1) {
      const Pairs parameters = address_parameters(script.arguments);
      return crm_.add_primitive("SendArp", {"ocf:heartbeat:SendArp",
                                            {{"ip", parameters.get("ip")}, {"nic", parameters.get("nic")}}});
    }
    const auto* wrapped =
        std::ranges::find(kWrappedAgents, script.name, [](const auto& row) { return row.first; });
    return wrapped == std::end(kWrappedAgents) ? add_script(script)
                                               : add_agent(script, split(wrapped->second));
  }

  // Of Heartbeat's scripts only IPaddr2 sets lvs_support. The agent refuses it for an IPv6 address.
  std::string add_address(const Script& script) {
    Pairs parameters = address_parameters(script.arguments);
    const std::string ip = parameters.get("ip");
    if (script.name == "IPaddr2" && ip.find(':') == std::string::npos) {
      parameters.set("lvs_support", "true");
    } else if (script.name == "IPaddr2") {
      translation_.warn(line_.place, "{} gets no lvs_support, which the agent has only for IPv4", ip);
    }
    return crm_.add_primitive("ip-" + ip, {"ocf:heartbeat:IPaddr2", parameters});
  }

  std::string add_agent(const Script& script, const Arguments& names) {
    Pairs parameters;
    std::span<const std::string> rest(script.arguments);
    for (const std::string& name : names) {
      const std::size_t count = name.ends_with("...") ? rest.size() : std::min<std::size_t>(1, rest.size());
      parameters.set(name.substr(0, name.find('.')), fmt::format("{}", fmt::join(rest.first(count), " ")));
      rest = rest.subspan(count);
    }
    if (!rest.empty()) {
      translation_.warn(line_.place, "{} takes {} arguments; {} is not imported", script.name, names.size(),
                        shown(rest[0]));
    }
    if (script.name == "Delay" && script.arguments.size() == 1)
      parameters.set("stopdelay", script.arguments[0]);
    Primitive primitive("ocf:heartbeat:" + script.name, parameters);
    if (script.name == "Delay") fit_timeouts_to_delays(primitive);
    if (script.name != "Filesystem") return crm_.add_primitive(script.name, primitive);
    primitive.params.set("device", filesystem_device(parameters.get("device")));
    if (parameters.get("fstype").empty()) primitive.params.set("fstype", "auto");
    return crm_.add_primitive("fs-" + base_name(parameters.get("directory")), primitive);
  }

  static void fit_timeouts_to_delays(Primitive& delay) {
    for (const auto& [operation, name] :
         {std::pair(&delay.start, "startdelay"), std::pair(&delay.stop, "stopdelay")}) {
      const std::string value = delay.params.get(name);
      if (all_digits(value))
        operation->set("timeout", fmt::format("{}s", balancer::read_integer(value, 0, 86400) + 60));
    }
    delay.monitor = {};
  }

  // Heartbeat looks for a script in resource.d, and then among the init scripts.
  std::string add_script(const Script& script) {
    const std::string name = base_name(script.name);
    if (!is_host_name(name)) refuse("{} is not the name of a script; correct it", shown(script.name));
    const bool init_script = is_one_of(directory_of(script.name), "/etc/init.d/ /etc/rc.d/init.d/");
    if (name != script.name && !init_script && directory_of(script.name) != "/etc/ha.d/resource.d/") {
      translation_.warn(line_.place, "link {} into /etc/ha.d/resource.d on every node", shown(script.name));
    }
    const bool own = name != script.name ? !init_script : !find_file({"resource.d/" + name}).empty();
    const bool packaged = !init_script && is_one_of(name, kPackagedScripts);
    if (script.arguments.empty() && !own && !packaged)
      return crm_.add_primitive(name, {"service:" + name, {}});
    Pairs parameters;
    for (std::size_t i = 0; i < script.arguments.size(); ++i)
      parameters.set(std::to_string(i + 1), script.arguments[i]);
    if (!own) translation_.note(line_.place, "{} must be in /etc/ha.d/resource.d on every node", name);
    return crm_.add_primitive(script.arguments.empty() ? name : name + "-" + script.arguments[0],
                              {"heartbeat:" + name, parameters});
  }

  std::string add_director(const Arguments& arguments) {
    std::string file = arguments.empty() ? "ldirectord.cf" : arguments[0];
    const std::string found = file.starts_with('/') ? "" : find_file({file, "conf/" + file});
    if (!file.starts_with('/')) file = found.empty() ? "/etc/ha.d/" + file : translation_.absolute(found);
    check_director_file(found.empty() ? file : found);
    translation_.note(line_.place, "the director reads {}; keep that file on every node", shown(file));
    return crm_.add_primitive("director", {"ocf:systole:ldirectord", {{"configfile", file}}});
  }

  void check_director_file(const std::string& path) {
    const OfflineSystem system(translation_.system());
    if (!system.read_file(path))
      return translation_.warn(line_.place, "{} cannot be read here, so it is not checked", shown(path));
    const auto loaded = balancer::load_file(path, system);
    if (loaded) {
      for (const std::string& warning : loaded->warnings) translation_.relay(Report::Kind::kWarning, warning);
      for (const auto& [difference, place] : loaded->differences)
        translation_.relay(Report::Kind::kNote, fmt::format("{}: {}", place, difference));
    } else if (system.was_asked_for_host()) {
      translation_.warn(path,
                        "the file is not checked, because an import looks up no host name; check it with "
                        "`ldirectord --print-table`");
    } else {
      translation_.relay(Report::Kind::kError, loaded.error().message +
                                                   ". The director cannot start with this file, nor can what "
                                                   "follows it in haresources");
    }
  }

  // Every director sends and receives, so nothing has to be swapped at a failover.
  std::string add_connection_sync(const Arguments& arguments) {
    const std::string interface = arguments.size() > 1 ? arguments[1] : "eth0";
    crm_.add_clone(crm_.add_primitive("lvs-sync", {"ocf:systole:LVS", {{"sync_interface", interface}}}));
    translation_.note(line_.place, "LVSSyncDaemonSwap becomes a clone that synchronises connections over {}",
                      shown(interface));
    return "";
  }

  // The first of `names` that exists beside haresources.
  std::string find_file(std::initializer_list<std::string> names) const {
    const std::string directory = directory_of(line_.place.substr(0, line_.place.rfind(':')));
    for (const std::string& name : names) {
      if (translation_.system().read_file(directory + name)) return directory + name;
    }
    return "";
  }

  Translation& translation_;
  CrmText& crm_;
  const Directive& line_;
  const HaPolicy& policy_;
  std::set<std::string>& seen_;
};

}  // namespace

void translate_haresources(Translation& translation, const std::vector<Directive>& lines,
                           const HaPolicy& policy) {
  std::set<std::string> seen;
  for (const Directive& line : lines)
    at(line.place, [&] { ResourceLine(translation, line, policy, seen).translate(); });
}

}  // namespace systole::importers
