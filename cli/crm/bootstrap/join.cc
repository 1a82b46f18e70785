// crm cluster join
//
// The members load the longer node list first, and the new node starts last. The DC then knows that the node
// has never run and does not fence it. The new node cannot have quorum without a member: it has one vote of
// three or more, or two_node makes it wait for the other node, or the arbitrator keeps its vote with the
// members.
#include <algorithm>

#include "base/text.h"
#include "cli/crm/bootstrap/arbitrator.h"
#include "cli/crm/bootstrap/bootstrap.h"
#include "cli/crm/bootstrap/checks.h"
#include "cli/crm/bootstrap/live_cluster.h"
#include "cli/crm/bootstrap/steps.h"
#include "cli/crm/bootstrap/timers/timers.h"
#include "cli/tool/output.h"

namespace systole::crm::bootstrap {
namespace {

constexpr Duration kJoinLimit = Seconds(60);

NodeId next_node_id(const LiveCluster& cluster, const std::string& name) {
  std::uint32_t highest = raw(cluster.conf.config().nodes.back().id);
  for (const CibNode& node : cluster.cib.nodes) {
    const auto id = leading_number<std::uint32_t>(node.id);
    if (node.name != name) highest = std::max(highest, id);
  }
  return NodeId{highest + 1};
}

// The node list has an entry that the machine's daemon would take for its own.
Result<void> check_entry_fits(Machine& machine, const LiveCluster& cluster, const ConfiguredNode& entry,
                              const std::vector<std::string>& interfaces) {
  for (const std::string& address : addresses_in_use(entry.addresses)) {
    const auto numeric = numeric_address(machine, cluster.conf, address);
    if (!numeric) return fail(numeric.error());
    if (!machine.has_address(*numeric))
      return fail(
          Errc::kExists,
          "The cluster already has a node named {0}, with the address {1}, which this host lacks. Give the "
          "host another name, or remove the old node: crm cluster remove {0}",
          entry.name, address);
  }
  if (interfaces.empty()) return {};
  const auto wanted = joining_addresses(machine, interfaces, cluster.conf, entry);
  if (!wanted) return fail(wanted.error());
  if (*wanted == entry.addresses) return {};
  return fail(Errc::kExists,
              "{} is already configured with the addresses {}. Leave out -i, or remove the node first",
              entry.name, fmt::join(addresses_in_use(entry.addresses), ", "));
}

Result<ConfiguredNode> entry_for(Machine& machine, const LiveCluster& cluster,
                                 const std::vector<std::string>& interfaces) {
  if (const ConfiguredNode* entry = machine.entry_in(cluster.conf))
    return check_entry_fits(machine, cluster, *entry, interfaces).transform([&] { return *entry; });
  if (cluster.in_cib(machine.name()) != nullptr)
    return fail(
        Errc::kExists,
        "The CIB still has a node named {0}, which corosync.conf lacks. On {1}, run: crm cluster remove {0}",
        machine.name(), cluster.contact->name());
  auto addresses = joining_addresses(machine, interfaces, cluster.conf, cluster.conf.config().nodes.front());
  if (!addresses) return fail(addresses.error());
  return ConfiguredNode{next_node_id(cluster, machine.name()), machine.name(), std::move(*addresses)};
}

// The machine may have this cluster's files, from an earlier run, but not those of another cluster.
Result<void> check_unattached(Machine& machine, const LiveCluster& cluster, const ConfiguredNode& node) {
  const auto conf = read_conf(machine);
  if (!conf) return fail(conf.error());
  const auto daemon = machine.host->daemon();
  if (!daemon) return fail(daemon.error());
  if (*conf) {
    const auto key = machine.host->read(machine.key_path(**conf));
    if (!key) return fail(key.error());
    if (*key != cluster.key)
      return fail(
          Errc::kExists,
          "{0} is configured for cluster \"{1}\" with another key. On {0}, first run: crm cluster remove "
          "--force {0}",
          machine.name(), cli::printable((*conf)->config().totem.cluster_name));
  }
  if (daemon->running && !cluster.is_member(node.name))
    return fail(Errc::kExists,
                "The daemon on {0} is running outside the cluster. On {0}, first run: crm cluster stop",
                machine.name());
  return {};
}

Result<void> check_quorum_allows_join(const ConfFile& conf) {
  const membership::QuorumOptions& quorum = conf.config().quorum;
  if (quorum.device_votes && quorum.device.model == membership::DeviceOptions::Model::kDisk)
    return fail(
        Errc::kUnsupported,
        "This cluster has a quorum disk, which join does not set up. Copy corosync.conf and the key to "
        "the new node by hand, then run: crm cluster reload");
  const bool alone_is_quorate = quorum.two_node || quorum.expected_votes == 1U;
  if (!quorum.enabled || (alone_is_quorate && !quorum.wait_for_all.value_or(quorum.two_node)))
    return fail(Errc::kInvalidConfig,
                "With the quorum options in corosync.conf the new node would have quorum on its own. Use "
                "corosync_votequorum, remove wait_for_all: 0, and run: crm cluster reload");
  return {};
}

Result<void> check_before_start(Operation& op, Machine& machine, const LiveCluster& cluster,
                                const ConfiguredNode& node, const NodelistChange& change) {
  if (auto going = op.step(fmt::format("Checking names, clock, ports and services of {}", node.name)); !going)
    return going;
  if (auto safe = check_quorum_allows_join(change.conf); !safe) return safe;
  for (const ConfiguredNode& other : change.conf.config().nodes) {
    for (const std::string& address : addresses_in_use(other.addresses)) {
      if (auto known = numeric_address(machine, change.conf, address); !known) return fail(known.error());
    }
  }
  if (auto close = check_clocks(op, *cluster.contact, machine); !close) return close;
  if (auto open = check_ports(op, machine, change.conf, node, change.members); !open) return open;
  if (auto checked = warn_of_short_token(op, machine, change.conf); !checked) return checked;
  return check_managed_units(op, machine, cluster.cib);
}

Result<void> wait_until_joined(Operation& op, Machine& contact, const ConfFile& conf,
                               const std::string& name) {
  auto joined = op.wait_for(fmt::format("{} to join", name), kJoinLimit, [&] {
    return contact.host->cib().transform([&](const CibSummary& cib) {
      return std::ranges::any_of(cib.nodes,
                                 [&](const CibNode& node) { return node.name == name && node.online; });
    });
  });
  if (joined || joined.error().code != Errc::kTimeout) return joined;
  return fail(Errc::kTimeout,
              "{}. Check that UDP port {} is open in both directions, and see: journalctl -u {}",
              joined.error().message, conf.config().port_of(first_link(conf.config().nodes.front())), kUnit);
}

Result<void> bring_in(Operation& op, Machine& machine, const LiveCluster& cluster, const ConfiguredNode& node,
                      const std::string& watchdog) {
  const auto change =
      plan_change(op, cluster, node.name, {}, [&](const ConfFile& conf) { return conf.with_node(node); });
  if (!change) return fail(change.error());
  if (auto fit = check_before_start(op, machine, cluster, node, *change); !fit) return fit;
  const std::string plan =
      fmt::format("{} ({}) to cluster {}", node.name, fmt::join(addresses_in_use(node.addresses), ", "),
                  cli::printable(cluster.conf.config().totem.cluster_name));
  if (auto agreed = op.confirm("Add " + plan); !agreed) return agreed;
  op.info("Adding " + plan);

  Machine& contact = *cluster.contact;
  if (auto copied = copy_sbd(op, machine, contact, change->conf, watchdog); !copied) return copied;
  const bool listed = cluster.conf.config().find(node.name) != nullptr;
  if (change->conf.config().quorum.device_votes) {
    auto ready = read_certificates(contact).and_then([&](const Certificates& certificates) {
      return prepare_for_arbitrator(op, machine, change->conf, certificates);
    });
    if (!ready) return ready;
  }
  if (auto written = install_files(op, machine, change->conf, cluster.key, listed); !written) return written;
  if (!listed)
    op.undo().add(fmt::format("run `systole crm_node --force --remove {}` on {}", node.name, contact.name()),
                  [&contact, name = node.name] { return contact.host->forget_node(name); });
  if (change->needed) {
    if (auto changed = change_nodelist(op, change->members, change->conf); !changed) return changed;
  }
  if (auto started = start_node(op, machine, change->conf); !started) return started;
  return wait_until_joined(op, contact, change->conf, node.name);
}

}  // namespace

Result<void> add_node(Operation& op, Machine& machine, Machine& contact,
                      const std::vector<std::string>& interfaces, const std::string& watchdog) {
  if (machine.name() == contact.name())
    return fail(Errc::kExists,
                "Both hosts are named {}. Give each a unique name: hostnamectl set-hostname NAME",
                machine.name());
  const auto cluster = open_cluster(op, contact);
  if (!cluster) return fail(cluster.error());
  if (auto locked = lock_machine(op, machine); !locked) return locked;
  const auto node = entry_for(machine, *cluster, interfaces);
  if (!node) return fail(node.error());
  if (auto unattached = check_unattached(machine, *cluster, *node); !unattached) return unattached;
  const bool member = cluster->is_member(node->name);
  if (!member) {
    if (auto joined = bring_in(op, machine, *cluster, *node, watchdog); !joined) return joined;
  } else if (!watchdog.empty()) {
    op.warn(fmt::format(
        "{} is a member already, so its watchdog was not changed. For that, run: crm cluster init sbd",
        node->name));
  }
  if (auto enabled = set_enabled(op, machine, true); !enabled) return enabled;
  op.info(fmt::format("{} {} cluster {}", node->name, member ? "is already a member of" : "has joined",
                      cli::printable(cluster->conf.config().totem.cluster_name)));
  return {};
}

Result<void> join_cluster(Operation& op, const std::string& contact,
                          const std::vector<std::string>& interfaces, const std::string& watchdog) {
  const auto here = op.local();
  if (!here) return fail(here.error());
  op.info(fmt::format("Checking {}", (*here)->name()));
  if (auto able = check_can_start(**here); !able) return able;
  const auto member = op.reach(contact);
  if (!member) return fail(member.error());
  const auto provider = provider_of(**member);
  if (!provider) return fail(provider.error());
  if (auto fit = check_new_node(op, **here, *provider); !fit) return fit;
  if (*member == *here)
    return fail(Errc::kInvalidArgument,
                "{} is this host. Give -c a node of the cluster, and make sure that host names are unique",
                contact);
  if (auto added = add_node(op, **here, **member, interfaces, watchdog); !added) return added;
  const auto cib = (*member)->host->cib();
  if (!cib) return fail(cib.error());
  advise_on_fencing(op, *cib, (*here)->name());
  return {};
}

}  // namespace systole::crm::bootstrap
