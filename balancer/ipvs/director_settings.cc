#include "balancer/ipvs/director_settings.h"

#include <array>
#include <cstdlib>
#include <sstream>

#include "balancer/ipvs/address_label.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

constexpr const char* kOwned = "owned";

struct SettingName {
  explicit SettingName(const std::string& key)
      : kind(key.substr(0, key.find(' '))), name(key.substr(key.find(' ') + 1)) {}
  std::string kind;
  std::string name;
};

std::uint32_t& timeout_named(Timeouts& timeouts, const std::string& name) {
  if (name == "tcp") return timeouts.tcp;
  return name == "tcpfin" ? timeouts.tcp_fin : timeouts.udp;
}

SyncRole role_named(const std::string& name) {
  return name == "master" ? SyncRole::kMaster : SyncRole::kBackup;
}

// With the kernel's defaults filled in, except for the length, which depends on the MTU.
std::string sync_text(const ConnectionSync& sync) {
  return fmt::format("{} {} {} {} {} {}", sync.interface, sync.id,
                     sync.group ? to_string(*sync.group) : "224.0.0.81", sync.port != 0 ? sync.port : 8848,
                     sync.ttl != 0 ? sync.ttl : 1, sync.max_length);
}

ConnectionSync sync_from_text(const std::string& text) {
  ConnectionSync sync;
  unsigned id = 0, ttl = 0;
  std::string group;
  std::istringstream(text) >> sync.interface >> id >> group >> sync.port >> ttl >> sync.max_length;
  sync.id = static_cast<std::uint8_t>(id);
  sync.ttl = static_cast<std::uint8_t>(ttl);
  sync.group = parse_address(group);
  return sync;
}

ServiceId service_from_text(const std::string& text) {
  ServiceId id;
  std::string protocol, endpoint;
  std::istringstream(text) >> protocol >> endpoint >> id.mark;
  for (const Protocol known : {Protocol::kTcp, Protocol::kUdp, Protocol::kSctp, Protocol::kMark})
    if (protocol == to_string(known)) id.protocol = known;
  // Port 0 is written by itself, because parse_endpoint() may refuse it.
  const std::size_t colon = endpoint.rfind(':');
  id.endpoint.address = parse_address(endpoint.substr(0, colon)).value_or(Address{});
  std::istringstream(endpoint.substr(colon + 1)) >> id.endpoint.port;
  return id;
}

// To a caller, a sysctl that this kernel lacks is a missing feature.
Error as_unsupported(Error error) {
  if (error.code == Errc::kNotFound) error.code = Errc::kUnsupported;
  return error;
}

}  // namespace

std::string service_key(const ServiceId& id) {
  return fmt::format("service {} {}:{} {}", to_string(id.protocol), to_string(id.endpoint.address),
                     id.endpoint.port, id.mark);
}

std::vector<Setting> DirectorSettings::needed(const std::string& owner, const Config& config,
                                              PresentNeeds present) {
  std::vector<Setting> settings;
  for (const auto& [name, value] : needed_sysctls(config, present, machine_.list_sysctls("net/ipv4/conf")))
    settings.push_back({"sysctl " + name, squeeze_blanks(value)});
  Timeouts timeouts = config.timeouts;
  for (const std::string name : {"tcp", "tcpfin", "udp"})
    if (const std::uint32_t seconds = timeout_named(timeouts, name); seconds != 0)
      settings.push_back({"timeout " + name, std::to_string(seconds)});
  if (config.sync) settings.push_back({"sync-daemon backup", sync_text(*config.sync)});
  if (config.sync && present.sends_connections)
    settings.push_back({"sync-daemon master", sync_text(*config.sync)});
  if (const std::string chains = needed_chains(config); !chains.empty())
    settings.push_back({"nftables-table systole-lvs-" + safe_name(owner), chains});
  for (const Address& address : shunned_sources(config))
    settings.push_back({"address-label " + to_string(address), std::to_string(kUnusedAddressLabel)});
  for (const VirtualService& service : config.services) settings.push_back({service_key(service.id), kOwned});
  return settings;
}

