#include "importers/heartbeat/ha_cf.h"

#include <cmath>

#include "base/directories.h"
#include "base/text.h"
#include "importers/heartbeat/stonith.h"

namespace systole::importers {
namespace {

// One reachable ping node outweighs the preference and the stickiness of any group.
constexpr int kPingScore = 20000;

constexpr std::string_view kTranslated =
    "node auto_failback nice_failback deadtime deadping udpport ping ping_group respawn failfast stonith "
    "stonith_host bcast mcast mcast6 ucast ucast6 udp crm pacemaker";

struct Untranslated {
  std::string_view keywords, reason;
  bool matters;
};

constexpr Untranslated kUntranslated[] = {
    {"serial baud hopfudge", "serial links are not supported; use a second network", true},
    {"watchdog",
     "set SBD_WATCHDOG_DEV in " SYSTOLE_ENVIRONMENT_FILE " and the property stonith-watchdog-timeout", true},
    {"autojoin", "every node must be listed; name those that joined by themselves with --nodes", true},
    {"initdead", "two nodes wait for each other at their first start, more wait for a majority", true},
    {"hbaping", "there is no agent that pings through a Fibre Channel adapter", true},
    {"include", "name the included file on the command line", true},
    {"quorum_server cluster", "configure an arbitrator, systole-qnetd, in corosync.conf", true},
    {"logfile debugfile logfacility use_logd conn_logd_time debug syslogmsgfmt log_badpack",
     "the daemon logs to the journal; the section logging of corosync.conf changes that", false},
    {"keepalive warntime", "the ring derives its timers from deadtime", false},
    {"apiauth", "root and the group haclient may use the cluster", false},
    {"compression compression_threshold traditional_compression coredumps coreroot hbgenmethod msgfmt "
     "realtime rtprio uuidfrom max_rexmit_delay normalpoll memreserve env crm_daemon_dir crmd_spawns_pengine "
     "hbversion",
     "it tunes Heartbeat's own processes", false},
};

// Seconds, or a number with "ms" or "us".
Milliseconds heartbeat_time(const Directive& directive) {
  const std::string text = directive.argument() + (directive.words.size() > 2 ? directive.words[2] : "");
  std::string_view rest = text;
  const double number = take_number<double>(rest).value_or(0);
  const std::string unit = lower_case(rest);
  const double factor = unit.starts_with("ms") ? 1 : unit.starts_with("us") ? 0.001 : 1000;
  if (!(number > 0 && number * factor <= 3'600'000) ||
      !(unit.empty() || is_one_of(unit, "s sec ms msec us usec")))
    refuse("invalid time {}; write it like 30 or 1500ms, up to one hour", shown(text));
  return Milliseconds(std::llround(number * factor));
}

bool heartbeat_flag(const std::string& text) {
  if (is_one_of(lower_case(text), "true on yes y 1")) return true;
  if (is_one_of(lower_case(text), "false off no n 0")) return false;
  refuse("{} is neither on nor off; correct it", shown(text));
}

class HaCfReader {
 public:
  explicit HaCfReader(Translation& translation) : translation_(translation) {}

  HaPolicy read(const std::vector<Directive>& directives) {
    for (const Directive& directive : directives) at(directive.place, [&] { take(directive); });
    translation_.set_nodes(std::move(nodes_));
    translation_.membership().token = dead_time_;
    translation_.membership().wait_for_consensus = false;
    report_links();
    add_ping_resources();
    for (const Directive* device : devices_) at(device->place, [&] { add_stonith(translation_, *device); });
    policy_.fences = !devices_.empty();
    return policy_;
  }

 private:
  void take(const Directive& directive) {
    const std::string keyword = lower_case(directive.words[0]);
    if (keyword == "node") {
      add_nodes(directive);
    } else if (keyword == "auto_failback") {
      policy_.fails_back =
          lower_case(directive.argument()) == "legacy" || heartbeat_flag(directive.argument());
    } else if (keyword == "nice_failback") {
      policy_.fails_back = !heartbeat_flag(directive.argument());
    } else if (keyword == "deadtime") {
      dead_time_ = heartbeat_time(directive);
    } else if (keyword == "deadping") {
      dead_ping_ = heartbeat_time(directive);
    } else if (keyword == "udpport") {
      translation_.membership().port = balancer::read_port(directive.argument(), translation_.system());
    } else if (is_one_of(keyword, "ping ping_group")) {
      directive.argument(keyword == "ping" ? 1 : 2);
      (keyword == "ping" ? pings_ : ping_groups_).push_back(&directive);
    } else if (is_one_of(keyword, "respawn failfast")) {
      take_respawn(directive);
    } else if (is_one_of(keyword, "stonith stonith_host")) {
      devices_.push_back(&directive);
    } else if (is_one_of(keyword, "bcast mcast mcast6 ucast ucast6 udp")) {
      links_.push_back(&directive);
    } else if (is_one_of(keyword, "crm pacemaker")) {
      if (is_one_of(lower_case(directive.argument()), "false off no n 0")) return;
      translation_.warn(directive.place,
                        "this cluster runs Pacemaker, which does not read haresources; import its resources "
                        "with `crm import pacemaker`");
    } else {
      report_untranslated(directive, keyword);
    }
  }

