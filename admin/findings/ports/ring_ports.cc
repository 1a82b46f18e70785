#include "admin/findings/ports/ring_ports.h"

#include <fmt/format.h>

#include "admin/findings/ports/firewalld.h"
#include "base/text.h"
#include "report/format/output.h"
#include "report/status/ring_view.h"

namespace systole::cli {
namespace {

using Link = ClusterInfo::Link;

constexpr Milliseconds kKnockPatience{100}, kWatchStep{50}, kLongestWatch{1500};
constexpr double kLossOfKnocks = 0.01;  // From this share of lost packets on, two knocks may be lost too.

std::uint64_t value_or(const std::map<std::string, std::uint64_t>& values, const std::string& name,
                       std::uint64_t otherwise) {
  const auto found = values.find(name);
  return found == values.end() ? otherwise : found->second;
}

bool is_member(const ClusterInfo& info, const Link& link) {
  const ClusterInfo::Node* node = info.find(link.peer);
  return node != nullptr && node->member;
}

const Link& same_link(const ClusterInfo& info, const Link& link) {
  static const Link kGone;
  const auto found = std::ranges::find_if(
      info.links, [&](const Link& each) { return each.peer == link.peer && each.link == link.link; });
  return found == info.links.end() ? kGone : *found;
}

// Whether the peer has sent something over `link` in between. Where that is its only link, it is enough that
// the token has gone round, since only neighbours in the ring hear each other that often.
bool was_heard(const ClusterInfo& before, const ClusterInfo& after, const Link& link) {
  const Link &then = same_link(before, link), &now = same_link(after, link);
  if (now.rx_data.packets + now.rx_link.packets > then.rx_data.packets + then.rx_link.packets) return true;
  // The counters can be of a new ring a moment before the members and the sequence are.
  if (value_or(after.counters, "views", 0) != value_or(before.counters, "views", 0)) return false;
  return std::ranges::count(after.links, link.peer, &Link::peer) == 1 && is_member(after, link) &&
         after.ring_state == "OPERATIONAL" && after.ring_sequence == before.ring_sequence &&
         value_or(after.counters, "tokens", 0) >= value_or(before.counters, "tokens", 0) + 2;
}

// Whether the peer's daemon has been heard over a link that was up all the time. One that hangs still answers
// TCP.
bool was_heard_elsewhere(const ClusterInfo& before, const ClusterInfo& after, const Link& link) {
  return std::ranges::any_of(before.links, [&](const Link& other) {
    return other.peer == link.peer && other.up && same_link(after, other).up &&
           was_heard(before, after, other);
  });
}

class RingPorts {
 public:
  RingPorts(const ClusterInfo& info, const RingProbes& probes) : info_(info), probes_(probes) {}

  Findings run() {
    std::vector<Link> doubted;
    const std::vector<KnockAnswer> answers = knock(info_.links);
    for (std::size_t i = 0; i < answers.size(); ++i) {
      const Link& link = info_.links[i];
      if (answers[i] == KnockAnswer::kNotAsked) continue;
      if (answers[i] == KnockAnswer::kRejected) {
        tcp_closed(link, answers[i]);
      } else if (answers[i] != KnockAnswer::kOpen) {
        if (link.up && is_member(info_, link) && link.loss < kLossOfKnocks) doubted.push_back(link);
      } else if (!link.up) {
        const auto works = [&](const Link& other) { return other.peer == link.peer && other.up; };
        if (std::ranges::any_of(info_.links, works))
          doubted.push_back(link);
        else
          udp_in_doubt(link);
      }
    }
    if (!doubted.empty()) confirm(std::move(doubted));
    return std::move(findings_);
  }

 private:
  std::vector<KnockAnswer> knock(const std::vector<Link>& links) const {
    std::vector<Knock> knocks;
    Milliseconds slowest{0};
    for (const Link& link : links) {
      knocks.push_back({link.local, link.remote, ring_port(info_, link.link)});
      if (link.up) slowest = std::max(slowest, Milliseconds(link.latency_us / 1000));
    }
    return probes_.knock(knocks, std::min(kKnockPatience + 3 * slowest, kLongestWatch));
  }

  // By then a link that works has come up.
  Milliseconds time_to_come_up(const Link& link) const {
    return 4 * Milliseconds(
                   value_or(info_.totem, fmt::format("interface.{}.knet_ping_interval", link.link), 1000));
  }

