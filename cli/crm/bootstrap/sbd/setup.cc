#include "cli/crm/bootstrap/sbd/setup.h"

#include <algorithm>
#include <sstream>

#include "admin/session/environment_files.h"
#include "base/text.h"
#include "cli/crm/bootstrap/live_cluster.h"
#include "cli/crm/bootstrap/steps.h"
#include "cli/crm/support/patience.h"
#include "cli/tool/output.h"
#include "lrmd/sbd_settings.h"
#include "lrmd/watchdog_settings.h"
#include "membership/config/ambiguous_quorum.h"
#include "stonith/sbd/timing.h"
#include "stonith/watchdog/promise.h"

namespace systole::crm::bootstrap {
namespace {

namespace sbd = stonith::sbd;
using Content = SbdDiskState::Content;

constexpr const char* kWatchdogDriverFile = "/etc/modules-load.d/systole-watchdog.conf";
constexpr const char* kWatchdogVariable = "SBD_WATCHDOG_DEV";
constexpr const char* kTimeoutVariable = "SBD_WATCHDOG_TIMEOUT";
constexpr std::int64_t kMsgwaitsPerFencing = 3;  // A member has to leave the view before the wait begins.
constexpr std::size_t kUuidBytes = 16;
constexpr std::size_t kLeastPlannedNodes = 3;  // So that the timeouts still do when a small cluster grows.

// How far a cluster has come. That decides when msgwait can be raised without outgrowing the device's
// timeouts.
enum class SbdStage : std::uint8_t { kNewCluster, kSlotsUnread, kSlotsRead };

Milliseconds pause_of(const ConfFile& conf, std::size_t nodes) {
  membership::ClusterConfig config = conf.config();
  config.nodes.resize(std::max(config.nodes.size(), nodes));
  return stonith::ring_pause(config, longest_exclusion(conf.text(), config));
}

// The watchdog outlasts a pause of the host that the token is meant to outlast.
sbd::Timeouts timeouts_for(Machine& machine, const ConfFile& conf, std::size_t nodes) {
  const membership::TotemOptions& totem = conf.config().totem;
  // Some drivers, such as diag288_wdt, take no timeout as short as the default.
  const Seconds usual = lrmd::WatchdogSettings::kDefaultTimeout;
  const Seconds least =
      std::max(usual, lrmd::watchdog_settings(environment_of(machine)).timeout.value_or(usual));
  const Seconds watchdog =
      totem.token_is_default ? least : std::max(least, std::chrono::ceil<Seconds>(totem.token));
  return {watchdog, sbd::msgwait_for(watchdog, pause_of(conf, std::max(nodes, kLeastPlannedNodes)))};
}

bool has_enough_time(const SbdDiskState& disk, Milliseconds pause) {
  const auto hardware = sbd::hardware_timeout({Seconds(disk.watchdog), Seconds(disk.msgwait)});
  return hardware && sbd::outlasts_pause(Seconds(disk.msgwait), {*hardware}, pause);
}

// `text` with these variables, in place of the lines that set them.
std::string with_variables(const std::string& text, const std::map<std::string, std::string>& variables) {
  std::string result;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::string name(trimmed(std::string_view(line).substr(0, line.find('='))));
    if (!variables.contains(name)) result += line + "\n";
  }
  for (const auto& [name, value] : variables) result += fmt::format("{}=\"{}\"\n", name, value);
  return result;
}

// Debian's /etc/default/sbd names a watchdog whether or not anybody wants it, so only Systole's file counts.
bool names_watchdog(Machine& machine) {
  const FileContent text = machine.host->read(SYSTOLE_ENVIRONMENT_FILE).value_or(FileContent());
  return cli::parse_environment(text.value_or("")).contains(kWatchdogVariable);
}

// Whether somebody has set this variable. The value `packaged` counts only in Systole's file.
bool has_chosen(Machine& machine, const char* name, std::string_view packaged) {
  const FileContent text = machine.host->read(SYSTOLE_ENVIRONMENT_FILE).value_or(FileContent());
  if (cli::parse_environment(text.value_or("")).contains(name)) return true;
  const std::string value = environment_of(machine)[name];
  return !value.empty() && value != packaged && value != "/dev/null";
}

Result<void> refuse_sbd_service(Machine& machine) {
  const auto unit = machine.host->unit("sbd.service");
  if (!unit) return fail(unit.error());
  if (!unit->active && !unit->enabled) return {};
  return fail(Errc::kConflict,
              "sbd.service is {} on {}, and only one program can have the watchdog. To change over, see the "
              "guide \"Watchdog and shared-disk fencing\"",
              unit->active ? "running" : "enabled", machine.name());
}

// Returns whether the daemon has to restart for it.
Result<bool> write_settings(Operation& op, Machine& machine, const SbdChoice& choice,
                            const std::string& timeout = {}) {
  auto environment = environment_of(machine);
  std::string watchdog = choice.watchdog.empty() ? environment[kWatchdogVariable] : choice.watchdog;
  if (watchdog.empty()) watchdog = "/dev/watchdog";
  const auto device = machine.host->find_watchdog(watchdog);
  if (!device) return fail(device.error());
  if (!watchdog.starts_with('/')) {
    if (auto kept = install_file(op, machine, kWatchdogDriverFile, watchdog + "\n", 0644); !kept)
      return fail(kept.error());
  }
  std::map<std::string, std::string> variables{{kWatchdogVariable, watchdog}};
  if (!timeout.empty()) variables[kTimeoutVariable] = timeout;
  if (!choice.disks.empty()) variables[lrmd::kOwnSbdDisks] = fmt::format("{}", fmt::join(choice.disks, ";"));
  const auto text = machine.host->read(SYSTOLE_ENVIRONMENT_FILE);
  if (!text) return fail(text.error());
  const auto is_in = [&variables](std::map<std::string, std::string> given) {
    return std::ranges::all_of(variables, [&](const auto& each) { return given[each.first] == each.second; });
  };
  if (is_in(cli::parse_environment(text->value_or("")))) return false;
  op.info(fmt::format("Naming the watchdog {}{} in {} on {}", *device,
                      choice.disks.empty() ? "" : " and the SBD disks", SYSTOLE_ENVIRONMENT_FILE,
                      machine.name()));
  return install_file(op, machine, SYSTOLE_ENVIRONMENT_FILE, with_variables(text->value_or(""), variables),
                      0644)
      .transform([&] { return !is_in(environment); });
}

// Neither -y nor --force answers this question.
Result<void> ask_before_overwriting(Operation& op, Machine& machine, const std::string& path) {
  if (op.environment().confirm(
          fmt::format("{} on {} holds data. Overwrite it, and lose that data", path, machine.name())))
    return {};
  return fail(Errc::kDenied,
              "{0} holds data, so it was not formatted. Check what it is (blkid -p {0}). Then agree on a "
              "terminal, or first overwrite its first and last 2 MiB with zeros",
              path);
}

// The slots stay, so this is safe while nodes read them.
Result<void> raise_timeouts(Operation& op, Machine& machine, const ConfFile& conf, const std::string& path,
                            const SbdDiskState& disk, std::size_t nodes, SbdStage stage) {
  const Milliseconds pause = pause_of(conf, nodes);
  // While a daemon has yet to read its slots, the command has to be run again, and raises msgwait then.
  if (has_enough_time(disk, pause) || stage == SbdStage::kSlotsUnread) return {};
  const Seconds watchdog = std::max(Seconds(disk.watchdog), sbd::kLeastWatchdog);
  const Seconds msgwait = std::max(Seconds(disk.msgwait), sbd::msgwait_for(watchdog, pause));
  const auto is_foreign = [&conf](const std::string& name) {
    return std::ranges::none_of(conf.config().nodes, [&](const ConfiguredNode& node) {
      return equal_ignoring_case(name, node.name) || equal_ignoring_case(name, "!" + node.name);
    });
  };
  if (const auto foreign = std::ranges::find_if(disk.nodes, is_foreign); foreign != disk.nodes.end()) {
    const std::string doubt =
        fmt::format("{} has a slot of {}, and may serve another cluster", path, cli::printable(*foreign));
    // A new cluster has removed no node, and its init is forced for many other reasons.
    if (stage == SbdStage::kNewCluster || !op.forced()) {
      op.warn(
          fmt::format("{}, so its msgwait stays at {} s. A node needs {} s to outlive the loss of its disks. "
                      "If no other cluster uses the disk, run: crm --force cluster init sbd -s DISK",
                      doubt, disk.msgwait, msgwait.count()));
      return {};
    }
    op.warn(doubt);
  }
  const std::string plan =
      fmt::format("msgwait on {} from {} s to {} s", path, disk.msgwait, msgwait.count());
  if (auto agreed = op.confirm("Raise " + plan); !agreed) return agreed;
  // The device comes first, because it refuses to fence while its timeout is shorter than msgwait.
  if (stage == SbdStage::kSlotsRead) {
    if (auto fitted = machine.host->add_sbd_device(kMsgwaitsPerFencing * msgwait.count()); !fitted)
      return fitted;
  }
  op.info("Raising " + plan);
  return machine.host->write_sbd_header(path, {watchdog.count(), msgwait.count(), ""});
}

// All disks are examined, and all questions answered, before the first is formatted.
Result<void> prepare_disks(Operation& op, Machine& machine, const ConfFile& conf, std::size_t nodes,
                           const std::vector<std::string>& disks, SbdStage stage) {
  std::vector<SbdDiskState> states;
  for (const std::string& path : disks) {
    auto state = machine.host->sbd_disk(path);
    if (!state) return fail(state.error());
    if (state->content == Content::kOther) {
      if (auto agreed = ask_before_overwriting(op, machine, path); !agreed) return agreed;
    }
    states.push_back(std::move(*state));
  }
  const sbd::Timeouts timeouts = timeouts_for(machine, conf, nodes);
  for (std::size_t i = 0; i < disks.size(); ++i) {
    if (states[i].content == Content::kSbd) {
      op.info(fmt::format("{} is an SBD disk already; keeping its slots", disks[i]));
      if (auto raised = raise_timeouts(op, machine, conf, disks[i], states[i], nodes, stage); !raised)
        return raised;
      continue;
    }
    auto formatted =
        op.step(fmt::format("Formatting {} for SBD, with a watchdog timeout of {} s and a msgwait of {} s",
                            disks[i], timeouts.watchdog.count(), timeouts.msgwait.count()))
            .and_then([&] { return op.environment().random_bytes(kUuidBytes); })
            .and_then([&](const std::string& random) {
              return machine.host->write_sbd_header(
                  disks[i], {timeouts.watchdog.count(), timeouts.msgwait.count(), random});
            });
    if (!formatted) return formatted;
  }
  return {};
}

// Each path must lead to a disk of its own, and to the same one on both hosts, which may be one host.
Result<std::vector<SbdDiskState>> compare_disks(Machine& machine, Machine& contact,
                                                const std::vector<std::string>& disks) {
  std::vector<SbdDiskState> states;
  for (const std::string& path : disks) {
    const auto theirs = contact.host->sbd_disk(path), own = machine.host->sbd_disk(path);
    if (!theirs || !own) return fail((theirs ? own : theirs).error());
    if (own->content != Content::kSbd || own->uuid != theirs->uuid)
      return fail(
          Errc::kInvalidConfig,
          "{} on {} is not the SBD disk that {} has there. Name the disks by paths that are the same on "
          "all nodes, such as those in /dev/disk/by-id",
          path, machine.name(), contact.name());
    if (!own->uuid.empty() && std::ranges::count(states, own->uuid, &SbdDiskState::uuid) != 0)
      return fail(Errc::kInvalidConfig, "{} is another path to a disk that is named already", path);
    states.push_back(*own);
  }
  return states;
}

}  // namespace

