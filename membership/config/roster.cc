#include "membership/config/roster.h"

#include <algorithm>
#include <sstream>

#include "base/stored_format.h"
#include "membership/config/config_parser.h"

namespace systole::membership {
namespace {

constexpr std::string_view kRosterHeader = "systole-nodes ";
constexpr StoredFormat kRosterFormat{"list of discovered nodes", 1};

bool read_roster_line(const std::string& line, Roster& roster) {
  std::istringstream words(line);
  std::string keyword;
  std::uint32_t number = 0;
  if (!(words >> keyword >> number)) return false;
  if (keyword == "expected-quorum-votes") return (roster.cib_votes = number) <= Roster::kMostNodes;
  if (keyword != "node" || number == 0 || roster.nodes.size() == Roster::kMostNodes) return false;
  std::vector<std::string>& addresses = roster.nodes[NodeId{number}];
  for (std::string address; words >> address;) {
    if (address != "-" && !is_address(address)) return false;
    addresses.push_back(address == "-" ? "" : address);
  }
  return !addresses.empty() && !addresses[0].empty() && addresses.size() <= kMaxLinks;
}

Roster united(Roster one, const Roster& other) {
  one.nodes.insert(other.nodes.begin(), other.nodes.end());
  return one;
}

bool is_cluster(const Roster& roster) { return roster.nodes.size() > 1; }

// Takes over what other members of this cluster have agreed on. Two groups that share no node become one only
// while they are within the expected votes: then at most one of them can have had quorum.
NextRoster catch_up(const Roster& own, const std::map<NodeId, Roster>& heard, unsigned least) {
  NextRoster next{own};
  for (const auto& [sender, theirs] : heard) {
    if (!is_cluster(theirs)) continue;
    Roster both = united(next.roster, theirs);
    const bool overlap = both.nodes.size() < next.roster.nodes.size() + theirs.nodes.size();
    if (both.nodes.size() <= Roster::kMostNodes &&
        (overlap || (is_cluster(own) && both.nodes.size() <= least))) {
      next.roster = std::move(both);
    } else if (is_cluster(own)) {
      next.strangers.push_back(sender);
    }
  }
  return next;
}

// How many new nodes may be added in one step.
std::size_t room_for_nodes(const Roster& own, const std::map<NodeId, Roster>& heard,
                           const RosterSituation& now) {
  const std::size_t listed = own.nodes.size(), most = Roster::kMostNodes - listed;
  if (!is_cluster(own)) {
    const bool cluster_heard =
        std::ranges::any_of(heard, [](const auto& entry) { return is_cluster(entry.second); });
    const bool founds =
        now.has_listened && !cluster_heard && !heard.empty() && now.self < heard.begin()->first;
    return founds ? most : 0;
  }
  if (listed < now.least_votes) return std::min<std::size_t>(now.least_votes - listed, most);
  // Majorities of totals that differ by one share a node. The members must still be one before it joins.
  return now.quorate && 2 * now.members > listed + 1 ? std::min<std::size_t>(1, most) : 0;
}

}  // namespace

std::string to_text(const Roster& roster) {
  std::string text =
      fmt::format("{}{}\nexpected-quorum-votes {}\n", kRosterHeader, kRosterFormat.newest, roster.cib_votes);
  for (const auto& [id, addresses] : roster.nodes) {
    text += fmt::format("node {}", raw(id));
    for (const std::string& address : addresses) text += " " + (address.empty() ? "-" : address);
    text += '\n';
  }
  return text;
}

Result<Roster> parse_roster(std::string_view text, std::string_view path) {
  const std::uint64_t version = version_after(kRosterHeader, text);
  if (auto supported = kRosterFormat.check(path, version); !supported) return fail(supported.error());
  Roster roster;
  std::istringstream lines{std::string(text)};
  std::string line;
  std::getline(lines, line);
  bool valid = version > 0;
  while (valid && std::getline(lines, line)) valid = read_roster_line(line, roster);
  if (valid && !roster.nodes.empty()) return roster;
  return fail(Errc::kParse, "The list of discovered nodes {} is damaged; copy it from another node", path);
}

Result<Roster> own_roster(const ClusterConfig& config, const std::vector<Interface>& interfaces,
                          const Roster& stored) {
  for (const auto& [id, addresses] : stored.nodes) {
    if (std::ranges::count(interfaces, addresses[0], &Interface::address) > 0)
      return Roster{{{id, addresses}}};
  }
  std::vector<std::string> addresses;
  for (const auto& [link, options] : config.totem.links) {
    const auto own = interface_in(options.bind_network, interfaces);
    if (!own) {
      return fail(
          Errc::kUnavailable,
          "This host has no address in the network of link {}, bindnetaddr \"{}\"; bring the interface up, "
          "or correct corosync.conf",
          link, options.bind_network);
    }
    addresses.resize(link);
    addresses.push_back(own->address);
  }
  const NodeId given = config.discovery->own_id;
  const NodeId id = given != NodeId{} ? given : id_of_address(addresses[0], config.totem);
  if (id == NodeId{})
    return fail(Errc::kInvalidConfig, "No node id can be made of {}; set nodeid in the totem section",
                addresses[0]);
  return Roster{{{id, addresses}}};
}

unsigned least_votes(const Discovery& discovery, const Roster& roster) {
  return std::max(discovery.stated_votes > 0 ? discovery.stated_votes : 2, roster.cib_votes);
}

void apply_roster(ClusterConfig& config, const Roster& roster) {
  config.nodes.clear();
  for (const auto& [id, addresses] : roster.nodes)
    config.nodes.push_back({id, addresses[0], addresses, 1, 0, ConfiguredNode::Naming::kUnknown});
  QuorumOptions& quorum = config.quorum;
  quorum.expected_votes =
      std::max(least_votes(*config.discovery, roster), static_cast<unsigned>(roster.nodes.size()));
  if (quorum.two_node && quorum.expected_votes != 2U) {
    quorum.wait_for_all = quorum.wait_for_all.value_or(true);
    quorum.two_node = false;
    config.warnings.push_back(fmt::format(
        "quorum: two_node is off, because the discovered nodes or the property expected-quorum-votes make it "
        "{} expected votes",
        *quorum.expected_votes));
  }
}

NextRoster next_roster(const Roster& own, const std::map<NodeId, Roster>& heard,
                       const RosterSituation& situation) {
  NextRoster next = catch_up(own, heard, situation.least_votes);
  if (next.roster != own) return next;
  const std::size_t limit = own.nodes.size() + room_for_nodes(own, heard, situation);
  for (const auto& [sender, theirs] : heard) {
    if (!is_cluster(theirs) && next.roster.nodes.size() < limit) next.roster = united(next.roster, theirs);
  }
  return next;
}

bool only_discovers(const ClusterConfig& now, const ClusterConfig& next) {
  if (!now.discovery || !next.discovery || now.discovery->stated_votes != next.discovery->stated_votes)
    return false;
  const bool keeps_all = std::ranges::all_of(
      now.nodes, [&](const ConfiguredNode& node) { return next.find(node.id) != nullptr; });
  const auto before = now.quorum.expected_votes, after = next.quorum.expected_votes;
  return keeps_all && after >= before && (next.nodes.size() > now.nodes.size() || after > before);
}

}  // namespace systole::membership
