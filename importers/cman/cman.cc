#include "importers/cman/cman.h"

#include "importers/cman/fencing.h"
#include "importers/cman/services.h"

namespace systole::importers {
namespace {

std::vector<Node> read_cluster_nodes(ClusterFile& file) {
  std::vector<Node> nodes;
  for (const Element element : file.listed(file.root(), "clusternodes", "clusternode")) {
    Node node{file.required(element, "name"),
              {},
              file.number(element, "nodeid", 0, 0xffffffff),
              file.number(element, "votes", 1, 1000)};
    for (const Element other : file.children(element, "altname")) {
      if (node.addresses.empty()) node.addresses.push_back(node.name);
      node.addresses.push_back(file.required(other, "name"));
    }
    at(file.place(element), [&] {
      if (!is_host_name(node.name)) refuse("{} is not a host name; correct it", shown(node.name));
      if (find_node(nodes, node.name) != nullptr ||
          (node.id != 0 && std::ranges::count(nodes, node.id, &Node::id) > 0))
        refuse("the name or nodeid of {} is used twice; give each node its own", node.name);
    });
    nodes.push_back(std::move(node));
  }
  if (nodes.empty()) refuse("{}: there is no <clusternode>; add the nodes", file.place(file.root()));
  return nodes;
}

void read_heuristics(ClusterFile& file, Element quorumd, QuorumDisk& disk) {
  unsigned total = 0;
  disk.heuristics_interval = Seconds(3600);
  for (const Element heuristic : file.children(quorumd, "heuristic")) {
    disk.heuristics.push_back(
        {file.required(heuristic, "program"), file.number(heuristic, "score", 1, 1000)});
    total += disk.heuristics.back().score;
    const Milliseconds interval = Seconds(std::max(1U, file.number(heuristic, "interval", 2)));
    disk.heuristics_interval = std::min(disk.heuristics_interval, interval);
    disk.heuristics_failures = std::max(disk.heuristics_failures, file.number(heuristic, "tko", 1, 100));
  }
  const unsigned least = file.number(quorumd, "min_score", 0);
  disk.least_score = std::min(total, least != 0 ? least : (total + 1) / 2);
}

QuorumDisk read_quorum_disk(ClusterFile& file, Element quorumd) {
  Translation& translation = file.translation();
  const auto others = static_cast<unsigned>(std::max<std::size_t>(translation.nodes().size() - 1, 1));
  QuorumDisk disk{file.text(quorumd, "device"), file.number(quorumd, "votes", others, 1000)};
  const Milliseconds interval = Seconds(std::max(1U, file.number(quorumd, "interval", 1)));
  disk.timeout =
      std::clamp<Milliseconds>(interval * file.number(quorumd, "tko", 10), Seconds(4), Seconds(120));
  disk.interval = std::min(interval, disk.timeout / 4);
  disk.master_wins = file.flag(quorumd, "master_wins");
  read_heuristics(file, quorumd, disk);
  if (const std::string label = file.text(quorumd, "label"); disk.device.empty()) {
    disk.device = "/dev/disk/by-partlabel/" + label;
    translation.warn(
        file.place(quorumd),
        "the quorum disk is known by its label only; write its path in corosync.conf in place of {}",
        shown(disk.device));
  }
  translation.warn(
      file.place(quorumd),
      "the quorum disk has another format: once cman is stopped, run `mkqdisk --force -c DEVICE -l CLUSTER`");
  return disk;
}

void report_quorum(Translation& translation, const std::string& place) {
  const Membership& membership = translation.membership();
  const unsigned expected = membership.expected_votes, votes = membership.votes();
  if (membership.uses_two_node()) {
    translation.note(place, "the two nodes wait for each other at their first start (wait_for_all)");
    if (expected > votes)
      translation.warn(place, "expected_votes=\"{}\" is not imported: two_node expects 2 votes", expected);
    return;
  }
  if (membership.two_node)
    translation.warn(place,
                     "two_node is not imported: it needs two nodes with one vote each, and no quorum disk");
  if (expected != 0 && expected < votes)
    translation.warn(place,
                     "expected_votes=\"{}\" is not imported: there are {} votes, and quorum needs {} of them",
                     expected, votes, votes / 2 + 1);
}

// Without a value for `consensus`, cman derives one from the token and the number of nodes.
void read_timers(ClusterFile& file, Membership& membership) {
  const Element totem = file.child(file.root(), "totem");
  const unsigned token = file.number(totem, "token", 10'000, 3'600'000);
  const unsigned derived = membership.nodes.size() > 2 ? token + 2000 : std::clamp(token / 5, 200U, 2000U);
  membership.token = Milliseconds(token);
  membership.consensus = Milliseconds(file.number(totem, "consensus", derived, 3'600'000));
}

void read_membership(ClusterFile& file) {
  Translation& translation = file.translation();
  translation.set_nodes(read_cluster_nodes(file));
  Membership& membership = translation.membership();
  membership.cluster_name = file.text(file.root(), "name", "cman");
  const Element cman = file.child(file.root(), "cman");
  membership.two_node = file.flag(cman, "two_node");
  membership.expected_votes = file.number(cman, "expected_votes", 0, 100'000);
  membership.keyfile = file.text(cman, "keyfile");
  if (const unsigned port = file.number(cman, "port", 0, 65535))
    membership.port = static_cast<std::uint16_t>(port);
  read_timers(file, membership);
  if (const Element quorumd = file.child(file.root(), "quorumd"))
    membership.disk = read_quorum_disk(file, quorumd);
  report_quorum(translation, file.place(cman));
}

void read_fence_daemon(ClusterFile& file) {
  const Element daemon = file.child(file.root(), "fence_daemon");
  if (file.flag(daemon, "clean_start")) file.translation().crm().set_property("startup-fencing", "false");
  if (file.text(daemon, "post_fail_delay", "0") != "0")
    file.translation().warn(file.place(daemon),
                            "post_fail_delay is not imported; set pcmk_delay_base on the devices");
}

}  // namespace

void translate_cman(Translation& translation) {
  const std::vector<std::string>& paths = translation.request().files;
  if (paths.size() > 1) refuse("cman has one file, cluster.conf; {} is one too many", paths[1]);
  ClusterFile file(translation, paths[0]);
  read_membership(file);
  read_fence_daemon(file);
  translate_services(file);
  translate_fencing(file);
  file.report_unread();
}

}  // namespace systole::importers
