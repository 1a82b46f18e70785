#include "admin/findings/membership.h"

#include <algorithm>
#include <cstdlib>
#include <map>

#include "admin/findings/causes/causes.h"
#include "admin/findings/checklist.h"
#include "admin/findings/crash_loops.h"
#include "admin/findings/fence_events.h"
#include "admin/findings/node_identity.h"
#include "admin/findings/planned_work.h"
#include "admin/findings/ports/vrrp_network.h"
#include "admin/findings/releases.h"
#include "admin/findings/silence.h"
#include "admin/state/votes.h"
#include "base/net/address.h"
#include "base/previous_release.h"
#include "base/unix_time.h"
#include "cib/reading/nodes.h"
#include "report/format/output.h"
#include "report/status/ring_view.h"

namespace systole::cli {
namespace {

constexpr double kLossWrong = 0.05, kLossNoted = 0.01;
constexpr std::int64_t kClockAhead = 60;    // Seconds.
constexpr std::int64_t kClockOff = 10'000;  // Milliseconds.
constexpr unsigned kSmallestPacket = 1280;

std::string times_text(std::uint64_t count) { return count == 1 ? "once" : fmt::format("{} times", count); }

const char* absence(const ClusterInfo::Node& node) {
  return node.joins > 0 ? "is lost" : "was not seen since this node's start";
}

class MembershipChecks : Checklist {
 public:
  explicit MembershipChecks(const HealthInput& input) : in_(input), info_(input.info) {}

  Findings run() {
    check_ring();
    append(findings_, silence_findings(info_, in_.document));
    check_nodes();
    if (in_.document != nullptr) append(findings_, release_findings(releases_of(*in_.document, &info_)));
    check_quorum();
    check_links();
    check_refused();
    check_clock();
    return std::move(findings_);
  }

 private:
  std::uint64_t token_us() const {
    const auto found = info_.totem.find("token");
    return (found == info_.totem.end() ? 1000 : found->second) * 1000;
  }
  std::size_t members() const {
    return static_cast<std::size_t>(
        std::count_if(info_.nodes.begin(), info_.nodes.end(), [](const auto& n) { return n.member; }));
  }
  std::string plain_name(std::uint32_t id) const {
    const ClusterInfo::Node* node = info_.find(id);
    return node == nullptr || node->name.empty() ? std::to_string(id) : node->name;
  }
  const ClusterInfo::Peer* peer(std::uint32_t id) const {
    for (const auto& each : info_.peers) {
      if (each.id == id) return &each;
    }
    return nullptr;
  }

  // Then this node's nodelist may not be the cluster's, and advice on votes that rests on it is dangerous.
  bool confs_differ() const { return !info_.other_confs.empty(); }
  // A missing node runs: what is meant for nodes that are off would make two clusters of one.
  bool missing_runs() const {
    return std::ranges::any_of(info_.nodes, [this](const auto& node) { return is_heard(info_, node); });
  }

  // The ring counts a node as heard for one token timeout after its last frame, and a fencing can be faster.
  bool was_just_fenced(const ClusterInfo::Node& node) const {
    const std::int64_t since = epoch_seconds(in_.now) - static_cast<std::int64_t>(token_us() / 1'000'000) - 1;
    return is_heard(info_, node) && refused_frames(info_, node) == nullptr &&
           (fenced_since(in_.fencing, node.name, "reboot", since) ||
            fenced_since(in_.fencing, node.name, "off", since));
  }

  // Fencing also leaves a node expected to be down, but erases its incarnation.
  bool shut_down_cleanly(const ClusterInfo::Node& node) const {
    if (in_.document == nullptr) return false;
    const pugi::xml_node state = cib::node_state(*in_.document, NodeId{node.id});
    return std::string_view(state.attribute("expected").value()) == "down" &&
           !state.attribute("incarnation").empty();
  }

  // The fencing that has ended the node's last life, or null.
  const FenceEvent* fencing_of_absent(const ClusterInfo::Node& node) const {
    if (in_.document == nullptr || !is_known_off(info_, *in_.document, node)) return nullptr;
    const auto found = std::ranges::find_if(in_.fencing, [&](const FenceEvent& each) {
      return each.target == node.name && each.succeeded && each.action != "on";
    });
    return found == in_.fencing.end() ? nullptr : &*found;
  }

