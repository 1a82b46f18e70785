#include "importers/keepalived/vrrp.h"

#include "base/text.h"
#include "importers/keepalived/addresses.h"
#include "importers/keepalived/link_layer.h"
#include "importers/keepalived/scripts.h"

namespace systole::importers {
namespace {

constexpr std::string_view kProtocolSettings =
    "virtual_router_id authentication mcast_dst_ip unicast_ttl track_src_ip "
    "check_unicast_src unicast_fault_no_peer old_unicast_checksum lower_prio_no_advert "
    "higher_prio_send_advert skip_check_adv_addr strict_mode kernel_rx_buf_size native_ipv6 debug accept "
    "linkbeat_use_polling garp_lower_prio_delay garp_lower_prio_repeat vmac_xmit_base";

constexpr std::pair<std::string_view, std::string_view> kUnsupportedInRouter[] = {
    {"use_ipvlan", "the address gets the interface's own hardware address, which is announced at each move"},
    {"virtual_rules", "put the routing rules into each host's network configuration"},
    {"no_accept", "the holder accepts packets for its addresses"},
    {"track_bfd", "Systole does not speak BFD; ocf:pacemaker:ping can follow a neighbour"},
    {"garp_master_delay garp_master_repeat garp_extra_if",
     "see the parameters arp_count, arp_interval and arp_count_refresh of IPaddr2"},
    {"promote_secondaries", "set the interface's sysctl of that name"},
    {"vrf notify_deleted notify_priority_changes", "there is no equivalent"},
};

constexpr std::pair<std::string_view, std::string_view> kUnsupportedAtTop[] = {
    {"static_ipaddress static_routes static_rules track_group",
     "what does not move belongs in each host's network configuration"},
    {"bfd_instance", "Systole does not speak BFD"},
    {"net_namespace net_namespace_ipvs namespace_with_ipsets",
     "the resources use the host's network namespace"},
    {"garp_group linkbeat_interfaces linkbeat_use_polling interface_up_down_delays",
     "there is no equivalent"},
};

// Of global_defs. The director reads these from the file itself.
constexpr std::string_view kDirectorGlobals =
    "lvs_sync_daemon lvs_timeouts smtp_alert_checker checker_log_all_failures rs_init_notifies";
constexpr std::string_view kUnsupportedGlobals =
    "startup_script shutdown_script notify_fifo notify_fifo_script vrrp_notify_fifo vrrp_notify_fifo_script "
    "lvs_notify_fifo lvs_notify_fifo_script lvs_flush lvs_flush_on_stop enable_script_security enable_dbus "
    "enable_traps enable_snmp_vrrp enable_snmp_checker enable_snmp_rfc enable_snmp_rfcv2 enable_snmp_rfcv3 "
    "enable_snmp_keepalived nftables_ipvs no_email_faults";

AdvertPath path_of(Block& instance, const Router& router) {
  AdvertPath path{router.place, text_in(instance.last("interface")),
                  text_in(instance.last("unicast_src_ip mcast_src_ip"))};
  for (const Statement* list : instance.all("unicast_peer")) {
    for (const Statement& peer : list->block) path.peers.push_back(peer.words[0]);
  }
  for (const NamedPrimitive& member : router.members) {
    const Pairs& parameters = member.primitive.params;
    const auto network = balancer::parse_network(parameters.get("ip") + "/" + parameters.get("cidr_netmask"));
    if (network && parameters.get("nic") == path.interface &&
        network->prefix < host_prefix(network->address.family))
      path.networks.push_back(*network);
  }
  return path;
}

// The notifier itself watches the links whose loss is a fault. The first instance's own link comes first.
void separate_interfaces(Router& router) {
  const auto is_plain_link = [](const Tracker& tracker) {
    return !tracker.interface.empty() && tracker.weight == 0 && !tracker.reverse;
  };
  for (const Tracker& tracker : router.trackers) {
    if (is_plain_link(tracker) && std::ranges::count(router.interfaces, tracker.interface) == 0)
      router.interfaces.push_back(tracker.interface);
  }
  std::erase_if(router.trackers, is_plain_link);
  std::ranges::stable_partition(router.interfaces,
                                [&](const std::string& name) { return name == router.paths[0].interface; });
}

class VrrpReader {
 public:
  VrrpReader(Translation& translation, const Statement& root)
      : translation_(translation), root_(root), scripts_(translation, read_globals()) {}