Result<void> prepare_sbd(Operation& op, Machine& first, const ConfFile& planned, std::size_t nodes,
                         const SbdChoice& choice) {
  op.info(
      "A node whose daemon stands still for longer than the watchdog's timeout is reset, whatever the token "
      "allows");
  return refuse_sbd_service(first)
      .and_then([&] { return write_settings(op, first, choice); })
      .and_then(
          [&](bool) { return prepare_disks(op, first, planned, nodes, choice.disks, SbdStage::kNewCluster); })
      .and_then([&] { return compare_disks(first, first, choice.disks); })
      .transform([](const auto&) {});
}

Result<void> copy_sbd(Operation& op, Machine& machine, Machine& contact, const ConfFile& conf,
                      const std::string& watchdog) {
  auto theirs = environment_of(contact);
  SbdChoice choice{split(theirs[lrmd::kOwnSbdDisks], "; \t"), watchdog};
  const bool has_watchdog = theirs["SBD_DEVICE"].empty() && names_watchdog(contact);
  if (choice.disks.empty() && watchdog.empty() && !has_watchdog) return {};
  if (watchdog.empty() && !has_chosen(machine, kWatchdogVariable, "/dev/watchdog")) {
    const auto driver = contact.host->read(kWatchdogDriverFile);
    if (!driver) return fail(driver.error());
    choice.watchdog = *driver ? std::string(trimmed(**driver)) : theirs[kWatchdogVariable];
  }
  if (auto free = refuse_sbd_service(machine); !free) return free;
  const auto disks = compare_disks(machine, contact, choice.disks);
  if (!disks) return fail(disks.error());
  const Milliseconds pause = pause_of(conf, 0);
  if (!std::ranges::all_of(*disks,
                           [pause](const SbdDiskState& disk) { return has_enough_time(disk, pause); }))
    op.warn(fmt::format(
        "The SBD disks' msgwait is too short for this cluster, so a node that loses them is reset. "
        "To raise it, run: crm cluster init sbd -s '{}'",
        fmt::join(choice.disks, ";")));
  // With disks, their headers have the timeout.
  const bool takes_timeout = choice.disks.empty() && !has_chosen(machine, kTimeoutVariable, "5");
  const auto written = write_settings(op, machine, choice, takes_timeout ? theirs[kTimeoutVariable] : "");
  // A node of a cluster without disks may be left without a watchdog, and health says so.
  const bool optional = choice.disks.empty() && watchdog.empty();
  if (written || !optional || written.error().code != Errc::kNotFound) return written.transform([](bool) {});
  op.warn(written.error().message);
  return {};
}

