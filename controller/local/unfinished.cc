#include "controller/local/unfinished.h"

#include "base/mutation.h"
#include "base/ocf.h"
#include "controller/local/started_format.h"

namespace systole::controller {
namespace {

constexpr std::string_view kActionSuffix = ".action";

// A successful migrate_to is not the end: the service may be on its way, and a stop follows here.
bool leaves_known_state(const Recorded& op) {
  if (op.task != "monitor") return !has_failed(op) && op.task != "migrate_to";
  return op.status == static_cast<int>(lrmd::OpStatus::kDone) &&
         (op.rc == ocf::kOk || op.rc == ocf::kNotRunning || op.rc == ocf::kRunningPromoted);
}

}  // namespace

Unfinished::Unfinished(Files& files, const std::string& started, Logger log)
    : files_(files), folder_(started + "-unfinished"), log_(std::move(log)) {
  const auto names = files_.list(folder_);
  if (!names && names.error().code != Errc::kNotFound)
    log_.warning("Could not read which actions the previous daemon has left unfinished: {}",
                 names.error().message);
  if (!names || mutation("interrupted-action-forgiven")) return;
  for (const std::string& name : *names) {
    if (!name.ends_with(kActionSuffix)) continue;
    const Bytes content = files_.read(folder_ + "/" + name).value_or(Bytes());
    wire::Started record;
    if (!record.ParseFromArray(content.data(), static_cast<int>(content.size()))) record.Clear();
    inherited_[name.substr(0, name.size() - kActionSuffix.size())] = record.action();
  }
}

std::string Unfinished::path(const std::string& resource) const {
  return record_path(folder_, resource) + std::string(kActionSuffix);
}

void Unfinished::begins(const wire::Action& action) {
  if (inherited_.contains(action.resource())) return;
  own_.insert(action.resource());
  wire::Started record;
  record.set_format(kStartedFormat.newest);
  *record.mutable_action() = action;
  const std::string file = path(action.resource());
  auto done = files_.make_directory(folder_, 0700);
  if (done) done = files_.write_atomic(file, as_bytes(record.SerializeAsString()), 0600);
  // A full /run still takes an empty file.
  if (!done && !files_.write_atomic(file, {}, 0600))
    log_.warning("Could not save that a {} of {} is under way; a restarted daemon will not know of it: {}",
                 action.task(), action.resource(), done.error().message);
}

void Unfinished::note_result(const Recorded& op) {
  if (inherited_.contains(op.resource)) {
    if (op.task != "stop") return;
    // If the stop has failed, the cluster knows that and acts on it.
    inherited_.erase(op.resource);
    own_.insert(op.resource);
  }
  if (leaves_known_state(op)) forget(op.resource);
}

void Unfinished::forget(const std::string& resource) {
  if (own_.erase(resource) + inherited_.erase(resource) == 0) return;
  if (const auto removed = files_.remove(path(resource)); !removed)
    log_.warning("Could not save that the last action of {} is over; a restarted daemon will stop it: {}",
                 resource, removed.error().message);
}

void set_unknown_result(Recorded& op, const wire::Action& interrupted) {
  const std::string& task = interrupted.task();
  op.interrupted = task;
  op.rc = task == "promote" || task == "demote" ? ocf::kFailedPromoted : ocf::kGenericError;
  op.status = static_cast<int>(lrmd::OpStatus::kNotConnected);
  op.exit_reason = fmt::format("the daemon ended before the {} had succeeded, so its result is unknown",
                               task.empty() ? "last action" : task);
}

void set_missing_after_crash(Recorded& op, bool was_promoted) {
  op.rc = was_promoted ? ocf::kFailedPromoted : ocf::kGenericError;
  op.status = static_cast<int>(lrmd::OpStatus::kNotConnected);
  op.exit_reason = "it was running when the daemon crashed, and the probe has not found it";
}

}  // namespace systole::controller
