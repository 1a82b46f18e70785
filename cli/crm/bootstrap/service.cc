// crm cluster start, stop, restart, enable and disable
#include <algorithm>

#include "cli/crm/bootstrap/bootstrap.h"
#include "cli/crm/bootstrap/checks.h"
#include "cli/crm/bootstrap/corosync_steps.h"
#include "cli/crm/bootstrap/steps.h"
#include "cli/tool/output.h"

namespace systole::crm::bootstrap {
namespace {

constexpr Duration kQuorumLimit = Seconds(60);
constexpr Duration kQuorumGlance = Seconds(3);

struct Targets {
  std::optional<ConfFile> conf;  // Of the local node; empty if no nodes were named.
  std::vector<Machine*> machines;

  // As Environment::approve() takes them.
  std::vector<std::string> names(const std::vector<Machine*>& some) const {
    std::vector<std::string> result;
    for (const Machine* machine : some) {
      const ConfiguredNode* node = conf ? machine->entry_in(*conf) : nullptr;
      result.push_back(node != nullptr ? node->name : "");
    }
    return result;
  }
  bool whole_cluster() const { return conf && machines.size() == conf->config().nodes.size(); }
};

// Connects to all selected nodes before anything is done to one.
Result<Targets> select_targets(Operation& op, const NodeSelection& selection) {
  const auto here = op.local();
  if (!here) return fail(here.error());
  if (!selection.all && selection.nodes.empty()) return Targets{{}, {*here}};
  auto conf = read_conf(**here);
  if (!conf) return fail(conf.error());
  for (const std::string& name : selection.nodes)
    if (!*conf || (*conf)->config().find(name) == nullptr)
      return fail(Errc::kNotFound, "{} is not a node in {}", cli::printable(name), (*here)->facts.conf_path);
  if (!*conf)
    return fail(Errc::kNotFound, "No cluster is configured on {}. Create one with: crm cluster init",
                (*here)->name());
  Targets targets{std::move(*conf), {}};
  for (const ConfiguredNode& node : targets.conf->config().nodes) {
    if (!selection.all && std::ranges::count(selection.nodes, node.name) == 0) continue;
    const auto machine = op.reach(*targets.conf, node);
    if (!machine)
      return fail(machine.error().code,
                  "{}\nNothing was changed. To leave {} out, name the other nodes; a cluster that starts "
                  "without it may fence it.",
                  machine.error().message, node.name);
    targets.machines.push_back(*machine);
  }
  return targets;
}

// A node with other files would not join, and the others would fence it.
Result<void> check_same_files(Operation& op, const ConfFile& conf, Machine& machine) {
  const auto here = op.local();
  if (!here) return fail(here.error());
  const auto text = machine.host->read(machine.facts.conf_path);
  const auto key = machine.host->read(machine.key_path(conf));
  const auto own_key = (*here)->host->read((*here)->key_path(conf));
  for (const auto* file : {&text, &key, &own_key})
    if (!*file) return fail(file->error());
  if (*text == conf.text() && *key == *own_key) return {};
  return op.refuse_unless_forced(fmt::format(
      "{} differs between {} and {}. Copy the newest one to all nodes.",
      *key == *own_key ? machine.facts.conf_path : machine.key_path(conf), (*here)->name(), machine.name()));
}

Result<void> check_startable(Operation& op, const Targets& targets, Machine& machine) {
  if (auto able = check_can_start(machine); !able) return able;
  const auto conf = read_conf(machine);
  if (!conf) return fail(conf.error());
  if (*conf && (*conf)->over_corosync()) return warn_of_stopped_corosync(op, machine);
  if (auto alone = check_no_other_stack(op, machine, membership::Provider::kRing, false); !alone)
    return alone;
  return targets.conf ? check_same_files(op, *targets.conf, machine) : Result<void>();
}

Result<std::vector<Machine*>> stopped_machines(Operation& op, const Targets& targets) {
  std::vector<Machine*> stopped;
  for (Machine* machine : targets.machines) {
    const auto daemon = machine->host->daemon();
    if (!daemon) return fail(daemon.error());
    if (daemon->running)
      op.info(
          fmt::format("the cluster is already running on {}", targets.conf ? machine->name() : "this node"));
    else
      stopped.push_back(machine);
  }
  return stopped;
}

Result<void> wait_for_all_nodes(Operation& op, const Targets& targets) {
  Machine& first = *targets.machines.front();
  auto formed = op.wait_for("all nodes to join", kQuorumLimit, [&] {
    return first.host->daemon().transform([&](const DaemonState& daemon) {
      return daemon.quorate && daemon.synced && daemon.members.size() == targets.machines.size();
    });
  });
  if (!formed) return fail(formed.error().code, "{}. See: crm cluster health", formed.error().message);
  return {};
}

// Some nodes were started. Says so if that is not enough for resources to run.
Result<void> report_missing_quorum(Operation& op, Machine& machine) {
  auto quorate = op.wait_for("quorum", kQuorumGlance, [&] {
    return machine.host->daemon().transform([](const DaemonState& daemon) { return daemon.quorate; });
  });
  if (quorate || quorate.error().code != Errc::kTimeout) return quorate;
  op.info(fmt::format("{} has no quorum yet; resources start once enough nodes have joined", machine.name()));
  return {};
}

// A restart of one node after the other would otherwise end with no node that may run a service.
void warn_of_host_settings(Operation& op, Machine& machine) {
  const lrmd::HostSettings settings = host_settings_of(machine);
  if (settings.start_state == lrmd::StartState::kStandby)
    op.warn(fmt::format(
        "{0} joins in standby, as PCMK_node_start_state says. It runs no resource until: crm node online {0}",
        machine.name()));
  if (settings.boot_delay > Seconds(0))
    op.info(fmt::format("{} joins {} s after its boot at the earliest, as SBD_DELAY_START says",
                        machine.name(), settings.boot_delay.count()));
}

Result<void> start_machines(Operation& op, const Targets& targets, const std::vector<Machine*>& machines) {
  for (Machine* machine : machines) warn_of_host_settings(op, *machine);
  if (auto started = start_together(op, machines); !started) return started;
  auto formed = targets.whole_cluster() ? wait_for_all_nodes(op, targets)
                                        : report_missing_quorum(op, *machines.front());
  if (!formed) return formed;
  for (Machine* machine : machines) {
    op.info(fmt::format("cluster started on {}", targets.conf ? machine->name() : "this node"));
    // A daemon that has only just started may not serve the CIB yet; the warning is not worth a failure.
    const auto checked = machine->host->cib().and_then(
        [&](const CibSummary& cib) { return warn_of_enabled_units(op, *machine, cib); });
    if (!checked && checked.error().code != Errc::kUnavailable) op.warn(checked.error().message);
  }
  return {};
}

Result<void> check_no_suicide(Operation& op, Machine& machine) {
  const auto cib = machine.host->cib();
  if (!cib) return fail(cib.error());
  if (!cib->fencing_enabled || cib->no_quorum_policy != "suicide") return {};
  return op.refuse_unless_forced(
      "With no-quorum-policy=suicide, the nodes that lose quorum during this stop would be fenced. First "
      "run: crm configure property no-quorum-policy=stop");
}

// The daemons that are to stop know their votes, even if this node's daemon does not run. Nodes leave one by
// one, so those that are last lose quorum even if all are to stop.
Result<void> approve_stop(Operation& op, const Targets& targets) {
  const auto approve = [&](Switch what) {
    return op.environment().approve(targets.names(targets.machines), what);
  };
  if (!targets.conf || targets.conf->over_corosync())
    return approve(Switch::kStop);  // Corosync keeps voting.
  bool any_runs = false;
  for (Machine* machine : targets.machines) {
    const auto daemon = machine->host->daemon();
    if (!daemon) return fail(daemon.error());
    any_runs |= daemon->running;
    if (!daemon->quorate) continue;
    unsigned votes = daemon->votes, leaving = 0;
    for (const Machine* each : targets.machines) {
      const ConfiguredNode* node = each->entry_in(*targets.conf);
      if (node == nullptr || std::ranges::count(daemon->members, node->name) == 0) continue;
      votes -= std::min(votes, node->votes);
      ++leaving;
    }
    const bool others_stay = leaving < daemon->members.size();
    if (others_stay ? votes >= daemon->threshold : daemon->threshold <= 1) break;
    return check_no_suicide(op, *machine).and_then([&] {
      return approve(others_stay ? Switch::kStopQuorum : Switch::kStop);
    });
  }
  return any_runs ? approve(Switch::kStop) : Result<void>();
}

Result<void> stop_machines(Operation& op, const Targets& targets) {
  if (auto approved = approve_stop(op, targets); !approved) return approved;
  if (auto stopped = stop_together(op, targets.machines); !stopped) return stopped;
  for (Machine* machine : targets.machines) {
    const auto unit = machine->host->unit(kUnit);
    if (!unit) return fail(unit.error());
    if (unit->failed)
      op.warn(fmt::format(
          "{} on {} ended with an error, and resources may still run there. See: journalctl -u {}", kUnit,
          machine->name(), kUnit));
    op.info(fmt::format("cluster stopped on {}", targets.conf ? machine->name() : "this node"));
  }
  return {};
}

}  // namespace

Result<void> start_nodes(Operation& op, const NodeSelection& selection) {
  const auto targets = select_targets(op, selection);
  if (!targets) return fail(targets.error());
  const auto stopped = stopped_machines(op, *targets);
  if (!stopped) return fail(stopped.error());
  if (stopped->empty()) return {};
  for (Machine* machine : *stopped)
    if (auto fit = check_startable(op, *targets, *machine); !fit) return fit;
  if (auto approved = op.environment().approve(targets->names(*stopped), Switch::kStart); !approved)
    return approved;
  return start_machines(op, *targets, *stopped);
}

Result<void> stop_nodes(Operation& op, const NodeSelection& selection) {
  return select_targets(op, selection).and_then([&](const Targets& targets) {
    if (auto stopped = stop_machines(op, targets); !stopped || !targets.whole_cluster()) return stopped;
    return stop_corosync_everywhere(op, targets.machines, *targets.conf);
  });
}

Result<void> restart_nodes(Operation& op, const NodeSelection& selection) {
  const auto targets = select_targets(op, selection);
  if (!targets) return fail(targets.error());
  for (Machine* machine : targets->machines)
    if (auto fit = check_startable(op, *targets, *machine); !fit) return fit;
  if (auto stopped = stop_machines(op, *targets); !stopped) return stopped;
  return start_machines(op, *targets, targets->machines);
}

Result<void> enable_nodes(Operation& op, const NodeSelection& selection, bool enabled) {
  const auto targets = select_targets(op, selection);
  if (!targets) return fail(targets.error());
  for (Machine* machine : targets->machines)
    if (auto able = check_can_start(*machine); !able) return able;
  for (Machine* machine : targets->machines) {
    if (auto done = set_enabled(op, *machine, enabled); !done) return done;
    op.info(
        fmt::format("the cluster {} at boot on {}", enabled ? "starts" : "does not start", machine->name()));
  }
  return {};
}

}  // namespace systole::crm::bootstrap