Result<void> enable_sbd(Operation& op, Machine& member, const SbdChoice& choice) {
  if (!choice.disks.empty()) {
    const auto disks = compare_disks(member, member, choice.disks);
    if (!disks) return fail(disks.error());
    const std::int64_t timeout =
        kMsgwaitsPerFencing * std::ranges::max(*disks, {}, &SbdDiskState::msgwait).msgwait;
    return op.step("Adding the fencing device stonith:sbd, or checking the timeouts of the one there is")
        .and_then([&] { return member.host->add_sbd_device(timeout); });
  }
  const auto conf = read_conf(member);
  if (!conf || !*conf) return conf.transform([](const auto&) {});
  const membership::ClusterConfig& config = (*conf)->config();
  const auto settings = lrmd::watchdog_settings(environment_of(member));
  const Seconds wait = 2 * settings.timeout.value_or(lrmd::WatchdogSettings::kDefaultTimeout);
  // A lone node that has armed its watchdog would be reset when a second node is added.
  if (config.nodes.size() < 2 || membership::why_quorum_is_ambiguous(config) != nullptr) {
    op.warn(
        "The watchdog alone fences only among three nodes, or two with a quorum device. When the "
        "cluster has them, run: crm cluster init sbd -S");
    return {};
  }
  return op.step("Setting stonith-watchdog-timeout, unless it is set").and_then([&] {
    return member.host->ask_for_watchdog(wait.count());
  });
}

