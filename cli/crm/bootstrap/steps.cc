#include "cli/crm/bootstrap/steps.h"

#include <fmt/chrono.h>
#include <map>

#include "admin/session/environment_files.h"
#include "base/paths.h"
#include "base/text.h"
#include "cli/crm/bootstrap/corosync_steps.h"
#include "lrmd/sbd_settings.h"
#include "membership/crypto/key.h"

namespace systole::crm::bootstrap {
namespace {

constexpr Duration kLockLimit = Seconds(600);
constexpr Duration kStopLimit = Seconds(1800);  // Longer than the default shutdown-escalation.
constexpr unsigned kConfMode = 0644, kKeyMode = 0400;

struct FileChange {
  std::string path;
  FileContent content;
  unsigned mode;
};

// Names one set of saved files: the machine's time in UTC.
Result<std::string> backup_tag(Machine& machine) {
  const auto now = machine.host->clock_ms();
  if (!now) return fail(now.error());
  return fmt::format("{:%Y%m%d-%H%M%S}-{:03}", fmt::gmtime(static_cast<std::time_t>(*now / 1000)),
                     *now % 1000);
}

Result<void> put_file(Operation& op, Machine& machine, const FileChange& change) {
  const auto before = machine.host->read(change.path);
  if (!before) return fail(before.error());
  if (*before == change.content) return {};
  op.undo().add(
      fmt::format("{} {} on {}", *before ? "restore" : "remove", change.path, machine.name()),
      [&machine, change, old = *before] { return machine.host->write(change.path, old, change.mode); });
  return machine.host->write(change.path, change.content, change.mode);
}

// As put_file(), and keeps a copy of different content.
Result<void> replace_file(Operation& op, Machine& machine, const FileChange& change, const std::string& tag) {
  const auto before = machine.host->read(change.path);
  if (!before) return fail(before.error());
  if (*before && *before != change.content) {
    const std::string copy = fmt::format("{}.saved-{}", change.path, tag);
    op.info(fmt::format("Saving {} on {} as {}", change.path, machine.name(), copy));
    if (auto saved = put_file(op, machine, {copy, *before, change.mode}); !saved) return saved;
  }
  return put_file(op, machine, change);
}

Result<void> set_state_aside(Operation& op, Machine& machine, const std::string& tag) {
  op.undo().add(fmt::format("restore the files saved-{}.* in the state directory of {}", tag, machine.name()),
                [&machine, tag] { return machine.host->restore_state(tag); });
  const auto saved = machine.host->save_state(tag);
  if (!saved) return fail(saved.error());
  if (*saved)
    op.info(fmt::format("Saved the CIB of {} in its state directory as saved-{}.*", machine.name(), tag));
  return {};
}

// Running, or about to be started or restarted by systemd.
Result<bool> is_up(Machine& machine) {
  const auto daemon = machine.host->daemon();
  if (!daemon) return fail(daemon.error());
  if (daemon->running) return true;
  return machine.host->unit(kUnit).transform([](const UnitState& unit) { return unit.active; });
}

Result<bool> has_started(Machine& machine) {
  const auto daemon = machine.host->daemon();
  if (!daemon) return fail(daemon.error());
  if (daemon->running) return true;
  const auto unit = machine.host->unit(kUnit);
  if (!unit) return fail(unit.error());
  if (unit->active && !unit->failed) return false;
  return fail(Errc::kIo, "{} failed to start on {}. The end of its log (journalctl -u {}):\n{}", kUnit,
              machine.name(), kUnit, machine.host->service_log().value_or("(not available)"));
}

// Asks every machine even if one fails: a node that stays behind the others is at risk of being fenced.
Result<void> request_all(Operation& op, const std::vector<Machine*>& machines, ServiceAction action) {
  std::vector<std::string> names;
  names.reserve(machines.size());
  for (const Machine* machine : machines) names.push_back(machine->name());
  const char* verb = action == ServiceAction::kStart ? "Starting" : "Stopping";
  Result<void> outcome = op.step(fmt::format("{} the cluster on {}", verb, fmt::join(names, ", ")));
  if (!outcome) return outcome;
  for (Machine* machine : machines)
    if (auto asked = machine->host->service(action); !asked && outcome) outcome = asked;
  return outcome;
}

}  // namespace

Result<void> lock_machine(Operation& op, Machine& machine) {
  return op.wait_for(fmt::format("another crm cluster command on {} to end", machine.name()), kLockLimit,
                     [&] { return machine.host->try_lock(); });
}

Result<std::optional<ConfFile>> read_conf(Machine& machine) {
  auto text = machine.host->read(machine.facts.conf_path);
  if (!text) return fail(text.error());
  if (!*text) return std::nullopt;
  auto conf = ConfFile::parse(std::move(**text));
  if (!conf)
    return fail(Errc::kInvalidConfig, "{} on {} is not valid; correct it or move it away. {}",
                machine.facts.conf_path, machine.name(), conf.error().message);
  if (conf->is_sample()) return std::nullopt;
  return std::move(*conf);
}

Result<membership::Provider> provider_of(Machine& machine) {
  return read_conf(machine).transform([](const std::optional<ConfFile>& conf) {
    return conf ? conf->config().provider : membership::Provider::kRing;
  });
}

Result<void> install_files(Operation& op, Machine& machine, const ConfFile& conf, const std::string& key,
                           bool is_listed) {
  if (auto stopped = stop_sample_corosync(op, machine, conf); !stopped) return stopped;
  if (auto going = op.step(fmt::format("Writing corosync.conf and the cluster key on {}", machine.name()));
      !going)
    return going;
  const auto tag = backup_tag(machine);
  if (!tag) return fail(tag.error());
  const auto old_key = machine.host->read(machine.key_path(conf));
  if (!old_key) return fail(old_key.error());
  // State first and corosync.conf last: if the command is killed, a matching key implies matching state.
  if (!is_listed || *old_key != key) {
    if (auto saved = set_state_aside(op, machine, *tag); !saved) return saved;
    op.undo().add(fmt::format("delete the new files in the state directory of {}", machine.name()),
                  [&machine] { return machine.host->discard_state(); });
    // The daemon would also accept the key of a rotation that the previous cluster did not finish.
    const FileChange next_key{machine.key_path(conf) + membership::kNextKey, {}, kKeyMode};
    if (auto done = replace_file(op, machine, next_key, *tag); !done) return done;
  }
  if (auto done = replace_file(op, machine, {machine.key_path(conf), key, kKeyMode}, *tag); !done)
    return done;
  return replace_file(op, machine, {machine.facts.conf_path, conf.text(), kConfMode}, *tag);
}

Result<void> install_file(Operation& op, Machine& machine, const std::string& path,
                          const std::string& content, unsigned mode) {
  return backup_tag(machine).and_then(
      [&](const std::string& tag) { return replace_file(op, machine, {path, content, mode}, tag); });
}

Result<void> retire_files(Operation& op, Machine& machine, const ConfFile& conf) {
  const auto tag = backup_tag(machine);
  if (!tag) return fail(tag.error());
  if (auto done = replace_file(op, machine, {machine.facts.conf_path, {}, kConfMode}, *tag); !done)
    return done;
  if (auto done = replace_file(op, machine, {machine.key_path(conf), {}, kKeyMode}, *tag); !done) return done;
  return set_state_aside(op, machine, *tag);
}

Result<void> change_nodelist(Operation& op, const std::vector<Machine*>& members, const ConfFile& conf,
                             const std::function<Result<void>(Machine&)>& prepare) {
  if (auto going = op.step("Updating corosync.conf on the members and reloading it"); !going) return going;
  Machine& first = *members.front();
  // Recorded before the files, so that it runs after they are restored.
  op.undo().add(
      fmt::format("run `systole crm cluster reload` on {}", first.name()),
      [&first] { return first.host->reload(); }, UndoLog::OnFailure::kHalt);
  for (Machine* member : members)
    if (auto ready = prepare ? prepare(*member) : Result<void>(); !ready) return ready;
  for (Machine* member : members)
    if (auto done = put_file(op, *member, {member->facts.conf_path, conf.text(), kConfMode}); !done)
      return done;
  return first.host->reload();
}

Result<void> set_enabled(Operation& op, Machine& machine, bool enabled) {
  const auto unit = machine.host->unit(kUnit);
  if (!unit) return fail(unit.error());
  if (unit->enabled == enabled) return {};
  if (auto going =
          op.step(fmt::format("{} {} on {}", enabled ? "Enabling" : "Disabling", kUnit, machine.name()));
      !going)
    return going;
  const auto action = [](bool on) { return on ? ServiceAction::kEnable : ServiceAction::kDisable; };
  op.undo().add(fmt::format("{} {} on {}", enabled ? "disable" : "enable", kUnit, machine.name()),
                [&machine, back = action(!enabled)] { return machine.host->service(back); });
  return machine.host->service(action(enabled));
}

Result<void> start_node(Operation& op, Machine& machine, const ConfFile& conf) {
  if (auto required = require_corosync(op, machine, conf); !required) return required;
  const auto daemon = machine.host->daemon();
  if (!daemon) return fail(daemon.error());
  if (daemon->running) return {};
  op.undo().add(
      fmt::format("stop {} on {}", kUnit, machine.name()),
      [&op, &machine] { return stop_together(op, {&machine}); }, UndoLog::OnFailure::kHalt);
  return start_together(op, {&machine});
}

Result<void> stop_node(Operation& op, Machine& machine) {
  const auto up = is_up(machine);
  if (!up) return fail(up.error());
  if (!*up) return {};
  op.undo().add(fmt::format("start {} on {}", kUnit, machine.name()), [&op, &machine] {
    // A stop that was requested cannot be called off.
    return stop_together(op, {&machine}).and_then([&] { return start_together(op, {&machine}); });
  });
  return stop_together(op, {&machine});
}

lrmd::Environment environment_of(Machine& machine) {
  return cli::read_daemon_environment(
      [&](const std::string& path) { return machine.host->read(path).value_or(FileContent()).value_or(""); });
}

lrmd::HostSettings host_settings_of(Machine& machine) { return lrmd::host_settings(environment_of(machine)); }

Result<void> start_together(Operation& op, const std::vector<Machine*>& machines) {
  if (auto asked = request_all(op, machines, ServiceAction::kStart); !asked) return asked;
  for (Machine* machine : machines) {
    auto started = op.wait_for(fmt::format("the daemon on {} to start", machine->name()),
                               kStartLimit + host_settings_of(*machine).boot_delay,
                               [&] { return has_started(*machine); });
    if (!started && started.error().code == Errc::kTimeout &&
        !environment_of(*machine)[lrmd::kOwnSbdDisks].empty())
      return fail(Errc::kTimeout,
                  "{}. It may be waiting for its SBD disks or its watchdog. The end of its log:\n{}",
                  started.error().message, machine->host->service_log().value_or("(not available)"));
    if (!started) return started;
  }
  return {};
}

namespace {

std::string text_on(Machine& machine, const std::string& path) {
  return machine.host->read(path).value_or(FileContent()).value_or("");
}

// Linux ends a process only when the disk requests of all its threads have returned.
Result<void> await_end(Operation& op, Machine& machine, std::uint32_t pid) {
  const auto has_ended = [&]() -> Result<bool> {
    const std::string status = text_on(machine, fmt::format("/proc/{}/status", pid));
    return !status.starts_with("Name:\tsystoled\n") ||
           (status.contains("State:\tZ") && status.contains("Threads:\t1\n"));
  };
  if (*has_ended()) return {};
  return op.wait_for(fmt::format("the daemon on {} to end", machine.name()), Seconds(30), has_ended)
      .transform_error([](Error error) {
        error.message +=
            ". It has left the cluster, but may be waiting for a disk that hangs, and no other can start";
        return error;
      });
}

}  // namespace

Result<void> stop_together(Operation& op, const std::vector<Machine*>& machines) {
  std::map<Machine*, std::uint32_t> pids;
  for (Machine* machine : machines)
    pids[machine] = leading_number<std::uint32_t>(text_on(*machine, Paths().run + "/systoled.pid"));
  if (auto asked = request_all(op, machines, ServiceAction::kStop); !asked) return asked;
  for (Machine* machine : machines) {
    auto stopped = op.wait_for(fmt::format("{} to stop its resources and leave", machine->name()), kStopLimit,
                               [&] { return is_up(*machine).transform([](bool up) { return !up; }); });
    if (stopped && pids[machine] != 0) stopped = await_end(op, *machine, pids[machine]);
    if (!stopped) return stopped;
  }
  return {};
}

}  // namespace systole::crm::bootstrap