  // For links that are up while TCP fails, or down while it passes.
  void confirm(std::vector<Link> links) {
    const auto before = probes_.info_after(Milliseconds(0));
    if (!before) return;
    Result<ClusterInfo> after = before;
    Milliseconds watched{0};
    const auto is_proven = [&](const Link& link) {
      return link.up ? was_heard(*before, *after, link)
                     : watched >= time_to_come_up(link) && was_heard_elsewhere(*before, *after, link);
    };
    for (; watched < kLongestWatch && !std::ranges::all_of(links, is_proven); watched += kWatchStep) {
      after = probes_.info_after(kWatchStep);
      if (!after) return;
    }
    std::erase_if(links, [&](const Link& link) { return same_link(*after, link).up != link.up; });
    const std::vector<KnockAnswer> answers = knock(links);
    for (std::size_t i = 0; i < answers.size(); ++i) {
      const Link& link = links[i];
      const bool open = answers[i] == KnockAnswer::kOpen;
      if (link.up && !open && answers[i] != KnockAnswer::kNotAsked && is_proven(link))
        tcp_closed(link, answers[i]);
      if (!link.up && open && is_proven(link)) udp_closed(link);
      if (!link.up && open && !is_proven(link)) udp_in_doubt(link);
    }
  }

  void tcp_closed(const Link& link, KnockAnswer answer) {
    const char* cause = answer == KnockAnswer::kRejected ? "a firewall rejects it"
                        : answer == KnockAnswer::kReset
                            ? "a firewall resets it, or that daemon could not listen on it"
                            : "a firewall drops it";
    add(link, "tcp", cause,
        fmt::format("TCP port {} of {} is closed to this node: {}. {}", port_of(link), peer_of(link), cause,
                    link.up ? "The cluster works, but uses more processor time"
                            : "The link is down, so the same UDP port may be closed too"));
  }

  void udp_closed(const Link& link) {
    add(link, "udp", "closed",
        fmt::format("UDP port {} is closed between this node and {}: TCP passes, but link {} stays down",
                    port_of(link), peer_of(link), link.link));
  }

  void udp_in_doubt(const Link& link) {
    if (!info_.refused.empty()) return;  // Datagrams arrive, and other findings say why they are refused.
    add(link, "udp", "in doubt",
        fmt::format(
            "{} answers on TCP port {}, but not by UDP. Unless its daemon hangs or has only just become "
            "reachable, a firewall blocks UDP port {}",
            peer_of(link), port_of(link), port_of(link)));
  }

  unsigned port_of(const Link& link) const { return ring_port(info_, link.link); }
  std::string peer_of(const Link& link) const {
    return fmt::format("{} ({})", node_name(info_, link.peer), printable(link.remote));
  }

  void add(const Link& link, const char* protocol, const char* cause, std::string text) {
    const ClusterInfo::Node* node = info_.find(link.peer);
    const Port port{port_of(link), protocol};
    findings_.push_back(
        {.grade = Finding::Grade::kNote,
         .area = "ports",
         .text = std::move(text),
         .remedy = "open it on all nodes; with firewalld: " + firewalld_command({port}),
         .object = fmt::format("{}:{}", node != nullptr ? node->name : std::to_string(link.peer), link.link),
         .cause = fmt::format("{}/{} {}", port.number, protocol, cause)});
  }

  const ClusterInfo& info_;
  const RingProbes& probes_;
  Findings findings_;
};

}  // namespace

unsigned ring_port(const ClusterInfo& info, unsigned link) {
  constexpr unsigned kFirstPort = 5405;
  const auto key = [](unsigned number) { return fmt::format("interface.{}.mcastport", number); };
  const auto set = [&](unsigned number) -> std::optional<unsigned> {
    if (info.totem.contains(key(number))) return static_cast<unsigned>(info.totem.at(key(number)));
    if (!info.engine || !info.engine->settings.contains("totem." + key(number))) return {};
    return number_from<unsigned>(info.engine->settings.at("totem." + key(number)).value);
  };
  return set(link).value_or(set(0).value_or(kFirstPort) + link);
}

Findings ring_port_findings(const ClusterInfo& info, const RingProbes& probes) {
  if (info.engine) return {};  // Corosync does not listen on TCP.
  return RingPorts(info, probes).run();
}

}  // namespace systole::cli
