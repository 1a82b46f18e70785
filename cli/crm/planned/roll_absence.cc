#include "cli/crm/planned/roll_absence.h"

#include <fcntl.h>
#include <sys/file.h>

#include "admin/operations/roll/roll_proof.h"
#include "admin/session/host.h"
#include "admin/session/systemd.h"
#include "base/os/fd.h"
#include "base/text.h"
#include "cli/crm/bootstrap/systemctl.h"
#include "cli/crm/planned/roll_strays.h"

namespace systole::crm::roll {
namespace {

using bootstrap::kUnit, bootstrap::ServiceAction;

// In doubt it runs.
bool cluster_runs() {
  return bootstrap::query_unit(kUnit)
      .transform([](const bootstrap::UnitState& unit) { return unit.active; })
      .value_or(true);
}

}  // namespace

void Absence::leave(const cib::Document& document, Duration limit) {
  job_.has_left = true;
  job_.told_strays = false;
  has_started_ = false;
  const auto asked = save_()
                         .and_then([&] { return remember_cluster(context_.paths, document); })
                         .and_then([&] { return cli::write_file(file("left"), job_.id); })
                         .and_then([] { return bootstrap::control_service(kUnit, ServiceAction::kStop); });
  if (!asked) job_.failure = "the node could not leave: " + asked.error().message;
  constexpr Milliseconds kStep{200};
  for (Duration waited{}; asked && waited < limit && cluster_runs(); waited += kStep) cli::sleep_for(kStep);
}

void Absence::withdraw() {
  if (!cli::file_exists(file("left"))) return;
  if (job_.stage == Job::Stage::kRebooting) (void)reach(Job::Stage::kRan);
  (void)cli::remove_file(file("left"));
}

Result<void> Absence::reach(Job::Stage stage) {
  const Job::Stage before = std::exchange(job_.stage, stage);
  Result<void> saved = save_();
  if (!saved) job_.stage = before;
  return saved;
}

// A shell of its own holds the lock and records the exit status, so the command does not depend on this
// process. What the command wrote reaches the disk first, or a reset could undo an update that counts as
// done.
// A sync of all file systems could wait for ever for a dead NFS server.
Result<void> Absence::launch() const {
  constexpr const char* kScript = R"sh(set -e; exec 9>"$2"; flock -n 9
(umask 077; printf '== %s: %s\n' "$(date)" "$1" >>"$4")
(set +e; cd /; HOME=/root /bin/sh -c "$1" 9>&-; code=$?
findmnt -lno TARGET -t ext2,ext3,ext4,xfs,btrfs,vfat,zfs,f2fs,overlay | xargs -d '\n' sync -f / 2>/dev/null
echo $code >"$3") </dev/null >>"$4" 2>&1 &)sh";
  const auto ran = run_program({.words = {"/bin/sh", "-c", kScript, "sh", job_.command, file("lock"),
                                          file("status"), cib::roll::kCommandLog},
                                .capture = ProgramCall::Capture::kMerged,
                                .own_session = true});
  if (!ran) return fail(ran.error());
  if (ran->code != 0) return fail(Errc::kIo, "the command could not be started: {}", trimmed(ran->output));
  return {};
}

bool Absence::command_runs() {
  if (job_.stage != Job::Stage::kRunning) return false;
  if (const Fd lock(::open(file("lock").c_str(), O_RDONLY | O_CLOEXEC));
      lock.open() && ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0)
    return true;
  const auto status = number_from<int>(trimmed(cli::read_file(file("status")).value_or("")));
  job_.stage = status == 0 ? Job::Stage::kRan : Job::Stage::kWaiting;
  if (status != 0)
    job_.failure = fmt::format("the command {} (see {} on {})",
                               status ? fmt::format("has ended with status {}", *status) : "was interrupted",
                               cib::roll::kCommandLog, cli::host_name());
  (void)save_();
  return false;
}

void Absence::look_for_strays() {
  if (!job_.last) return;
  const auto strays = stop_strays(context_, job_.last->node());
  if (strays.empty()) return;
  job_.trouble = ran_twice_text(strays, job_.last->node());
  (void)save_();
}

Result<void> Absence::advance() {
  using enum Job::Stage;
  constexpr std::chrono::minutes kRebootLimit{10};
  const Time now = std::chrono::steady_clock::now();
  if (job_.stage == kWaiting && !job_.command.empty())
    return (cli::file_exists(file("status")) ? cli::remove_file(file("status")) : Result<void>())
        .and_then([&] { return reach(kRunning); })
        .and_then([&] {
          Result<void> launched = launch();
          if (!launched) job_.stage = kWaiting;
          return launched;
        });
  if (job_.stage == kRan && job_.reboots) look_for_strays();  // The reboot would hide them.
  if (job_.stage != kRebooting) return reach(job_.reboots ? kRebooting : kDone);
  if (reboot_asked_ && now - *reboot_asked_ > kRebootLimit)
    return fail(Errc::kTimeout, "the node has not rebooted");
  if (reboot_asked_) return {};
  reboot_asked_ = now;
  return cli::run_systemd_tool("systemctl", {"reboot"}).transform([](const auto&) {});
}

bool Absence::tend() {
  if (!job_.has_left) return false;
  if (command_runs()) return true;
  // The file is in memory, so a reboot removes it.
  const bool permitted = cli::read_file(file("left")) == job_.id;
  if (job_.stage == Job::Stage::kRebooting && !permitted) job_.stage = Job::Stage::kDone;
  if (cluster_runs()) {
    has_started_ |= !permitted;
    return false;
  }
  if (permitted && job_.failure.empty() && job_.stage != Job::Stage::kDone) {
    if (const auto advanced = advance(); !advanced) job_.failure = advanced.error().message;
    return true;
  }
  withdraw();
  reboot_asked_.reset();
  // Only once, because a person may stop the cluster to repair the node.
  if (has_started_) return true;
  if (!job_.command.empty() || job_.reboots) look_for_strays();
  has_started_ = bootstrap::control_service(kUnit, ServiceAction::kStart).has_value();
  return true;
}

}  // namespace systole::crm::roll