  VrrpConfig read() {
    for (const Statement* tracker : root_.all("vrrp_script vrrp_track_process track_file vrrp_track_file"))
      at(tracker->place, [&] { scripts_.define(*tracker); });
    for (const Statement* instance : root_.all("vrrp_instance"))
      at(instance->place, [&] { config_.routers.push_back(read_instance(*instance)); });
    for (const Statement* group : root_.all("vrrp_sync_group"))
      at(group->place, [&] { merge_sync_group(*group); });
    for (Router& router : config_.routers) {
      avoid_virtual_links(router);
      separate_interfaces(router);
    }
    scripts_.report_unused();
    report_unsupported(root_, kUnsupportedAtTop);
    for (const Statement* setting : root_.all("instance use_pid_dir child_wait_time include_check"))
      translation_.note(setting->place, "{} is not needed: it concerns keepalived's process",
                        setting->words[0]);
    root_.all("virtual_server virtual_server_group SSL");
    report_unknown(translation_, root_);
    for (const std::string& warning : balancer::surplus_warnings(root_.statement()))
      translation_.relay(Report::Kind::kWarning, warning);
    return std::move(config_);
  }

 private:
  // Returns the statement script_user.
  const Statement* read_globals() {
    const Statement* user = nullptr;
    for (const Statement* globals : root_.all("global_defs")) {
      for (const Statement& setting : globals->block) {
        if (setting.words[0] == "script_user") {
          user = &setting;
        } else {
          at(setting.place, [&] { read_global(setting); });
        }
      }
    }
    return user;
  }

  void read_global(const Statement& setting) {
    const std::string& keyword = setting.words[0];
    if (keyword == "notification_email") {
      auto& recipients = config_.mail_recipients;
      recipients.insert(recipients.end(), setting.words.begin() + 1, setting.words.end());
      for (const Statement& line : setting.block)
        recipients.insert(recipients.end(), line.words.begin(), line.words.end());
    } else if (keyword == "notification_email_from") {
      config_.mail_settings.set("email_sender", text_in(&setting));
    } else if (keyword == "smtp_server") {
      const std::string& host = balancer::argument(setting);
      const std::string port = setting.words.size() > 2 ? ":" + setting.words[2] : "";
      config_.mail_settings.set("email_server",
                                (host.find(':') == std::string::npos ? host : "[" + host + "]") + port);
    } else if (is_one_of(keyword, "smtp_connect_timeout smtp_helo_name")) {
      translation_.note(setting.place, "{} holds only for the director's mail", keyword);
    } else if (keyword == "smtp_alert" || keyword == "smtp_alert_vrrp") {
      mails_ = flag_in(&setting);
    } else if (keyword == "vrrp_strict") {
      strict_ = true;
      translation_.note(setting.place, "vrrp_strict only turns preempt_delay off");
    } else if (keyword == "default_interface") {
      default_interface_ = text_in(&setting);
    } else if (is_one_of(keyword, kUnsupportedGlobals)) {
      translation_.warn(setting.place, "{} is not imported: there is no equivalent", keyword);
    } else if (!is_one_of(keyword, kDirectorGlobals) && !is_one_of(keyword, kTimerGlobals) &&
               !link_layer_.read_global(setting)) {
      translation_.note(setting.place, "{} is left out: it concerns VRRP or keepalived's processes",
                        shown(keyword));
    }
  }

  void report_unsupported(Block& block,
                          std::span<const std::pair<std::string_view, std::string_view>> table) {
    for (const auto& [keywords, reason] : table) {
      for (const Statement* found : block.all(keywords))
        translation_.warn(found->place, "{} is not imported: {}", found->words[0], reason);
    }
  }

