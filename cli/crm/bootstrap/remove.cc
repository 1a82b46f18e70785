// crm cluster remove
//
// The node stops first, the others then load the shorter node list, and the CIB forgets the node last. A node
// on which resources may still run is never forgotten: the cluster would start them a second time.
#include <algorithm>

#include "cli/crm/bootstrap/bootstrap.h"
#include "cli/crm/bootstrap/corosync_steps.h"
#include "cli/crm/bootstrap/live_cluster.h"
#include "cli/crm/bootstrap/steps.h"
#include "cli/tool/output.h"

namespace systole::crm::bootstrap {
namespace {

constexpr Duration kLeaveLimit = Seconds(30);

std::string node_name_of(const ConfFile& conf, const std::string& name_or_address) {
  for (const ConfiguredNode& node : conf.config().nodes)
    if (std::ranges::count(node.addresses, name_or_address) > 0) return node.name;
  return name_or_address;
}

// Stops the daemon for good and puts the cluster's files aside, without telling other nodes.
Result<void> clear_machine(Operation& op, Machine& machine, const ConfFile& conf) {
  if (auto stopped = stop_node(op, machine); !stopped) return stopped;
  if (auto retired = retire_corosync(op, machine, conf); !retired) return retired;
  if (auto disabled = set_enabled(op, machine, false); !disabled) return disabled;
  return retire_files(op, machine, conf);
}

Result<void> check_idle(const LiveCluster& cluster, const std::string& name) {
  const CibNode* node = cluster.in_cib(name);
  if (node == nullptr || node->online) return {};
  if (node->lost)
    return fail(
        Errc::kUnavailable,
        "Node {0} was lost and has not been fenced, so its resources may still run. Make sure that it is "
        "powered off, then run: systole stonith_admin --confirm {0}",
        name);
  if (node->busy)
    return fail(
        Errc::kUnavailable,
        "Unmanaged resources are still active on {}. End maintenance mode or make them managed, then run "
        "the command again",
        name);
  return {};
}

Result<void> wait_until_left(Operation& op, LiveCluster cluster, const std::string& name) {
  auto left = op.wait_for(fmt::format("{} to leave the cluster", name), kLeaveLimit, [&]() -> Result<bool> {
    auto cib = cluster.contact->host->cib();
    if (!cib) return fail(cib.error());
    cluster.cib = std::move(*cib);
    const CibNode* node = cluster.in_cib(name);
    return node == nullptr || !node->online;
  });
  return left ? check_idle(cluster, name) : left;
}

Result<Machine*> give_up_on(Operation& op, const LiveCluster& cluster, const std::string& name,
                            const Error& why) {
  if (cluster.is_member(name) || why.code == Errc::kCancelled) return fail(why);
  const membership::QuorumOptions& quorum = cluster.conf.config().quorum;
  if (quorum.two_node && !quorum.wait_for_all.value_or(true))
    return fail(why.code, "{}\nWith wait_for_all: 0, {} would have quorum on its own when it comes back.",
                why.message, name);
  auto allowed = op.refuse_unless_forced(fmt::format(
      "{0}\n{1} will keep its corosync.conf and key. If it comes back, "
      "run on it: crm cluster remove --force {1}\n"
      "Bring removed nodes back one at a time: together they could form a second cluster with quorum.",
      why.message, name));
  if (!allowed) return fail(allowed.error());
  return nullptr;
}

// The machine of the node. Null: it cannot be reached, or no longer has this cluster's files.
Result<Machine*> find_leaver(Operation& op, const LiveCluster& cluster, const std::string& name) {
  const ConfiguredNode* entry = cluster.conf.config().find(name);
  auto machine = entry != nullptr ? op.reach(cluster.conf, *entry) : op.reach(name);
  if (!machine) return give_up_on(op, cluster, name, machine.error());
  if (auto locked = lock_machine(op, **machine); !locked) return fail(locked.error());
  if (cluster.is_member(name)) return machine;
  const auto key = (*machine)->host->read((*machine)->key_path(cluster.conf));
  if (!key) return fail(key.error());
  if (*key == cluster.key) return machine;
  op.info(fmt::format("{} does not have this cluster's key; leaving its files as they are", name));
  return nullptr;
}

// `pending`: the nodes that are removed after this one.
Result<void> take_out(Operation& op, const LiveCluster& cluster, const std::string& name,
                      const std::vector<std::string>& pending) {
  if (auto idle = check_idle(cluster, name); !idle) return idle;
  const bool rest_is_up = std::ranges::all_of(pending, [&](const std::string& node) {
    return cluster.is_member(node) || cluster.conf.config().find(node) == nullptr;
  });
  const auto change = plan_change(op, cluster, name, pending,
                                  [&](const ConfFile& conf) { return conf.without_node(name, rest_is_up); });
  if (!change) return fail(change.error());
  const auto leaver = find_leaver(op, cluster, name);
  if (!leaver) return fail(leaver.error());
  if (*leaver != nullptr && cluster.conf.over_corosync()) {
    if (auto able = (*leaver)->host->corosync(CorosyncAction::kNothing); !able) return able;
  }
  if (cluster.is_member(name))
    if (auto approved = op.environment().approve({name}, Switch::kStop); !approved) return approved;
  if (auto agreed = op.confirm(fmt::format("Stop {} and remove it from the cluster", name)); !agreed)
    return agreed;

  if (*leaver != nullptr) {
    if (auto stopped = stop_node(op, **leaver); !stopped) return stopped;
  }
  if (auto left = wait_until_left(op, cluster, name); !left) return left;
  if (*leaver != nullptr) {
    if (auto retired = retire_corosync(op, **leaver, cluster.conf); !retired) return retired;
  }
  if (change->needed) {
    if (auto changed = change_nodelist(op, change->members, change->conf); !changed) return changed;
  }
  if (*leaver != nullptr) {
    if (auto cleared = clear_machine(op, **leaver, cluster.conf); !cleared) return cleared;
  }
  return cluster.contact->host->forget_node(name);
}

// A running node other than `name`, the local one if possible.
Result<Machine*> find_contact(Operation& op, Machine& here, const ConfFile& conf, const std::string& name) {
  const ConfiguredNode* self = here.entry_in(conf);
  if (self == nullptr || self->name != name) return &here;
  std::string reasons;
  for (const ConfiguredNode& node : conf.config().nodes) {
    if (node.name == name) continue;
    auto machine = op.reach(conf, node);
    const auto daemon = machine.and_then([](Machine* other) { return other->host->daemon(); });
    if (daemon && daemon->running) return machine;
    if (!daemon && daemon.error().code == Errc::kCancelled) return fail(daemon.error());
    reasons +=
        "\n" + (daemon ? fmt::format("The cluster is not running on {}", node.name) : daemon.error().message);
  }
  return fail(
      Errc::kUnavailable,
      "No other node can take {} out of the cluster. Start one. If the cluster is gone for good, stop this "
      "node and move {} away.{}",
      name, here.facts.conf_path, reasons);
}

// False: the cluster does not have the node.
Result<bool> remove_one(Operation& op, Machine& here, const ConfFile& conf, const std::string& name,
                        const std::vector<std::string>& pending) {
  const ConfiguredNode* self = here.entry_in(conf);
  const bool is_self = self != nullptr && self->name == name;
  if (is_self && conf.config().nodes.size() == 1)
    return lock_machine(op, here).and_then([&] { return clear_machine(op, here, conf); }).transform([] {
      return true;
    });
  const auto contact = find_contact(op, here, conf, name);
  if (!contact) return fail(contact.error());
  const auto cluster = open_cluster(op, **contact);
  if (!cluster) return fail(cluster.error());
  if (cluster->conf.config().find(name) != nullptr || cluster->in_cib(name) != nullptr)
    return take_out(op, *cluster, name, pending).transform([] { return true; });
  if (!is_self) return false;
  // The others removed this node while it was down.
  return clear_machine(op, here, conf).transform([] { return true; });
}

// Offline nodes go first, so that the rest keeps quorum, and the local node goes last.
Result<std::vector<std::string>> removal_order(Operation& op, Machine& here, const ConfFile& conf,
                                               const std::vector<std::string>& nodes) {
  const auto daemon = here.host->daemon();
  if (!daemon) return fail(daemon.error());
  const ConfiguredNode* self = here.entry_in(conf);
  std::vector<std::string> names;
  for (const std::string& node : nodes) {
    std::string name = node_name_of(conf, node);
    if (self != nullptr && name == self->name && !op.forced())
      return fail(Errc::kInvalidArgument, "{} is this node. Remove it from another node, or add --force",
                  name);
    if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  std::ranges::stable_sort(names, {}, [&](const std::string& name) {
    return std::pair(self != nullptr && name == self->name, std::ranges::count(daemon->members, name));
  });
  return names;
}

}  // namespace

Result<void> remove_nodes(Operation& op, const std::vector<std::string>& nodes) {
  const auto local = op.local();
  if (!local) return fail(local.error());
  Machine& here = **local;
  if (!here.facts.root) return fail(Errc::kDenied, "This command must run as root");
  auto conf = read_conf(here);
  if (!conf) return fail(conf.error());
  if (!*conf && nodes == std::vector{here.name()}) {
    op.warn(fmt::format("{} is not a node of a cluster; nothing to remove", here.name()));
    return {};
  }
  if (!*conf)
    return fail(Errc::kNotFound, "No cluster is configured on {}. Run the command on a node of the cluster",
                here.name());
  auto pending = removal_order(op, here, **conf, nodes);
  if (!pending) return fail(pending.error());
  while (!pending->empty()) {
    const std::string name = pending->front();
    pending->erase(pending->begin());
    const auto removed = remove_one(op, here, **conf, name, *pending);
    if (!removed) return fail(removed.error());
    op.undo().commit();  // The CIB has forgotten the node, which cannot be undone.
    if (*removed)
      op.info(fmt::format(
          "Removed {}. Delete the constraints that name it. Stop each of its fencing devices, and then "
          "delete it: crm -w resource stop DEVICE && crm configure delete DEVICE",
          name));
    else
      op.warn(fmt::format("{} is not a node of the cluster; nothing to remove", cli::printable(name)));
    if (pending->empty()) break;
    auto shorter = (*conf)->without_node(name);
    if (!shorter) return fail(shorter.error());
    *conf = std::move(*shorter);
  }
  return {};
}

}  // namespace systole::crm::bootstrap