Result<std::string> DirectorSettings::read(const std::string& key) {
  const SettingName setting(key);
  if (setting.kind == "sysctl") return machine_.read_sysctl(setting.name).transform_error(as_unsupported);
  if (setting.kind == "timeout")
    return table_.timeouts().transform(
        [&](Timeouts all) { return std::to_string(timeout_named(all, setting.name)); });
  if (setting.kind == "sync-daemon")
    return table_.sync_daemon(role_named(setting.name))
        .transform([](const std::optional<ConnectionSync>& sync) {
          return sync ? sync_text(*sync) : std::string();
        });
  if (setting.kind == "address-label")
    return machine_.read_label(parse_ip(setting.name).value_or(Address{})).transform([](const auto& label) {
      return label ? std::to_string(*label) : std::string();
    });
  return std::string();  // Services and nftables tables are removed when they are released.
}

bool DirectorSettings::holds(const Setting& setting) {
  const SettingName key(setting.key);
  if (key.kind == "service") return setting.value == kOwned;
  if (key.kind == "nftables-table")
    return !setting.value.empty() && setting.value == written_chains_ &&
           list_rules(key.name) == listed_chains_;
  auto current = read(setting.key);
  if (current && key.kind == "sync-daemon" && !current->empty() && setting.value.ends_with(" 0"))
    *current = current->substr(0, current->rfind(' ')) + " 0";
  return current == setting.value;
}

Result<void> DirectorSettings::write(const Setting& setting) {
  const SettingName key(setting.key);
  if (key.kind == "sysctl")
    return machine_.write_sysctl(key.name, setting.value).transform_error(as_unsupported);
  if (key.kind == "sync-daemon") return write_sync(role_named(key.name), setting.value);
  if (key.kind == "nftables-table") return write_rules(key.name, setting.value);
  if (key.kind == "address-label")
    return machine_.write_label(parse_ip(key.name).value_or(Address{}),
                                number_from<std::uint32_t>(setting.value));
  if (key.kind == "service") return table_.remove_service(service_from_text(key.name));
  Timeouts timeouts;
  std::istringstream(setting.value) >> timeout_named(timeouts, key.name);
  return table_.set_timeouts(timeouts);
}

std::vector<std::string> DirectorSettings::overwritten_by(const std::string& key) {
  const bool ipv4 = key == "sysctl net/ipv4/ip_forward";
  if (!ipv4 && key != "sysctl net/ipv6/conf/all/forwarding") return {};
  const std::string directory = ipv4 ? "net/ipv4/conf" : "net/ipv6/conf";
  std::vector<std::string> keys{fmt::format("sysctl {}/default/forwarding", directory)};
  if (ipv4) keys.emplace_back("sysctl net/ipv4/conf/all/accept_redirects");
  for (const std::string& interface : machine_.list_sysctls(directory))
    if (interface != "all" && interface != "default")
      keys.push_back(fmt::format("sysctl {}/{}/forwarding", directory, interface));
  return keys;
}

Result<void> DirectorSettings::write_sync(SyncRole role, const std::string& value) {
  if (auto stopped = table_.stop_sync_daemon(role); !stopped && stopped.error().code != Errc::kNotFound)
    return stopped;
  return value.empty() ? Result<void>() : table_.start_sync_daemon(role, sync_from_text(value));
}

// One transaction replaces the table, so no packet passes without rules.
Result<void> DirectorSettings::write_rules(const std::string& table, const std::string& chains) {
  std::string script = fmt::format("add table inet {0}\ndelete table inet {0}\n", table);
  if (!chains.empty()) script += fmt::format("table inet {} {{\n{}}}\n", table, chains);
  if (const auto ran = machine_.run({"nft", "-f", "-"}, script); !ran) {
    const std::string& why = ran.error().message;
    if (ran.error().code != Errc::kUnsupported && why.find("not supported") == std::string::npos &&
        why.find("No such file") == std::string::npos)
      return fail(ran.error());
    return fail(Errc::kUnsupported,
                "Marks, masquerading and full NAT need the package nftables and its kernel modules: {}", why);
  }
  // nft also succeeds if its input has not reached it.
  auto listed = chains.empty() ? Result<std::string>("") : list_rules(table);
  if (!listed)
    return fail(Errc::kIo, "The rules just written to the table {} cannot be listed: {}", table,
                listed.error().message);
  if (listed->empty() && !chains.empty())
    return fail(Errc::kIo,
                "nft printed nothing when it was asked for the rules just written to the table {}; SELinux "
                "may discard its output",
                table);
  written_chains_ = chains;
  listed_chains_ = std::move(*listed);
  return {};
}

Result<std::string> DirectorSettings::list_rules(const std::string& table) {
  return machine_.run({"nft", "list", "table", "inet", table}, "");
}

}  // namespace systole::balancer