  // The roll has taken the node out of the cluster, and has yet to find it well again.
  bool is_rolled(const ClusterInfo::Node& node) const {
    const auto roll = in_.document == nullptr ? std::nullopt : cib::roll::read(*in_.document);
    return roll && roll->phase == cib::roll::Phase::kAway && roll->node() == node.name &&
           (node.member || shut_down_cleanly(node));
  }
  bool is_excused(const ClusterInfo::Node& node) const {
    return is_rolled(node) && proceeding_roll(*in_.document, in_.now);
  }
  // After its reboot, a node's links and its connection to the arbitrator take a while.
  void excuse_last_if_rolled(std::uint32_t id) {
    if (const auto* node = info_.find(id); node != nullptr && is_excused(*node))
      excuse_by_roll(findings_.back());
  }

  void check_ring();
  void add_rolled_absence(const ClusterInfo::Node& node);
  void check_nodes();
  void add_missed_voters(std::vector<std::string> absent, bool may_be_off);
  void check_quorum();
  void check_confs();
  // Corosync counts no votes for a device whose client is not running.
  bool has_device() const { return info_.device_votes > 0 || !info_.device_problem.empty(); }
  void check_device();
  std::string votes_remedy() const;
  void check_loopback();
  void check_networks();
  void check_links();
  void check_refused();
  void check_clock();