  Router read_instance(const Statement& statement) {
    Block block(statement);
    Router router{balancer::argument(statement), statement.place};
    router.master = lower_case(text_in(block.last("state"))) == "master";
    router.priority =
        balancer::number_in<std::int64_t>(block.last("priority"), router.master ? 255 : 100, 0, 255);
    read_preemption(block, router);
    read_preempt_delay(block, router);
    read_members(block, router);
    router.mails = flag_in(block.last("smtp_alert"), mails_);
    const auto least = std::ranges::min_element(router.members, {}, &NamedPrimitive::name);
    router.notifiers = {{router.name, router.place, "INSTANCE",
                         least == router.members.end() ? router.name : least->name,
                         scripts_.hooks_of(block)}};
    router.paths = {path_of(block, router)};
    router.timers = read_timers(translation_, root_.statement(), block, router.priority);
    config_.timers.push_back(router.timers);
    config_.sync_interface = text_in(block.last("lvs_sync_daemon_interface"), config_.sync_interface);
    for (const Statement* setting : block.all(kProtocolSettings)) {
      if (link_layer_.uses(setting)) continue;
      translation_.note(setting->place, "{} is not needed: the cluster's ring replaces VRRP",
                        setting->words[0]);
    }
    report_unsupported(block, kUnsupportedInRouter);
    report_unknown(translation_, block);
    return router;
  }

  void read_preemption(Block& block, Router& router) {
    const Statement* setting = block.last("nopreempt preempt");
    if (setting == nullptr || setting->words[0] == "preempt") return;
    router.preempts = router.master;
    if (router.master) {
      translation_.warn(setting->place,
                        "nopreempt has no effect with state MASTER, so the addresses return; to keep them "
                        "where they are, write state BACKUP");
    }
  }

  void read_preempt_delay(Block& block, Router& router) {
    const Statement* setting = block.last("preempt_delay");
    const Seconds delay = std::chrono::ceil<Seconds>(timer_in(setting, {}));
    if (delay.count() == 0) return;
    if (router.master || !router.preempts || flag_in(block.last("strict_mode"), strict_)) {
      return translation_.warn(setting->place, "preempt_delay is left out, because keepalived ignores it {}",
                               router.master     ? "with state MASTER"
                               : router.preempts ? "in strict mode"
                                                 : "with nopreempt");
    }
    router.preempt_delay = delay;
  }

  // Only the holder has a virtual interface, so a node that waited for it would never become the holder.
  void avoid_virtual_links(Router& router) {
    for (Tracker& tracker : router.trackers) {
      const std::string real = link_layer_.real_interface(tracker.interface);
      if (real == tracker.interface) continue;
      tracker.resource = Scripts::link_tracker(real, tracker.resource.place).resource;
      tracker.interface = real;
    }
    for (AdvertPath& path : router.paths) path.interface = link_layer_.real_interface(path.interface);
    std::set<std::string> present;
    for (NamedPrimitive& member : router.members) {
      Pairs& parameters = member.primitive.params;
      present.insert(parameters.get("virtual_nic"));
      for (const char* name : {"nic", "device"}) {
        const std::string link = parameters.get(name), real = link_layer_.real_interface(link);
        if (real == link || present.contains(link)) continue;
        translation_.warn(member.place,
                          "{} is used in place of {}, which only the holder of its addresses has",
                          shown(real), shown(link));
        parameters.set(name, real);
      }
    }
  }

  void read_members(Block& block, Router& router) {
    const std::string interface = text_in(block.last("interface"));
    const bool tracks_primary = block.last("dont_track_primary") == nullptr;
    const std::string& device = interface.empty() ? default_interface_ : interface;
    link_layer_.begin_instance(block, device);
    std::set<std::string> links;
    if (tracks_primary && !interface.empty()) links.insert(interface);
    const auto add = [&](const Statement& entry, std::optional<NamedPrimitive> member) {
      if (!member) return;
      const Pairs& parameters = member->primitive.params;
      const std::string link = parameters.get("nic") + parameters.get("device");
      if (!link.empty() && link != interface && std::ranges::count(entry.words, "no_track") == 0)
        links.insert(link);
      router.members.push_back(std::move(*member));
    };
    for (const Statement* list : block.all("virtual_ipaddress virtual_ipaddress_excluded")) {
      if (list->words.size() > 1)
        translation_.warn(list->place, "{} is not imported; write it between braces", shown(list->words[1]));
      for (const Statement& entry : list->block) {
        at(entry.place, [&] { add(entry, address_resource(translation_, entry, device, link_layer_)); });
      }
    }
    for (const Statement* list : block.all("virtual_routes")) {
      for (const Statement& entry : list->block)
        at(entry.place, [&] { add(entry, route_resource(translation_, entry)); });
    }
    router.trackers = scripts_.trackers_of(block);
    for (const std::string& link : links)
      router.trackers.push_back(Scripts::link_tracker(link, router.place));
  }