Result<void> set_up_sbd_in_cluster(Operation& op, const SbdChoice& choice) {
  const auto here = op.local();
  const auto cluster = here.and_then([&](Machine* local) { return open_cluster(op, *local); });
  if (!cluster) return fail(cluster.error());
  const auto readers = (*here)->host->sbd_readers();
  if (!readers) return fail(readers.error());
  // A daemon reads its settings only when it starts.
  const auto runs_without_disks = [&](const std::string& node) {
    return !choice.disks.empty() && cluster->is_member(node) && std::ranges::count(*readers, node) == 0;
  };
  std::vector<Machine*> machines;
  SbdStage stage = SbdStage::kSlotsRead;
  bool has_watchdog_alone = false;
  for (const ConfiguredNode& node : cluster->conf.config().nodes) {
    const auto machine = op.reach(cluster->conf, node);
    if (auto free = machine.and_then([](Machine* each) { return refuse_sbd_service(*each); }); !free)
      return free;
    // With other disks for a while, no two nodes would share a majority.
    const auto present = split(environment_of(**machine)[lrmd::kOwnSbdDisks], "; \t");
    if (!present.empty() && present != choice.disks)
      return fail(
          Errc::kExists,
          "{} uses the SBD disks {}. To change them, see the guide \"Watchdog and shared-disk fencing\"",
          node.name, cli::printable(fmt::format("{}", fmt::join(present, ";"))));
    if (present.empty() || runs_without_disks(node.name)) stage = SbdStage::kSlotsUnread;
    has_watchdog_alone |= present.empty() && has_chosen(**machine, kWatchdogVariable, "");
    machines.push_back(*machine);
  }
  if (has_watchdog_alone && !choice.disks.empty())
    op.warn(
        "If stonith-watchdog-timeout is set, it no longer fences a node that has restarted with SBD disks. "
        "Such a node cannot be fenced until all have restarted and you have run this command again. Then set "
        "stonith-watchdog-timeout to 0");
  if (auto agreed = op.confirm("Set up SBD on all nodes"); !agreed) return agreed;
  if (auto ready = prepare_disks(op, **here, cluster->conf, 0, choice.disks, stage); !ready) return ready;
  std::vector<std::string> outdated;
  for (Machine* machine : machines) {
    const auto changed = compare_disks(*machine, **here, choice.disks).and_then([&](const auto&) {
      return write_settings(op, *machine, choice);
    });
    if (!changed) return fail(changed.error());
    if (*changed || runs_without_disks(machine->name())) outdated.push_back(machine->name());
  }
  if (outdated.empty()) {
    // A daemon reports its watchdog only once the cluster asks for it.
    if (choice.disks.empty())
      op.warn(
          "A daemon that has not restarted since its watchdog was named does not arm it, and its node cannot "
          "be fenced. Check every node with: crm cluster health");
    return enable_sbd(op, **here, choice);
  }
  op.warn(fmt::format(
      "The daemons on {} still have their old settings. Restart them one at a time (crm cluster restart "
      "NODE), and then run this command again",
      fmt::join(outdated, ", ")));
  return {};
}

}  // namespace systole::crm::bootstrap
