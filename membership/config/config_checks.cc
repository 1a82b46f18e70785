// What must fit together in corosync.conf, looked at once it has been read.
#include <algorithm>
#include <set>

#include "membership/config/config_parser.h"
#include "membership/wire.h"

namespace systole::membership {

Result<void> ConfigParser::finish() {
  if (auto listed = list_members(); !listed) return listed;
  if (auto checked = nodes_.empty() ? check_discovery() : check_nodes(); !checked) return checked;
  if (auto checked = check_totem(); !checked) return checked;
  if (auto checked = check_quorum(); !checked) return checked;
  check_logging();
  return {};
}

// Standard error and syslog are Corosync's defaults. Where a file says nothing of either, standard error is
// enough: systemd puts both into the same journal.
void ConfigParser::check_logging() {
  const bool named = to_logfile_ || to_stderr_ || to_syslog_;
  config_.log_to_stderr = to_stderr_.value_or(true);
  config_.log_to_syslog = to_syslog_.value_or(named);
  if (!to_logfile_.value_or(false)) return;
  config_.log_file = logfile_;
  if (logfile_.empty()) config_.warnings.push_back("logging: to_logfile is on, but there is no logfile");
}

// As Corosync 2: unless the transport is knet, the IPv4 address of link 0 is a node's id if it has none.
Result<void> ConfigParser::derive_id(DraftNode& draft) const {
  const Line line{draft.line, {}, {}};
  if (!ids_from_addresses_)
    return bad(line, "this node has no nodeid: give each node a unique one, starting at 1");
  const std::string& address = draft.node.addresses[0];
  draft.node.id = id_of_address(address, config_.totem);
  if (draft.node.id == NodeId{} && (address.empty() || is_numeric(address) || device_)) {
    return bad(line,
               "this node has no nodeid, and no numeric IPv4 ring0_addr to derive one from: give each node a "
               "unique nodeid, starting at 1");
  }
  return {};
}

// Corosync 1 lists the nodes in each interface section. The lists of all links have the same order.
Result<void> ConfigParser::list_members() {
  if (member_lists_.empty()) return {};
  const DraftInterface& first = member_lists_.begin()->second;
  if (!nodes_.empty()) {
    warn({first.members[0].first, {}, {}}, "member sections have no effect beside a nodelist");
    return {};
  }
  for (std::size_t i = 0; i < first.members.size(); ++i) {
    node_ = DraftNode{};
    node_->line = first.members[i].first;
    for (const auto& [link, list] : member_lists_) {
      if (list.members.size() != first.members.size())
        return bad({list.line, {}, {}},
                   "the interface sections have different numbers of members: list every node in each");
      const std::string key = fmt::format("ring{}_addr", link);
      if (auto taken = node({list.members[i].first, key, list.members[i].second}); !taken) return taken;
    }
    if (auto ended = end_node(); !ended) return ended;
  }
  return {};
}

Result<void> ConfigParser::check_discovery() {
  const bool multicast = !transport_given_ || config_.totem.transport == "udp";
  if (!multicast || config_.link(0).bind_network.empty() || config_.provider != Provider::kRing || device_) {
    return fail(Errc::kInvalidConfig,
                "corosync.conf lists no nodes: add  nodelist {{ node {{ nodeid: 1 name: ... ring0_addr: ... "
                "}} }}, a line each");
  }
  config_.discovery = Discovery{config_.quorum.expected_votes.value_or(0), own_id_};
  return {};
}

Result<void> ConfigParser::check_nodes() {
  if (own_id_line_ > 0) unused({own_id_line_, "nodeid", {}}, "the nodes' ids are those of the node list");
  std::map<NodeId, unsigned> ids;
  std::map<std::string, unsigned> names, addresses;
  for (DraftNode& d : nodes_) {
    const Line line{d.line, {}, {}};
    if (!d.has_id) {
      if (auto derived = derive_id(d); !derived) return derived;
    }
    if (const auto [it, added] = ids.emplace(d.node.id, d.line); !added && d.node.id != NodeId{}) {
      return bad(line, fmt::format("nodeid {} is already used in line {}: each node needs a unique one",
                                   raw(d.node.id), it->second));
    }
    if (const auto [it, added] = names.emplace(d.node.name, d.line); !added) {
      return bad(line, fmt::format("the name {} is already used in line {}: each node needs a unique one",
                                   shown(d.node.name), it->second));
    }
    for (std::size_t link = 0; link < d.node.addresses.size(); ++link) {
      if (d.node.addresses[link].empty()) continue;
      const auto [it, added] = addresses.emplace(fmt::format("{} {}", link, d.node.addresses[link]), d.line);
      if (!added) {
        return bad(line, fmt::format("ring{}_addr {} is already used in line {}", link,
                                     shown(d.node.addresses[link]), it->second));
      }
    }
    d.node.line = d.line;
    config_.nodes.push_back(d.node);
  }
  std::sort(config_.nodes.begin(), config_.nodes.end(),
            [](const ConfiguredNode& a, const ConfiguredNode& b) { return a.id < b.id; });
  return {};
}

Result<void> ConfigParser::check_totem() {
  const bool needs_ipv4 = config_.totem.transport == "udp" || config_.find(NodeId{}) != nullptr;
  if (needs_ipv4 && !ip_version_given_) config_.totem.ip_version = "ipv4";
  config_.totem.token_is_default = !token_given_;
  if (!token_given_) config_.totem.token = TotemOptions::kDefaultToken;
  if (!config_.wait_for_consensus && config_.provider == Provider::kCorosync)
    unused({no_wait_line_, "wait_for_consensus", {}}, "Corosync always waits; set a lower consensus instead");
  const TotemOptions& t = config_.totem;
  if (t.consensus && *t.consensus < t.join) {
    return fail(Errc::kInvalidConfig,
                "corosync.conf: consensus ({} ms) is below join ({} ms): leave it out, or raise it",
                t.consensus->count(), t.join.count());
  }
  if (t.token_retransmit && *t.token_retransmit >= t.token) {
    return fail(
        Errc::kInvalidConfig,
        "corosync.conf: token_retransmit ({} ms) is not below token ({} ms): leave it out, or lower it",
        t.token_retransmit->count(), t.token.count());
  }
  return check_links();
}

Result<void> ConfigParser::check_links() {
  const TotemOptions& t = config_.totem;
  for (std::size_t link = 0; link < config_.links(); ++link) {
    const auto number = static_cast<unsigned>(link);
    if (!config_.link(number).port && t.port + link > 65535) {
      return fail(Errc::kInvalidConfig,
                  "corosync.conf: link {} would have port {}: give it an interface section with mcastport",
                  link, t.port + link);
    }
  }
  if (config_.discovery) return {};
  for (const auto& [link, options] : t.links) {
    const auto line = group_lines_.find(link);
    const bool group = options.broadcast || !options.multicast_group.empty();
    if (group && t.transport != "udp") {
      unused({line->second, options.broadcast ? "broadcast" : "mcastaddr", {}},
             fmt::format("transport {} uses unicast, so the line can be removed", t.transport));
    }
    if (link >= config_.links())
      warn({last_line_, {}, {}},
           fmt::format("no node has a ring{}_addr for the interface section of link {}", link, link));
  }
  for (const ConfiguredNode& node : config_.nodes) {
    const ConfiguredNode& first = config_.nodes.front();
    for (unsigned link = 0; link < config_.links(); ++link) {
      const auto has = [link](const ConfiguredNode& n) {
        return link < n.addresses.size() && !n.addresses[link].empty();
      };
      if (has(node) != has(first)) {
        warn({last_line_, {}, {}},
             fmt::format("node {} has {} ring{}_addr, node {} has {}: link {} does not connect them",
                         node.name, has(node) ? "a" : "no", link, first.name, has(first) ? "one" : "none",
                         link));
      }
    }
  }
  return {};
}

// Corosync starts with two_node in any cluster, and keeps the wait_for_all that it implies.
void ConfigParser::check_two_node() {
  QuorumOptions& q = config_.quorum;
  if (!q.two_node || device_) return;
  const Line line{two_node_line_, "two_node", {}};
  const bool two = config_.discovery || config_.nodes.size() == 2;
  if (two && q.expected_votes == 1U) {
    q.expected_votes = 2;
    if (config_.discovery) config_.discovery->stated_votes = 2;
    warn(line, "with two_node, expected_votes is 2, not 1");
  }
  if (two && q.expected_votes.value_or(2) == 2 && !q.auto_tie_breaker) return;
  unused(line,
         q.auto_tie_breaker ? "auto_tie_breaker is on" : "it needs exactly two nodes with one vote each");
  q.wait_for_all = q.wait_for_all.value_or(true);
  q.two_node = false;
}

Result<void> ConfigParser::check_quorum() {
  const QuorumOptions& q = config_.quorum;
  check_two_node();
  if (tie_breaker_line_ > 0 && !q.auto_tie_breaker)
    unused({tie_breaker_line_, "auto_tie_breaker_node", {}}, "it needs auto_tie_breaker: 1");
  unsigned votes = 0;
  bool equal = true;
  for (const ConfiguredNode& node : config_.nodes) {
    votes += node.votes;
    equal &= node.votes == 1;
  }
  if (q.two_node && !device_ && !config_.discovery && votes != 2)
    unused({two_node_line_, "two_node", {}}, "it needs exactly two nodes with one vote each");
  for (const NodeId id : q.tie_breaker_nodes) {
    if (config_.find(id) == nullptr && !config_.discovery)
      warn({tie_breaker_line_, {}, {}},
           fmt::format("node {} is not in the nodelist and breaks no tie", raw(id)));
  }
  if (q.last_man_standing && !equal) {
    config_.quorum.last_man_standing = false;
    config_.warnings.push_back("quorum: last_man_standing is off, because it needs one vote of each node");
  }
  if (device_) {
    if (auto checked = check_device(votes, equal); !checked) return checked;
  }
  if (q.last_man_standing && !q.wait_for_all.value_or(false)) {
    config_.warnings.push_back(
        "quorum: with last_man_standing and without wait_for_all, nodes that start in separate partitions "
        "can each gain quorum: add wait_for_all: 1");
  }
  if (q.allow_downscale && (q.two_node || q.device_votes)) {
    config_.warnings.push_back(
        "quorum: allow_downscale has no effect beside two_node or a quorum device: nodes that leave are "
        "still "
        "expected");
  }
  if (votes == 0 && !config_.discovery)
    return fail(Errc::kInvalidConfig, "corosync.conf: no node has a vote: leave quorum_votes out");
  return {};
}

Result<void> ConfigParser::check_device(unsigned votes, bool equal) {
  QuorumOptions& q = config_.quorum;
  const Line line{device_lines_["quorum.device"], {}, {}};
  if (q.last_man_standing || q.auto_tie_breaker) {
    warn(line, "a quorum device excludes last_man_standing and auto_tie_breaker: the device is not used");
    device_.reset();
    check_two_node();
    return {};
  }
  if (q.two_node)
    return bad(
        line,
        "two_node and a quorum device exclude each other: remove two_node, the device's vote does its work");
  const auto least = std::ranges::min_element(config_.nodes, {}, &ConfiguredNode::votes);
  auto options =
      device_->finish({config_.totem.cluster_name, votes, least->votes, equal, q.expected_votes.has_value()});
  if (!options) return bad(line, options.error().message);
  for (const std::string& warning : options->warnings) warn(line, warning);
  if (options->device.tie_breaker == DeviceOptions::TieBreaker::kNode &&
      config_.find(options->device.tie_breaker_node) == nullptr) {
    return bad(line, fmt::format("the device's tie_breaker names node {}, which is not in the nodelist",
                                 raw(options->device.tie_breaker_node)));
  }
  if (options->device.model == DeviceOptions::Model::kDisk && raw(config_.nodes.back().id) > kMaxNodes) {
    return bad(line,
               fmt::format("a quorum disk has slots for the nodeids 1 to {}, not for {}: renumber the nodes",
                           kMaxNodes, raw(config_.nodes.back().id)));
  }
  q.device_votes = options->votes;
  q.device = std::move(options->device);
  return {};
}

}  // namespace systole::membership
