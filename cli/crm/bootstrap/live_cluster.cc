#include "cli/crm/bootstrap/live_cluster.h"

#include <algorithm>

#include "cli/crm/bootstrap/steps.h"

namespace systole::crm::bootstrap {
namespace {

Result<ConfFile> member_conf(Machine& member) {
  auto conf = read_conf(member);
  if (!conf) return fail(conf.error());
  if (!*conf)
    return fail(Errc::kNotFound,
                "No cluster is configured on {}. Use a member, or create one there with: crm cluster init",
                member.name());
  return std::move(**conf);
}

Result<LiveCluster> look_at_cluster(Machine& contact) {
  auto conf = member_conf(contact);
  if (!conf) return fail(conf.error());
  auto daemon = contact.host->daemon();
  if (!daemon) return fail(daemon.error());
  if (!daemon->running)
    return fail(Errc::kUnavailable,
                "The cluster is not running on {}. Start it there with: crm cluster start", contact.name());
  if (conf->over_corosync() && conf->config().quorum.device_votes)
    return fail(Errc::kUnsupported,
                "This command does not manage corosync-qdevice. Edit corosync.conf on all nodes and run: "
                "corosync-cfgtool -R");
  auto key = contact.host->read(contact.key_path(*conf));
  if (!key) return fail(key.error());
  if (!*key && conf->over_corosync())
    return fail(
        Errc::kNotFound,
        "{} is missing on {}, and this command recognises a cluster's nodes by it. If no node has one, "
        "run corosync-keygen and copy the file to all nodes",
        contact.key_path(*conf), contact.name());
  if (!*key)
    return fail(Errc::kNotFound, "{} is missing on {}. Copy it from another node", contact.key_path(*conf),
                contact.name());
  auto cib = contact.host->cib();
  if (!cib) return fail(cib.error());
  return LiveCluster{&contact, std::move(*conf), std::move(**key), std::move(*daemon), std::move(*cib)};
}

Result<Machine*> lock_holder(Operation& op, const LiveCluster& cluster) {
  for (const ConfiguredNode& node : cluster.conf.config().nodes)
    if (cluster.is_member(node.name)) return op.reach(cluster.conf, node);
  return cluster.contact;
}

Result<void> check_can_change(const LiveCluster& cluster, const std::string& subject,
                              const std::vector<std::string>& may_be_down) {
  for (const ConfiguredNode& node : cluster.conf.config().nodes) {
    if (node.name == subject || cluster.is_member(node.name) ||
        std::ranges::count(may_be_down, node.name) > 0)
      continue;
    return fail(Errc::kUnavailable,
                "Node {0} is offline and would keep the old node list. Start it (crm cluster start {0}), or "
                "remove it first (crm cluster remove {0})",
                node.name);
  }
  if (cluster.daemon.quorate) return {};
  return fail(
      Errc::kNoQuorum,
      "The cluster has no quorum, so its node list cannot change. Start the missing nodes. If they are "
      "certainly powered off, run on {}: systole corosync-quorumtool -e {}",
      cluster.contact->name(), cluster.daemon.votes);
}

// Adds one member to the plan.
Result<void> include_member(NodelistChange& change, Machine& member, const Machine& contact,
                            const std::function<Result<ConfFile>(const ConfFile&)>& edit) {
  const auto before = member_conf(member);
  if (!before) return fail(before.error());
  const auto after = edit(*before);
  if (!after) return fail(after.error());
  if (after->text() != change.conf.text())
    return fail(
        Errc::kConflict,
        "corosync.conf differs between {} and {}. Copy the right one to all nodes and run: crm cluster "
        "reload",
        contact.name(), member.name());
  const auto unloaded = member.host->conf_differs();
  if (!unloaded) return fail(unloaded.error());
  const bool edited = before->text() != after->text();
  if (edited && *unloaded)
    return fail(Errc::kConflict,
                "corosync.conf on {} has changes that the cluster has not loaded. Revert them, or run: crm "
                "cluster reload",
                member.name());
  change.needed = change.needed || edited || *unloaded;
  change.members.push_back(&member);
  return {};
}

}  // namespace

bool LiveCluster::is_member(const std::string& node) const {
  return std::ranges::count(daemon.members, node) > 0;
}

const CibNode* LiveCluster::in_cib(const std::string& node) const {
  const auto found = std::ranges::find(cib.nodes, node, &CibNode::name);
  return found == cib.nodes.end() ? nullptr : &*found;
}

Result<LiveCluster> open_cluster(Operation& op, Machine& contact) {
  // The membership may change while this waits for the lock, so look again afterwards.
  for (const Machine* locked = nullptr;;) {
    auto cluster = look_at_cluster(contact);
    if (!cluster) return cluster;
    const auto holder = lock_holder(op, *cluster);
    if (!holder) return fail(holder.error());
    if (*holder == locked) return cluster;
    if (auto done = lock_machine(op, **holder); !done) return fail(done.error());
    locked = *holder;
  }
}

Result<NodelistChange> plan_change(Operation& op, const LiveCluster& cluster, const std::string& subject,
                                   const std::vector<std::string>& may_be_down,
                                   const std::function<Result<ConfFile>(const ConfFile&)>& edit) {
  auto conf = edit(cluster.conf);
  if (!conf) return fail(conf.error());
  const membership::ClusterConfig &now = cluster.conf.config(), &next = conf->config();
  if (now.nodes.size() != next.nodes.size() && now.quorum.device_votes != next.quorum.device_votes)
    return fail(Errc::kUnsupported,
                "The quorum device's votes follow the number of nodes, and cannot change together with it. "
                "Remove the device first (crm cluster remove --qdevice) and add it again afterwards, or keep "
                "its votes: write  votes: {}  into its section of corosync.conf on all nodes, and reload",
                now.quorum.device_votes.value_or(0));
  NodelistChange change{{}, std::move(*conf)};
  for (const ConfiguredNode& node : cluster.conf.config().nodes) {
    if (node.name == subject || !cluster.is_member(node.name)) continue;
    const auto member = op.reach(cluster.conf, node);
    if (!member) return fail(member.error());
    if (auto done = include_member(change, **member, *cluster.contact, edit); !done)
      return fail(done.error());
  }
  if (!change.needed) return change;
  if (auto able = check_can_change(cluster, subject, may_be_down); !able) return fail(able.error());
  return change;
}

void advise_on_fencing(Operation& op, const CibSummary& cib, const std::string& node) {
  if (!cib.fencing_enabled) return;
  if (cib.has_fencing_device) {
    op.info(fmt::format("Check that a fencing device covers {0}: systole stonith_admin --list {0}", node));
    return;
  }
  op.warn(fmt::format(
      "Fencing is enabled and no fencing device is configured, so resources will not start yet.\n"
      "Configure a device for each node, for example:\n"
      "  systole crm configure primitive fence-{0} stonith:ipmi \\\n"
      "    params ip=BMC_ADDRESS username=USER password=PASSWORD pcmk_host_list={0}\n"
      "With a watchdog or a shared disk instead: systole crm cluster init sbd -S, or -s DISK\n"
      "On a test cluster without shared data: systole crm configure property stonith-enabled=false",
      node));
}

}  // namespace systole::crm::bootstrap
