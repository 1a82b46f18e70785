#include "cli/crm/bootstrap/corosync_steps.h"

namespace systole::crm::bootstrap {
namespace {

// `undo_text` lacks the machine's name.
Result<void> change_corosync(Operation& op, Machine& machine, CorosyncAction action, CorosyncAction undo,
                             const char* undo_text) {
  op.undo().add(fmt::format("{} on {}", undo_text, machine.name()),
                [&machine, undo] { return machine.host->corosync(undo); });
  return machine.host->corosync(action);
}

Result<void> stop_corosync(Operation& op, Machine& machine) {
  if (auto going = op.step(fmt::format("Stopping Corosync on {}", machine.name())); !going) return going;
  return change_corosync(op, machine, CorosyncAction::kStop, CorosyncAction::kStart, "start Corosync");
}

Result<void> set_corosync_required(Operation& op, Machine& machine, bool required) {
  const auto link = machine.host->read(kCorosyncRequirement);
  if (!link) return fail(link.error());
  if (link->has_value() == required) return {};
  if (required)
    return change_corosync(op, machine, CorosyncAction::kRequire, CorosyncAction::kRelease,
                           "remove the link corosync.service from systole.service.requires");
  return change_corosync(op, machine, CorosyncAction::kRelease, CorosyncAction::kRequire,
                         "run `systemctl add-requires systole.service corosync.service`");
}

// Why the machine's Corosync must not be stopped; empty if it may be.
Result<std::string> need_for_corosync(Machine& machine) {
  for (const char* name : {"corosync-qdevice.service", "sbd.service"}) {
    const auto unit = machine.host->unit(name);
    if (!unit) return fail(unit.error());
    if (unit->active) return fmt::format("{} uses it", name);
  }
  const auto dlm = machine.host->read("/run/dlm_controld/dlm_controld.pid");
  if (!dlm) return fail(dlm.error());
  if (*dlm) return "DLM uses it";
  return machine.host->read(kCorosyncRequirement).transform([](const FileContent& link) {
    return link ? std::string() : fmt::format("{} would not start it again", kUnit);
  });
}

}  // namespace

Result<CorosyncUse> corosync_use(Machine& machine, const ConfFile& conf) {
  if (!conf.over_corosync()) return CorosyncUse::kNone;
  const auto unit = machine.host->unit(kCorosyncUnit);
  if (!unit) return fail(unit.error());
  if (!unit->active) return CorosyncUse::kNone;
  const auto text = machine.host->read(machine.facts.conf_path);
  if (!text) return fail(text.error());
  if (*text == conf.text()) return CorosyncUse::kThisCluster;
  if (const auto own = ConfFile::parse(text->value_or("")); own && own->is_sample())
    return CorosyncUse::kSample;
  return fail(Errc::kExists,
              "Corosync is running on {0} with another configuration. If nothing needs it, run on {0}: "
              "systemctl stop corosync",
              machine.name());
}

Result<void> warn_of_stopped_corosync(Operation& op, Machine& machine) {
  const auto unit = machine.host->unit(kCorosyncUnit);
  if (!unit) return fail(unit.error());
  const auto link = machine.host->read(kCorosyncRequirement);
  if (!link) return fail(link.error());
  if (!unit->active && !*link)
    op.warn(
        fmt::format("Corosync is not running on {0}, and Systole will wait for it. On {0}, run: systemctl "
                    "add-requires {1} "
                    "{2}; systemctl start {2}",
                    machine.name(), kUnit, kCorosyncUnit));
  return {};
}

Result<void> stop_sample_corosync(Operation& op, Machine& machine, const ConfFile& conf) {
  return corosync_use(machine, conf).and_then([&](CorosyncUse use) {
    return use == CorosyncUse::kSample ? stop_corosync(op, machine) : Result<void>();
  });
}

Result<void> require_corosync(Operation& op, Machine& machine, const ConfFile& conf) {
  if (!conf.over_corosync()) return {};
  const auto unit = machine.host->unit(kCorosyncUnit);
  if (!unit) return fail(unit.error());
  if (!unit->active) {
    if (auto going = op.step(fmt::format("Starting Corosync on {}", machine.name())); !going) return going;
    // The node list must not be restored while this Corosync is a member.
    op.undo().add(
        fmt::format("stop Corosync on {}", machine.name()),
        [&machine] { return machine.host->corosync(CorosyncAction::kStop); }, UndoLog::OnFailure::kHalt);
    if (auto started = machine.host->corosync(CorosyncAction::kStart); !started) return started;
  }
  // Last, so that the undone start of Corosync does not stop a Systole that was running before.
  return set_corosync_required(op, machine, true);
}

Result<void> stop_corosync_everywhere(Operation& op, const std::vector<Machine*>& machines,
                                      const ConfFile& conf) {
  if (!conf.over_corosync()) return {};
  for (Machine* machine : machines) {
    const auto need = need_for_corosync(*machine);
    if (!need) return fail(need.error());
    if (need->empty()) continue;
    op.info(fmt::format("Corosync keeps running and voting on all nodes, because {} on {}", *need,
                        machine->name()));
    return {};
  }
  for (Machine* machine : machines)
    if (auto stopped = stop_corosync(op, *machine); !stopped) return stopped;
  return {};
}

Result<void> retire_corosync(Operation& op, Machine& machine, const ConfFile& conf) {
  if (!conf.over_corosync()) return {};
  const auto unit = machine.host->unit(kCorosyncUnit);
  if (!unit) return fail(unit.error());
  if (unit->active) {
    if (auto stopped = stop_corosync(op, machine); !stopped) return stopped;
  }
  if (auto released = set_corosync_required(op, machine, false); !released) return released;
  if (!unit->enabled) return {};
  return change_corosync(op, machine, CorosyncAction::kDisable, CorosyncAction::kEnable, "enable Corosync");
}

}  // namespace systole::crm::bootstrap