  const HealthInput& in_;
  const ClusterInfo& info_;
};

void MembershipChecks::check_ring() {
  begin("ring");
  if (info_.engine && info_.engine->settings.empty())
    wrong({kNoMembership},
          "Corosync, the membership provider, is not running on this host or does not answer",
          "start it (systemctl start corosync), and check its log if it exits; if it is running, it may be "
          "forming a membership");
  else if (info_.ring_state != "OPERATIONAL")
    wrong({kNoMembership}, fmt::format("it is in the state {}: a view is being formed", info_.ring_state),
          "if this lasts, look at the links and at the log");
  if (info_.dc.empty())
    wrong({kNoDc}, "there is no DC, so no resource is started, stopped or recovered",
          info_.quorate ? "a member becomes DC once the membership has formed; check the log if this lasts"
                        : "without quorum, a member becomes DC after dc-deadtime (20 s unless it is set)");
  if (!info_.synced)
    wrong({kNotSynchronised}, "this node does not have the cluster's configuration yet",
          "wait; see the log if this lasts");
  if (info_.token_rotation_us > token_us() / 2)
    wrong({kSlowToken},
          fmt::format("a token rotation takes {} ms, and the token timeout is {} ms",
                      info_.token_rotation_us / 1000, token_us() / 1000),
          "raise totem.token in corosync.conf and run: crm cluster reload; find out which host or network is "
          "slow");
  if (info_.delays > 0) {
    note(fmt::format("the membership thread ran late {}, at worst {} ms", times_text(info_.delays),
                     info_.worst_delay_us / 1000),
         "this host was overloaded or paused: check its load and its hypervisor");
    set_scope(Finding::Scope::kHost);
  }
  if (!info_.key_waiting_for.empty())
    note(fmt::format("a key rotation is waiting for {} nodes", info_.key_waiting_for.size()),
         "systole ring -1 names them");
  good(fmt::format("{}, view {}, DC {}", info_.ring_state, view_id(info_), info_.dc));
}

void MembershipChecks::check_confs() {
  std::map<std::uint32_t, std::uint64_t> versions = info_.other_confs;
  versions[info_.local_id] = info_.config_version;
  const auto newest = std::ranges::max_element(versions, {}, [](const auto& node) { return node.second; });
  for (const auto& [id, version] : versions) {
    if (version < newest->second)
      wrong({kConfDiffers, plain_name(id)},
            fmt::format("{} runs with an older corosync.conf: its config_version is {}, and that of {} is {}",
                        node_name(info_, id), version, node_name(info_, newest->first), newest->second),
            fmt::format("copy corosync.conf from {} to all nodes, and run: crm cluster reload",
                        node_name(info_, newest->first)));
    else if (id != info_.local_id && version == info_.config_version)
      wrong({kConfDiffers, plain_name(id)},
            fmt::format("the corosync.conf that {} runs with lists other nodes than this node's",
                        node_name(info_, id)),
            "copy the right corosync.conf to all nodes, and run: crm cluster reload");
  }
}

void MembershipChecks::add_rolled_absence(const ClusterInfo::Node& node) {
  const bool excused = is_excused(node);
  wrong({kNodeAbsent, node.name},
        fmt::format(
            "{} {}", printable(node.name),
            excused ? "is away for its turn in the roll" : "has not returned from its turn in the roll"),
        "see the entry on the roll");
  findings_.back().follows = kRollIdentity;
  if (excused) excuse_by_roll(findings_.back());
}

void MembershipChecks::check_nodes() {
  begin("nodes");
  check_confs();
  const bool twin = std::ranges::any_of(info_.refused, [](const auto& r) { return r.reason == "twin"; });
  for (const auto& node : info_.nodes) {
    const std::string name = printable(plain_name(node.id));
    const Topic absent{kNodeAbsent, plain_name(node.id)};
    const auto* seen = peer(node.id);
    const FenceEvent* fencing = node.member ? nullptr : pending_fencing(in_.fencing, node.name);
    if (seen != nullptr && seen->quarantine_ms > 0) {
      wrong(absent,
            fmt::format("{} left {} recently and is kept out for {} s more", name, times_text(seen->flaps),
                        (seen->quarantine_ms + 999) / 1000),
            "find out why it flaps (its links, its load, its log); it is admitted again after that time");
    } else if (!node.member && seen != nullptr && info_.shares_no_level(*seen)) {
      wrong(absent,
            fmt::format("{} is kept out: it supports {} of the protocol, this node {}", name,
                        levels_text(seen->levels), levels_text(info_.levels)),
            seen->levels.newest < info_.levels.newest
                ? fmt::format("its release is too old. {}{}", kIfKeptOut, kHowToUpgrade)
                : "install on this node the version of Systole that it has");
    } else if (const auto* refused = refused_frames(info_, node)) {
      const RefusalWords words = refusal_words(refused->reason);
      wrong(absent, fmt::format("{} is kept out, its frames are refused: {}", name, words.what),
            words.remedy);
    } else if (fencing != nullptr && fencing->wait == FenceWait::kRestart) {
      // Its links still count as up for some seconds.
      wrong(absent,
            fmt::format("the daemon of {} has ended, and the node is fenced unless it restarts", name),
            "see its log; the entries on fencing below give the time left");
    } else if (was_just_fenced(node)) {
      wrong(absent, fmt::format("{} was fenced a moment ago", name),
            "wait until it has booted, or switch it on; crm fencing history gives the cause");
    } else if (!node.member && fencing == nullptr && is_rolled(node)) {
      add_rolled_absence(node);
    } else if (!node.member && seen != nullptr && seen->heard && !seen->hears_us && twin) {
      wrong(absent, fmt::format("{} ignores this node, because another host uses this node's id", name),
            refusal_words("twin").remedy);
    } else if (!node.member && seen != nullptr && seen->heard && !seen->hears_us) {
      wrong(absent, fmt::format("{} reaches this node, but does not receive this node's traffic", name),
            "look at the firewall for UDP in its direction, and at its log for refused frames");
    } else if (!node.member && seen != nullptr && seen->heard && info_.nodes.size() > 2) {
      wrong(absent,
            fmt::format("{} is running and reachable from this node, but another node cannot reach one of "
                        "the two, so they cannot share a membership",
                        name),
            "check the network between it and the other nodes; this node's log names the two that cannot "
            "reach each other");
    } else if (fencing != nullptr) {
      wrong(absent, fmt::format("{} {}, and is being fenced", name, absence(node)),
            "see the entries on fencing below");
    } else if (!node.member && seen != nullptr && seen->heard && !shut_down_cleanly(node)) {
      wrong(absent, fmt::format("{} was heard a moment ago, but is not a member", name),
            "check again in a few seconds; if this stays, read the logs of both nodes");
    } else if (!node.member && shut_down_cleanly(node)) {
      wrong(absent, fmt::format("{} is stopped: it shut down cleanly", name),
            "run on that node: crm cluster start");
    } else if (const FenceEvent* done = node.member ? nullptr : fencing_of_absent(node)) {
      wrong(absent,
            fmt::format("{} {}, and was fenced ({}) at {}", name, absence(node), printable(done->action),
                        ctime_text(done->completed)),
            done->action == "reboot" && !done->confirmed()
                ? "wait until it has booted, or switch it on if it stays off; if it does not join by itself, "
                  "run there: crm cluster start"
                : "repair it, and switch it on; crm fencing history gives the cause");
    } else if (!node.member) {
      wrong(absent, fmt::format("{} {}", name, absence(node)),
            "start it (crm cluster start there), or look at the links to it");
    } else if (seen != nullptr && unexplained_departures(in_.fencing, node.name, seen->flaps, in_.now) > 0) {
      note(fmt::format("{} left {} recently", name, times_text(seen->flaps)),
           "look at its links, load and log");
    }
  }
  for (Finding& each : node_identity_findings(in_)) add(std::move(each));
  if (in_.document != nullptr)
    for (Finding& loop : crash_loop_findings(*in_.document, in_.now)) add(std::move(loop));
  good(fmt::format("all {} are members", info_.nodes.size()));
}

// What brings votes back that are expected and not here.
std::string MembershipChecks::votes_remedy() const {
  if (confs_differ()) return "first give all nodes the same corosync.conf: see the entries above";
  if (info_.quorate && members() + 1 == info_.nodes.size() &&
      std::ranges::any_of(info_.nodes, [this](const auto& n) { return !n.member && is_rolled(n); }))
    return "see the entry on the roll";
  if (std::ranges::any_of(info_.nodes,
                          [this](const auto& n) { return is_heard(info_, n) && !was_just_fenced(n); }))
    return "fix what keeps the running nodes out: see their entries above";
  if (members() < info_.nodes.size()) return "bring the missing nodes back";
  if (has_device() && !info_.device_casts) return "restore the quorum device's vote";
  return fmt::format(
      "all nodes are present, so too many votes are expected: correct expected_votes in corosync.conf on all "
      "nodes, and run: corosync-quorumtool -e {}",
      info_.votes);
}

// A node that gets no vote of the device stops when its partners are lost, and nothing else shows it before.
void MembershipChecks::check_device() {
  if (!has_device()) return;
  if (!info_.device_problem.empty()) {
    wrong({kNoDeviceVote}, printable(info_.device_problem),
          "repair it: without the device this node has no quorum once the others are lost");
    excuse_last_if_rolled(info_.local_id);
  } else if (!info_.device_casts) {
    wrong({kQuorumDevice},
          fmt::format("the quorum device does not vote (its {} votes are missing)", info_.device_votes),
          "look at the arbitrator or the quorum disk, and at the log");
  }
  if (!info_.device_casts || info_.device_is_disk) return;
  for (const auto& node : info_.nodes) {
    if (!node.member || node.device_casts) continue;
    if (!node.local) {
      note(fmt::format("{} does not get the quorum device's vote, so it has no quorum on its own",
                       node_name(info_, node.id)),
           "run there: crm cluster health");
    } else if (info_.device_problem.empty()) {
      wrong({kNoDeviceVote}, "this node does not get the quorum device's vote, but other nodes do",
            "look at the arbitrator (systole-qnetd-tool -l there) and at this node's log");
      excuse_last_if_rolled(node.id);
    }
  }
}

// `absent`: the nodes of corosync.conf that are not members.
void MembershipChecks::add_missed_voters(std::vector<std::string> absent, bool may_be_off) {
  wrong({kNoQuorum},
        printable(
            fmt::format("this partition has no quorum: corosync.conf lists other nodes or votes than when "
                        "the cluster last had it, and a majority of those is needed too. It lacks {}",
                        fmt::join(info_.missed_voters, ", "))),
        "if the file is outdated, copy the right one to this node, and run: crm cluster restart. Otherwise "
        "start the missing nodes");
  if (!may_be_off) return;
  for (const std::string& name : info_.missed_voters)
    if (!std::ranges::contains(absent, name)) absent.push_back(name);
  findings_.back().remedy += fmt::format(
      "; if you have verified that they are off and will stay off: {} (it asks their power switches first)",
      printable(pengine::start_without(absent)));
  findings_.back().fixes = {{.kind = Fix::Kind::kStartWithout, .nodes = std::move(absent)}};
}

void MembershipChecks::check_quorum() {
  if (info_.engine && info_.engine->settings.empty()) return;  // Only Corosync knows, and it is not running.
  begin("quorum");
  // While a fencing waits, as for a watchdog or a delay, its target may well be running.
  const bool fencing_waits = std::ranges::any_of(
      in_.fencing, [](const FenceEvent& each) { return each.pending() && each.wait != FenceWait::kNone; });
  const bool may_be_off = !missing_runs() && !confs_differ() && !fencing_waits;
  std::vector<std::string> absent;
  for (const auto& node : info_.nodes)
    if (!node.member) absent.push_back(plain_name(node.id));
  if (!info_.missed_voters.empty()) {
    add_missed_voters(std::move(absent), may_be_off && !hears_unlisted(info_));
  } else if (!info_.quorate) {
    wrong({kNoQuorum},
          info_.waiting_for_all
              ? fmt::format("there is none yet: wait_for_all waits until all {} nodes have been seen",
                            info_.nodes.size())
              : fmt::format("this partition has no quorum: it has {} of {} votes, and needs {}", info_.votes,
                            info_.expected_votes, info_.threshold),
          votes_remedy());
    if (may_be_off && !absent.empty()) {
      findings_.back().remedy += fmt::format(
          "; if you have verified that they are off and will stay off: {} (it asks their power switches "
          "first)",
          pengine::start_without(absent));
      findings_.back().fixes = {{.kind = Fix::Kind::kStartWithout, .nodes = absent}};
    } else if (may_be_off) {
      findings_.back().fixes = {{.kind = Fix::Kind::kSetExpectedVotes, .votes = info_.votes}};
    }
  } else if (info_.votes < info_.expected_votes && info_.votes <= info_.threshold && !info_.two_node) {
    note(fmt::format("{} of {} votes, {} needed: losing one more node loses quorum", info_.votes,
                     info_.expected_votes, info_.threshold),
         votes_remedy());
  }
  check_device();
  if (info_.nodes.size() == 2 && !info_.two_node && !has_device() && !confs_differ())
    note("two nodes without two_node and without a device: the loss of one stops the other",
         "set two_node: 1 in the quorum section of corosync.conf, or add a quorum device");
  good(fmt::format("{} of {} votes, {} needed", info_.votes, info_.expected_votes, info_.threshold));
}

// From a loopback address no other host is reached: what Debian's /etc/hosts says of a host's own name.
void MembershipChecks::check_loopback() {
  std::set<std::uint32_t> told;
  for (const auto& link : info_.links) {
    const bool inside = is_loopback(link.local);
    if (inside == is_loopback(link.remote) || !told.insert(link.link).second) continue;
    wrong({kLoopbackAddress, std::to_string(link.link)},
          fmt::format("link {}: {} resolves to {} on this host, which other hosts cannot reach", link.link,
                      inside ? "this node" : node_name(info_, link.peer),
                      printable(inside ? link.local : link.remote)),
          fmt::format("correct its name in /etc/hosts, or write the address into ring{}_addr in "
                      "corosync.conf; then restart this node",
                      link.link));
  }
}

void MembershipChecks::check_networks() {
  // With a second link, the addresses of a keepalived pair would no longer leave a holder that is cut off.
  if (info_.nodes.size() < 2 || (in_.document != nullptr && replaces_vrrp(*in_.document))) return;
  std::vector<std::string> single;
  for (const auto& node : info_.nodes) {
    const auto networks = std::count_if(node.addresses.begin(), node.addresses.end(),
                                        [](const std::string& address) { return !address.empty(); });
    if (networks <= 1) single.push_back(node_name(info_, node.id));
  }
  const std::vector<std::string>& addresses = info_.nodes.front().addresses;
  const int free_link = addresses.size() > 1 && addresses.front().empty() ? 0 : 1;
  if (single.empty()) return;
  if (single.size() == info_.nodes.size())
    note(
        "there is one network only: its loss splits the cluster",
        fmt::format("give every node a ring{}_addr in corosync.conf and run: crm cluster reload", free_link));
  else
    note(fmt::format("{} {} only one network, and the others have more: its loss isolates {}",
                     fmt::join(single, ", "), single.size() == 1 ? "has" : "have",
                     single.size() == 1 ? "that node" : "those nodes"),
         "add the missing ringX_addr in corosync.conf on all nodes, and run: crm cluster reload");
  set_scope(Finding::Scope::kCluster);
}

void MembershipChecks::check_links() {
  if (!check_ring_is_current(info_)) return;  // The check of the ring reports that.
  begin("links");
  check_loopback();
  std::size_t looked_at = 0;
  for (const auto& link : info_.links) {
    const auto* node = info_.find(link.peer);
    if (node == nullptr || !node->member) continue;  // It is told of as a node.
    ++looked_at;
    const std::string name = fmt::format("link {} to {}", link.link, node_name(info_, link.peer));
    const std::string object = fmt::format("{}:{}", plain_name(link.peer), link.link);
    const std::string addresses = fmt::format("{} -> {}", printable(link.local), printable(link.remote));
    const auto report = [&](Grade grade, Finding::Kind kind, std::string text, const char* remedy) {
      add(grade, {kind, object}, std::move(text), remedy);
      for (const std::uint32_t end : {link.peer, info_.local_id}) excuse_last_if_rolled(end);
    };
    if (!link.up) {
      report(Grade::kWrong, kLinkDown, fmt::format("{} is down ({})", name, addresses),
             "look at its cable, switch, address and firewall (UDP)");
      continue;
    }
    if (link.loss >= kLossNoted)
      report(link.loss >= kLossWrong ? Grade::kWrong : Grade::kNote, kPoorLink,
             fmt::format("{} loses {:.1f}% of its heartbeats ({})", name, 100 * link.loss, addresses),
             "look at the network's errors and load");
    if (link.latency_us > token_us() / 4)
      report(Grade::kWrong, kPoorLink, fmt::format("{} has a latency of {} ms", name, link.latency_us / 1000),
             "prefer another network, or raise totem.token in corosync.conf and run: crm cluster reload");
    if (link.mtu != 0 && link.mtu < kSmallestPacket)
      note(fmt::format("{} carries packets of at most {} bytes", name, link.mtu),
           "look at the MTU of the interfaces on it");
  }
  check_networks();
  good(looked_at == 0 ? "none: this node is the only member"
                      : fmt::format("all {} to members are up", looked_at));
}

void MembershipChecks::check_refused() {
  if (info_.engine) return;  // Corosync does not tell.
  begin("frames");
  for (const auto& each : info_.refused) {
    const RefusalWords words = refusal_words(each.reason);  // Where it keeps a node out, that says so too.
    note(fmt::format("{} of {} were refused recently: {}", each.frames, printable(each.sender), words.what),
         words.remedy);
  }
  good("none was refused");
}

void MembershipChecks::check_clock() {
  begin("clock");
  const std::int64_t now = epoch_seconds(in_.now);
  for (const auto& [name, ahead] : info_.clock_ahead_ms) {
    if (std::abs(ahead) <= kClockOff) continue;
    wrong({kClockDiffers, name},
          fmt::format("the clock of {} is {} s {} this host's", printable(name), std::abs(ahead) / 1000,
                      ahead > 0 ? "ahead of" : "behind"),
          "synchronise the nodes' clocks (chrony); the one that differs from most others is wrong");
  }
  if (in_.last_change && in_.last_change->when > now + kClockAhead) {
    wrong({kClockDiffers},
          fmt::format("the last change ({}) is dated {} s ahead of this host's clock",
                      printable(in_.last_change->author), in_.last_change->when - now),
          "the nodes' clocks differ: synchronise them (chrony)");
    // The date stays when the clock that gave it is corrected, and a clock that still differs is named above.
    if (in_.clock_synchronised == true) findings_.back().grade = Grade::kNote;
  }
  if (in_.clock_synchronised == false)
    note("this host's clock is not synchronised", "run chrony, or another NTP client, on every node");
  good(in_.clock_synchronised ? "this host's clock is synchronised, and not behind the last change"
                              : "this host's clock is not behind the last change");
}

}  // namespace

Findings membership_findings(const HealthInput& input) { return MembershipChecks(input).run(); }

}  // namespace systole::cli
