// corosync.conf's options, section by section.
#include <algorithm>
#include <set>

#include "base/text.h"
#include "membership/config/config_parser.h"
#include "membership/transport/path_size.h"
#include "membership/wire.h"

namespace systole::membership {
namespace {

constexpr std::size_t kMaxName = 255;

bool is_multicast(std::string_view address) {
  if (address.find(':') != std::string_view::npos) return canonical(address).starts_with("ff");
  const auto first = leading_number<unsigned>(address);
  return first >= 224 && first <= 239;
}

// A number, or one of the names of RFC 2474 (csN), 2597 (afNM) and 3246 (ef).
std::optional<unsigned> dscp_from(std::string_view text) {
  const std::string name = lower_case(text);
  if (name == "ef") return 46;
  for (unsigned precedence = 0; precedence <= 7; ++precedence)
    if (name == fmt::format("cs{}", precedence)) return 8 * precedence;
  for (unsigned queue = 1; queue <= 4; ++queue)
    for (unsigned drop = 1; drop <= 3; ++drop)
      if (name == fmt::format("af{}{}", queue, drop)) return 8 * queue + 2 * drop;
  const auto number = number_from<unsigned>(name);
  return number && *number <= 63 ? number : std::nullopt;
}

}  // namespace

Result<void> ConfigParser::totem(const Line& line) {
  TotemOptions& t = config_.totem;
  const std::string_view key = line.key;
  constexpr std::uint64_t kHour = 3600000;
  if (key == "version") {
    if (line.value != "2")
      return bad(line, fmt::format("version is \"{}\", only 2 exists", shown(line.value)));
    return {};
  }
  if (key == "cluster_name" || key == "cluster_uuid") {
    if (line.value.size() > kMaxName) return bad(line, fmt::format("{} is longer than 255 bytes", key));
    (key == "cluster_name" ? t.cluster_name : t.cluster_uuid) = line.value;
    return {};
  }
  if (key == "config_version") return set_number(line, t.config_version, 0, UINT64_MAX);
  if (key == "token") {
    token_given_ = true;
    return set_ms(line, t.token, 100, kHour);
  }
  if (key == "token_coefficient") return set_ms(line, t.token_coefficient, 0, kHour);
  if (key == "token_retransmits_before_loss_const") {
    return set_number(line, t.token_retransmits_before_loss_const, 1, 1000);
  }
  if (key == "token_retransmit") return set_ms(line, t.token_retransmit, 5, kHour);
  if (key == "hold") return set_ms(line, t.hold, 1, kHour);
  if (key == "join") return set_ms(line, t.join, 5, kHour);
  if (key == "consensus") return set_ms(line, t.consensus, 20, kHour);
  if (key == "merge") return set_ms(line, t.merge, 10, kHour);
  if (key == "fail_recv_const") return set_number(line, t.fail_recv_const, 10, 1000000000);
  if (key == "seqno_unchanged_const") return set_number(line, t.seqno_unchanged_const, 1, 1000000);
  if (key == "window_size") return set_number(line, t.window_size, 1, 1024);
  if (key == "max_messages") return set_number(line, t.max_messages, 1, 1024);
  if (const auto taken = network(line)) return *taken;
  if (key == "crypto_cipher" || key == "crypto_hash" || key == "secauth" || key == "crypto_type") {
    const bool off = line.value == "none" || line.value == "off" || line.value == "no";
    if (off)
      unused(line,
             "traffic is always encrypted and authenticated with AES-256-GCM, so a cluster key is needed");
    if (key == "crypto_cipher" && line.value == "3des") return {};  // Of Corosync 2.
    if (key == "crypto_cipher") return one_of(line, {"none", "aes256", "aes192", "aes128"});
    if (key == "crypto_hash") return one_of(line, {"none", "md5", "sha1", "sha256", "sha384", "sha512"});
    return {};
  }
  if (key == "crypto_model") return one_of(line, {"nss", "openssl", "gcrypt"});
  if (key == "clear_node_high_bit") {
    t.clear_node_high_bit = line.value == "yes";
    if (!one_of(line, {"yes", "no"})) unused(line, "its value must be yes or no");
    return {};
  }
  if (key == "nodeid") {
    own_id_line_ = line.number;
    const auto id = number(line, 0, UINT32_MAX);
    if (!id) unused(line, "its value must be a number from 0 to 4294967295");
    own_id_ = NodeId{static_cast<std::uint32_t>(id.value_or(0))};
    return {};
  }
  if (key == "rrp_mode" || key.starts_with("rrp_")) {
    unused(line, "all links are always monitored; link_mode sets how they are used");
    return {};
  }
  if (key == "downcheck" || key == "fail_to_recv_const" || key == "heartbeat_failures_allowed" ||
      key == "max_network_delay" || key == "send_join" || key == "threads" || key == "vsftype" ||
      key == "key" || key == "token_warning" || key == "crypto_accept" || key == "crypto_compat" ||
      key == "miss_count_const" || key == "cancel_token_hold_on_retransmit" || key == "autoconfig" ||
      key == "knet_compression_model" || key == "knet_compression_threshold" ||
      key == "knet_compression_level" || key == "allow_knet_handle_fallback") {
    unused(line, "it is not needed here");
    return {};
  }
  unknown(line);
  return {};
}

// Options of totem that concern the links; nothing: it is none.
std::optional<Result<void>> ConfigParser::network(const Line& line) {
  TotemOptions& t = config_.totem;
  const std::string_view key = line.key;
  if (key == "transport") {
    t.transport = line.value;
    transport_given_ = true;
    ids_from_addresses_ = t.transport != "knet";
    return one_of(line, {"udpu", "knet", "udp"});
  }
  if (key == "link_mode") {
    t.link_mode = line.value == "active" ? LinkMode::kActive
                  : line.value == "rr"   ? LinkMode::kRoundRobin
                                         : LinkMode::kPassive;
    return one_of(line, {"passive", "active", "rr"});
  }
  if (key == "ip_version") {
    t.ip_version = line.value;
    ip_version_given_ = true;
    return one_of(line, {"ipv4", "ipv6", "ipv4-6", "ipv6-4"});
  }
  if (key == "netmtu" || key == "knet_mtu") {
    if (key == "knet_mtu" && line.value == "0") return Result<void>{};  // Found by itself.
    unsigned value = 0;
    if (auto set = set_number(line, value, 576, 65535); !set) return set;
    t.netmtu = std::min({value, t.netmtu.value_or(value), unsigned{PathSize::kMost}});
    return Result<void>{};
  }
  if (key == "ip_dscp") {
    const auto value = dscp_from(line.value);
    // Not an error, because earlier releases started with any value.
    if (!value) unused(line, "its value must be cs0 to cs7, af11 to af43, ef, or a number from 0 to 63");
    t.ip_dscp = static_cast<std::uint8_t>(value.value_or(0));
    return Result<void>{};
  }
  if (key == "knet_pmtud_interval") {
    unsigned value = 0;
    if (auto set = set_number(line, value, 0, 86400); !set) return set;
    t.pmtud_interval = value == 0 ? TotemOptions().pmtud_interval : Seconds(value);  // As Corosync.
    return Result<void>{};
  }
  if (key == "block_unlisted_ips") {
    const auto value = flag(line);
    if (!value) return fail(value.error());
    t.block_unlisted_ips = *value;
    return Result<void>{};
  }
  if (key == "keyfile") {
    if (line.value.empty() || line.value.front() != '/') return bad(line, "keyfile must be an absolute path");
    t.keyfile = line.value;
    return Result<void>{};
  }
  return {};
}

Result<void> ConfigParser::interface(const Line& line) {
  LinkOptions& link = interface_->options;
  const std::string_view key = line.key;
  constexpr std::uint64_t kMinute = 60000;
  if (key == "linknumber" || key == "ringnumber") {
    unsigned value = 0;
    if (auto set = set_number(line, value, 0, kMaxLinks - 1); !set) return set;
    interface_->link = value;
    return {};
  }
  const auto milliseconds = [&](std::optional<Milliseconds>& target, std::uint64_t least) -> Result<void> {
    if (line.value == "0") return {};  // The default.
    Milliseconds value{};
    if (auto set = set_ms(line, value, least, kMinute); !set) return set;
    target = value;
    return {};
  };
  if (key == "mcastport") {
    std::uint16_t value = 0;
    if (auto set = set_number(line, value, 1, 65535); !set) return set;
    link.port = value;
    return {};
  }
  if (key == "bindnetaddr" || key == "mcastaddr") {
    if (!is_address(line.value))
      return bad(line, fmt::format("{}: \"{}\" is not a numeric address", key, shown(line.value)));
    if (key == "mcastaddr" && !is_multicast(line.value)) {
      return bad(line, fmt::format("mcastaddr: \"{}\" is not a multicast group: use an address from "
                                   "239.0.0.0 to 239.255.255.255, or in ff15::/16",
                                   shown(line.value)));
    }
    (key == "bindnetaddr" ? link.bind_network : link.multicast_group) = canonical(line.value);
    interface_->group_line = key == "mcastaddr" ? line.number : interface_->group_line;
    return {};
  }
  if (key == "broadcast") {
    const auto value = flag(line);
    if (!value) return fail(value.error());
    link.broadcast = *value;
    if (*value) interface_->group_line = line.number;
    return {};
  }
  if (key == "ttl") return set_number(line, link.ttl, 0, 255);
  if (key == "knet_link_priority") return set_number(line, link.priority, 0, 255);
  if (key == "knet_ping_interval") return milliseconds(link.ping_interval, 5);
  if (key == "knet_ping_timeout") return milliseconds(link.ping_timeout, 10);
  if (key == "knet_ping_precision") return set_number(line, link.ping_precision, 1, 1000000);
  if (key == "knet_pong_count") return set_number(line, link.pong_count, 1, 100);
  if (key == "knet_transport") {
    if (line.value == "udp" || line.value == "UDP") return {};
    if (lower_case(line.value) == "sctp") {
      unused(line, "frames go by UDP, so open that port in the firewall");
      return {};
    }
    return bad(
        line, fmt::format("knet_transport \"{}\" is not supported: remove it to use UDP", shown(line.value)));
  }
  if (key == "member") return bad(line, "members are listed in nodelist { node { ring0_addr: ... } }");
  unknown(line);
  return {};
}

Result<void> ConfigParser::member(const Line& line) {
  if (line.key != "memberaddr") {
    unknown(line);
  } else if (interface_->members.size() < kMaxNodes) {
    interface_->members.emplace_back(line.number, line.value);
  } else {
    return bad(line, fmt::format("at most {} nodes are supported", kMaxNodes));
  }
  return {};
}

Result<void> ConfigParser::end_interface() {
  const unsigned link = interface_->link.value_or(interfaces_);
  ++interfaces_;
  const DraftInterface draft = std::move(*interface_);
  interface_.reset();
  const Line line{draft.line, {}, {}};
  const LinkOptions& o = draft.options;
  if (link >= kMaxLinks) return bad(line, fmt::format("links have the numbers 0 to {}", kMaxLinks - 1));
  if (config_.totem.links.contains(link))
    return bad(line, fmt::format("link {} has an interface section already", link));
  if (o.broadcast && !o.multicast_group.empty())
    unused({draft.group_line, "mcastaddr", {}}, "broadcast is on");
  const Milliseconds interval = o.ping_interval.value_or(Milliseconds(0));
  if (o.ping_timeout && *o.ping_timeout <= interval) {
    return bad(
        line, fmt::format("link {}: knet_ping_timeout ({} ms) must be above knet_ping_interval ({} ms)", link,
                          o.ping_timeout->count(), interval.count()));
  }
  if (!draft.members.empty()) member_lists_[link] = draft;
  group_lines_[link] = draft.group_line;
  config_.totem.links[link] = o;
  if (o.port && link == 0) config_.totem.port = *o.port;
  return {};
}

Result<void> ConfigParser::node(const Line& line) {
  if (line.key == "nodeid") {
    const auto value = number(line, 1, 0xffffffff);
    if (!value) return fail(value.error());
    if (node_->has_id) return bad(line, "this node has a nodeid already");
    node_->node.id = NodeId{static_cast<std::uint32_t>(*value)};
    node_->has_id = true;
    return {};
  }
  if (line.key == "name") {
    if (line.value.empty() || line.value.size() > kMaxName)
      return bad(line, "a node's name has 1 to 255 bytes");
    node_->node.name = line.value;
    return {};
  }
  if (line.key == "quorum_votes") return set_number(line, node_->node.votes, 0, 1000);
  if (line.key.starts_with("ring") && line.key.ends_with("_addr")) {
    const std::string_view digits = line.key.substr(4, line.key.size() - 9);
    const auto link = number({line.number, line.key, digits}, 0, kMaxLinks - 1);
    if (!link)
      return bad(line,
                 fmt::format("{}: links are ring0_addr to ring{}_addr", shown(line.key), kMaxLinks - 1));
    if (line.value.empty() || line.value.size() > kMaxName ||
        line.value.find_first_of(" \t\"'/\\") != std::string_view::npos) {
      return bad(line, fmt::format("{}: \"{}\" is neither an address nor a name", shown(line.key),
                                   shown(line.value)));
    }
    if (is_numeric(line.value) && !is_address(line.value)) {
      return bad(line, fmt::format("{}: \"{}\" is not a valid address", shown(line.key), shown(line.value)));
    }
    if (!node_->addresses.try_emplace(static_cast<unsigned>(*link), canonical(line.value)).second) {
      return bad(line, fmt::format("this node has a {} already", shown(line.key)));
    }
    return {};
  }
  unknown(line);
  return {};
}

Result<void> ConfigParser::end_node() {
  DraftNode draft = std::move(*node_);
  node_.reset();
  const Line line{draft.line, {}, {}};
  // Links may be removed, the first one too.
  if (draft.addresses.empty()) return bad(line, "this node has no ring0_addr: give its address");
  const unsigned last = draft.addresses.rbegin()->first;
  for (unsigned i = 0; i <= last; ++i) {
    const auto found = draft.addresses.find(i);
    draft.node.addresses.push_back(found == draft.addresses.end() ? "" : found->second);
  }
  if (draft.node.name.empty()) {
    draft.node.name = draft.addresses.begin()->second;
    if (is_numeric(draft.node.name)) draft.node.naming = ConfiguredNode::Naming::kUnknown;
  }
  nodes_.push_back(std::move(draft));
  return {};
}

// Ours; Corosync passes over sections that it does not know.
Result<void> ConfigParser::systole(const Line& line) {
  if (line.key == "wait_for_consensus") {
    const auto value = flag(line);
    if (!value) return fail(value.error());
    config_.wait_for_consensus = *value;
    no_wait_line_ = line.number;
    return {};
  }
  if (line.key != "provider") {
    unknown(line);
    return {};
  }
  if (line.value != "ring" && line.value != "corosync")
    return bad(line,
               fmt::format("provider \"{}\" is not known: ring (Systole's own) or corosync (one that runs "
                           "on this host)",
                           shown(line.value)));
  config_.provider = line.value == "ring" ? Provider::kRing : Provider::kCorosync;
  return {};
}

Result<void> ConfigParser::quorum(const Line& line) {
  QuorumOptions& q = config_.quorum;
  if (line.key == "provider") {
    if (line.value != "corosync_votequorum") {
      return bad(line,
                 fmt::format("provider \"{}\" is not known: use corosync_votequorum", shown(line.value)));
    }
    return {};
  }
  if (line.key == "expected_votes") {
    const auto value = number(line, 0, 100000);
    if (!value) return fail(value.error());
    if (*value > 0) q.expected_votes = static_cast<unsigned>(*value);
    return {};
  }
  if (line.key == "two_node" || line.key == "wait_for_all" || line.key == "last_man_standing" ||
      line.key == "auto_tie_breaker" || line.key == "allow_downscale" ||
      line.key == "expected_votes_tracking") {
    const auto value = flag(line);
    if (!value) return fail(value.error());
    if (line.key == "two_node") {
      q.two_node = *value;
      two_node_line_ = line.number;
    } else if (line.key == "wait_for_all") {
      q.wait_for_all = *value;
    } else if (line.key == "last_man_standing") {
      q.last_man_standing = *value;
    } else if (line.key == "auto_tie_breaker") {
      q.auto_tie_breaker = *value;
    } else if (line.key == "allow_downscale") {
      q.allow_downscale = *value;
    } else {
      q.expected_votes_tracking = *value;
    }
    return {};
  }
  if (line.key == "last_man_standing_window") {
    const auto value = number(line, 1, 3600 * 1000);
    if (!value) return fail(value.error());
    q.last_man_standing_window = Milliseconds(*value);
    return {};
  }
  if (line.key == "auto_tie_breaker_node") return tie_breaker(line);
  if (line.key == "votes") {
    unused(line, "write quorum_votes into the node's section");
    return {};
  }
  unknown(line);
  return {};
}

Result<void> ConfigParser::device(const Line& line, std::string_view section) {
  const auto taken = device_->take(section, line.key, line.value);
  if (!taken) return bad(line, taken.error().message);
  if (!*taken) unknown(line);
  return {};
}

// "lowest", "highest", or node ids separated by spaces.
Result<void> ConfigParser::tie_breaker(const Line& line) {
  QuorumOptions& q = config_.quorum;
  q.tie_breaker_nodes.clear();
  tie_breaker_line_ = line.number;
  if (line.value == "lowest" || line.value == "highest") {
    q.tie_breaker =
        line.value == "lowest" ? QuorumOptions::TieBreaker::kLowest : QuorumOptions::TieBreaker::kHighest;
    return {};
  }
  q.tie_breaker = QuorumOptions::TieBreaker::kList;
  for (const std::string_view word : split<std::string_view>(line.value, " \t")) {
    const auto id = number({line.number, line.key, word}, 1, UINT32_MAX);
    if (!id) return fail(id.error());
    q.tie_breaker_nodes.push_back(NodeId{static_cast<std::uint32_t>(*id)});
  }
  if (q.tie_breaker_nodes.empty())
    return bad(line, "auto_tie_breaker_node is lowest, highest, or a list of node ids separated by spaces");
  return {};
}

Result<void> ConfigParser::logging(const Line& line) {
  if (line.key == "logfile") {
    if (line.value.empty() || line.value.front() != '/') return bad(line, "logfile must be an absolute path");
    logfile_ = line.value;
    return {};
  }
  if (line.key == "to_logfile" || line.key == "to_stderr" || line.key == "to_syslog") {
    const auto value = flag(line);
    if (!value) return fail(value.error());
    (line.key == "to_logfile" ? to_logfile_ : line.key == "to_stderr" ? to_stderr_ : to_syslog_) = *value;
    return {};
  }
  if (line.key == "debug") {
    if (line.value == "trace") {
      config_.debug = true;
      return {};
    }
    const auto value = flag(line);
    if (!value) return fail(value.error());
    config_.debug = *value;
    return {};
  }
  if (line.key == "syslog_facility" && line.value != "daemon") unused(line, "syslog's facility is daemon");
  if (line.key == "timestamp" || line.key == "fileline" || line.key == "function_name" ||
      line.key == "syslog_facility" || line.key == "syslog_priority" || line.key == "logfile_priority" ||
      line.key == "blackbox" || line.key == "format") {
    return {};
  }
  unknown(line);
  return {};
}

// Of one of Corosync's subsystems, which are not ours: it has no effect. Debian's file has such a section.
void ConfigParser::subsystem_logging(const Line& line) {
  static const std::set<std::string, std::less<>> kKnown = {
      "subsys",           "debug",           "to_stderr",       "to_logfile", "to_syslog", "logfile",
      "logfile_priority", "syslog_facility", "syslog_priority", "tags"};
  if (!kKnown.contains(line.key)) unknown(line);
}

}  // namespace systole::membership