  void add_nodes(const Directive& directive) {
    directive.argument();
    for (const std::string& name : std::span(directive.words).subspan(1)) {
      if (!is_host_name(name)) refuse("{} is not a host name; correct it", shown(name));
      if (find_node(nodes_, name) == nullptr) nodes_.push_back({lower_case(name)});
    }
  }

  void take_respawn(const Directive& directive) {
    const std::string program = base_name(directive.argument(2));
    if (program == "ipfail") {
      follows_pings_ = true;
    } else if (program == "dopd") {
      translation_.warn(directive.place, "dopd is not imported; give DRBD another fence-peer handler");
    } else {
      translation_.warn(directive.place,
                        "{} is not imported; if it is still needed, run it as a systemd unit",
                        shown(program));
    }
  }

  void report_untranslated(const Directive& directive, const std::string& keyword) {
    if (keyword == "autojoin" && directive.argument() == "none") return;
    std::vector<std::string> known = split(kTranslated);
    for (const Untranslated& entry : kUntranslated) {
      for (std::string& word : split(entry.keywords)) known.push_back(std::move(word));
      if (!is_one_of(keyword, entry.keywords)) continue;
      if (entry.matters)
        return translation_.warn(directive.place, "{} is not imported: {}", keyword, entry.reason);
      return translation_.note(directive.place, "{} is not needed: {}", keyword, entry.reason);
    }
    const std::vector<std::string_view> names(known.begin(), known.end());
    translation_.warn(directive.place, "the directive {} is not known and is not imported{}", shown(keyword),
                      balancer::suggestion(keyword, names));
  }

  // ha.cf names interfaces, and corosync.conf needs each node's address on them.
  void report_links() {
    std::set<std::string> interfaces;
    for (const Directive* link : links_) {
      const bool several = is_one_of(lower_case(link->words[0]), "bcast udp");
      for (std::size_t i = 1; i < link->words.size() && (several || i == 1); ++i)
        interfaces.insert(link->words[i]);
    }
    const bool given = std::ranges::all_of(
        translation_.nodes(), [&](const Node& node) { return node.addresses.size() >= interfaces.size(); });
    for (const Directive* link : links_) {
      if (given) {
        translation_.note(link->place, "{} becomes unicast between the addresses of --nodes", link->words[0]);
      } else {
        translation_.warn(link->place,
                          "{} becomes one unicast link between the nodes' names; to keep the networks, give "
                          "each node's addresses: --nodes NAME=ADDRESS+ADDRESS,...",
                          link->words[0]);
      }
    }
  }

  // Returns the node attribute.
  std::string add_ping(const std::string& name, const std::vector<std::string>& hosts) {
    const std::int64_t attempts =
        std::max<std::int64_t>(1, std::chrono::ceil<Seconds>(dead_ping_.value_or(dead_time_)).count());
    std::string attribute = translation_.crm().reserve_id(name + "-score", "ping");
    Primitive ping("ocf:pacemaker:ping", {{"host_list", fmt::format("{}", fmt::join(hosts, " "))},
                                          {"name", attribute},
                                          {"multiplier", std::to_string(kPingScore)},
                                          {"attempts", std::to_string(attempts)},
                                          {"timeout", "1"},
                                          {"dampen", "5s"}});
    const std::string timeout = fmt::format("{}s", attempts + 60);
    ping.start.set("timeout", timeout);
    ping.monitor = {{"interval", "2s"}, {"timeout", timeout}};
    translation_.crm().add_clone(translation_.crm().add_primitive(name, ping));
    return attribute;
  }

  // ipfail moves the resources to the node that reaches more ping nodes. A group counts as one.
  void add_ping_resources() {
    std::vector<std::string> hosts;
    for (const Directive* ping : pings_)
      hosts.insert(hosts.end(), ping->words.begin() + 1, ping->words.end());
    if (!hosts.empty()) {
      const std::string attribute = at(pings_[0]->place, [&] { return add_ping("ping", hosts); });
      policy_.connectivity_rules.emplace_back("connected", fmt::format("{0}: defined {0}", attribute));
    }
    for (const Directive* group : ping_groups_) {
      const std::string name = "ping-" + group->words[1];
      const std::string attribute = at(group->place, [&] {
        return add_ping(name, {group->words.begin() + 2, group->words.end()});
      });
      policy_.connectivity_rules.emplace_back(name, fmt::format("{}: {} number:gt 0", kPingScore, attribute));
    }
    if (follows_pings_ || policy_.connectivity_rules.empty()) return;
    policy_.connectivity_rules.clear();
    translation_.warn((pings_.empty() ? ping_groups_ : pings_)[0]->place,
                      "no respawn line starts ipfail, so the ping nodes move no resource, as before");
  }

  Translation& translation_;
  HaPolicy policy_;
  std::vector<Node> nodes_;
  std::vector<const Directive*> links_, pings_, ping_groups_, devices_;
  Milliseconds dead_time_{30'000};
  std::optional<Milliseconds> dead_ping_;
  bool follows_pings_ = false;
};

}  // namespace

bool is_ha_cf_keyword(std::string_view word) {
  const std::string keyword = lower_case(word);
  return is_one_of(keyword, kTranslated) ||
         std::ranges::any_of(kUntranslated,
                             [&](const Untranslated& entry) { return is_one_of(keyword, entry.keywords); });
}

HaPolicy translate_ha_cf(Translation& translation, const std::vector<Directive>& directives) {
  return HaCfReader(translation).read(directives);
}

}  // namespace systole::importers
