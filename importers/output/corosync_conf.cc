#include "importers/output/corosync_conf.h"

#include <algorithm>
#include <set>

#include "balancer/config/values.h"
#include "base/text.h"

namespace systole::importers {
namespace {

class ConfWriter {
 public:
  void open(std::string_view section) {
    text_ += fmt::format("{}{} {{\n", indent_, section);
    indent_ += '\t';
  }
  void close() {
    indent_.pop_back();
    text_ += indent_ + "}\n";
  }
  template <typename T>
  void set(std::string_view key, const T& value) {
    const std::string written = fmt::format("{}", value);
    if (std::ranges::any_of(written, [](char letter) { return static_cast<unsigned char>(letter) < ' '; }))
      balancer::refuse("the value {} has a control character; remove it", balancer::shown(written));
    text_ += fmt::format("{}{}: {}\n", indent_, key, written);
  }
  const std::string& text() const { return text_; }

 private:
  std::string text_, indent_;
};

void write_totem(ConfWriter& conf, const Membership& membership) {
  conf.open("totem");
  conf.set("version", 2);
  conf.set("cluster_name", membership.cluster_name);
  if (membership.token)
    conf.set("token", std::clamp<std::int64_t>(membership.token->count(), 100, 3'600'000));
  if (membership.consensus)  // It must not be below the default of `join`.
    conf.set("consensus", std::clamp<std::int64_t>(membership.consensus->count(), 50, 3'600'000));
  if (membership.hold) conf.set("hold", membership.hold->count());
  if (!membership.keyfile.empty()) conf.set("keyfile", membership.keyfile);
  std::size_t links = 1;
  for (const Node& node : membership.nodes) links = std::max(links, node.addresses.size());
  for (std::size_t link = 0; membership.port && link < links; ++link) {
    conf.open("interface");
    conf.set("linknumber", link);
    conf.set("mcastport", *membership.port);
    conf.close();
  }
  conf.close();
}

void write_heuristics(ConfWriter& conf, const QuorumDisk& disk) {
  conf.open("heuristics");
  conf.set("mode", "on");
  conf.set("interval", disk.heuristics_interval.count());
  conf.set("tko", disk.heuristics_failures);
  conf.set("min_score", disk.least_score);
  for (std::size_t i = 0; i < disk.heuristics.size(); ++i) {
    conf.set(fmt::format("exec_h{}", i + 1), "/bin/sh -c " + double_quoted(disk.heuristics[i].command));
    conf.set(fmt::format("score_h{}", i + 1), disk.heuristics[i].score);
  }
  conf.close();
}

void write_disk(ConfWriter& conf, const QuorumDisk& disk) {
  conf.open("device");
  conf.set("model", "disk");
  conf.set("votes", disk.votes);
  conf.set("timeout", disk.timeout.count());
  conf.open("disk");
  conf.set("device", disk.device);
  conf.set("interval", disk.interval.count());
  if (disk.master_wins) conf.set("master_wins", 1);
  conf.close();
  if (!disk.heuristics.empty()) write_heuristics(conf, disk);
  conf.close();
}

void write_quorum(ConfWriter& conf, const Membership& membership) {
  conf.open("quorum");
  conf.set("provider", "corosync_votequorum");
  if (membership.uses_two_node()) {
    conf.set("two_node", 1);
    if (membership.starts_alone) conf.set("wait_for_all", 0);
  } else if (membership.expected_votes > membership.votes()) {
    conf.set("expected_votes", membership.expected_votes);
  }
  if (membership.disk) write_disk(conf, *membership.disk);
  conf.close();
}

void write_nodes(ConfWriter& conf, const std::vector<Node>& nodes) {
  std::set<unsigned> taken{0};
  for (const Node& node : nodes) taken.insert(node.id);
  unsigned unused = 0;
  conf.open("nodelist");
  for (const Node& node : nodes) {
    while (node.id == 0 && !taken.insert(unused).second) ++unused;
    conf.open("node");
    conf.set("nodeid", node.id != 0 ? node.id : unused);
    conf.set("name", node.name);
    if (node.addresses.empty()) conf.set("ring0_addr", node.name);
    for (std::size_t link = 0; link < node.addresses.size(); ++link)
      conf.set(fmt::format("ring{}_addr", link), node.addresses[link]);
    if (node.votes != 1) conf.set("quorum_votes", node.votes);
    conf.close();
  }
  conf.close();
}

}  // namespace

unsigned Membership::votes() const {
  unsigned sum = disk ? disk->votes : 0;
  for (const Node& node : nodes) sum += node.votes;
  return sum;
}

Quorum Membership::quorum() const {
  return {nodes, uses_two_node() ? votes() : std::max(expected_votes, votes()), disk ? disk->votes : 0,
          uses_two_node()};
}

std::string corosync_conf(const Membership& membership) {
  ConfWriter conf;
  write_totem(conf, membership);
  write_quorum(conf, membership);
  write_nodes(conf, membership.nodes);
  if (!membership.wait_for_consensus) {
    conf.open("systole");
    conf.set("wait_for_consensus", "no");
    conf.close();
  }
  return conf.text();
}

}  // namespace systole::importers