  // Takes the instances that a sync group lists out of the configuration.
  std::vector<Router> take_instances(Block& group) {
    std::vector<Router> instances;
    for (const Statement* list : group.all("group")) {
      for (const Statement& line : list->block) {
        for (const std::string& name : line.words) {
          const auto found = std::ranges::find(config_.routers, name, &Router::name);
          if (found == config_.routers.end()) {
            translation_.warn(line.place, "there is no vrrp_instance {} outside other groups", shown(name));
            continue;
          }
          instances.push_back(std::move(*found));
          config_.routers.erase(found);
        }
      }
    }
    return instances;
  }

  void merge_sync_group(const Statement& statement) {
    Block block(statement);
    Router router{balancer::argument(statement), statement.place};
    const std::vector<Router> instances = take_instances(block);
    if (instances.empty())
      return translation_.warn(statement.place, "the group is empty and is not imported");
    router.master = instances[0].master;
    router.priority = instances[0].priority;
    router.mails = flag_in(block.last("smtp_alert"), mails_);
    router.trackers = scripts_.trackers_of(block);
    const bool keeps_weights = block.last("sync_group_tracking_weight global_tracking") != nullptr;
    for (const Router& instance : instances)
      merge_instance(instance, keeps_weights || instances.size() == 1, router);
    router.notifiers.push_back({router.name, router.place, "GROUP", "", scripts_.hooks_of(block)});
    router.timers = std::ranges::max(instances, {}, [](const Router& instance) {
                      return silence_survived(instance.timers);
                    }).timers;
    report_unsupported(block, kUnsupportedInRouter);
    report_unknown(translation_, block);
    config_.routers.push_back(std::move(router));
  }

  void merge_instance(const Router& instance, bool keeps_weights, Router& group) {
    if (instance.priority != group.priority)
      translation_.note(instance.place, "the sync group has the priority of its first instance, {}",
                        group.priority);
    group.preempts &= instance.preempts;
    group.preempt_delay = std::max(group.preempt_delay, instance.preempt_delay);
    group.mails |= instance.mails;
    group.members.insert(group.members.end(), instance.members.begin(), instance.members.end());
    group.notifiers.insert(group.notifiers.end(), instance.notifiers.begin(), instance.notifiers.end());
    group.paths.push_back(instance.paths[0]);
    for (const Tracker& tracker : instance.trackers) {
      if (tracker.weight == 0 || keeps_weights) {
        group.trackers.push_back(tracker);
        continue;
      }
      translation_.warn(
          instance.place,
          "{} is left out, because keepalived ignores a tracker with a weight on an instance of "
          "a sync group; track it in the vrrp_sync_group",
          shown(tracker.resource.name));
    }
  }

  Translation& translation_;
  Block root_;
  VrrpConfig config_;
  bool mails_ = false, strict_ = false;
  LinkLayer link_layer_{translation_};
  std::string default_interface_ = "eth0";
  Scripts scripts_;  // Last: it is made from the globals, which set the members above.
};

}  // namespace

void report_unknown(Translation& translation, const Block& block) {
  std::vector<std::string> warnings;
  block.warn_of_rest(warnings);
  for (const std::string& warning : warnings) translation.relay(Report::Kind::kWarning, warning);
}

VrrpConfig read_vrrp(Translation& translation, const Statement& root) {
  return VrrpReader(translation, root).read();
}

}  // namespace systole::importers
