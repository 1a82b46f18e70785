#include "controller/local/started.h"

#include <algorithm>

#include "base/mutation.h"
#include "controller/local/started_format.h"
#include "controller/records/digest.h"

namespace systole::controller {
namespace {

bool is_kept(const wire::Action& action) { return action.agent_class() != "stonith"; }

bool acts_on_what_runs(const wire::Action& action) {
  const std::string& task = action.task();
  return task == "stop" || task == "demote" || task == "migrate_to" ||
         (task == "monitor" && action.interval_ms() == 0);
}

std::map<std::string, std::string> parameters(const wire::Action& action) {
  return {action.parameters().begin(), action.parameters().end()};
}

constexpr const char* kByHand = "-by-hand";  // Ends the name of the folder of what was left alone.

}  // namespace

Started::Started(Files& files, std::string folder, Logger log)
    : files_(files), folder_(std::move(folder)), log_(std::move(log)) {
  load();
}

void Started::load() {
  const auto names = files_.list(folder_);
  if (!names) {  // Not found: nothing was started since this host's boot.
    if (names.error().code != Errc::kNotFound)
      log_.warning("Could not read which resources the previous daemon started on this node: {}",
                   names.error().message);
    return;
  }
  for (const std::string& name : *names) {
    const std::string file = folder_ + "/" + name;
    const auto content = files_.read(file);
    wire::Started kept;
    if (!content || !kept.ParseFromArray(content->data(), static_cast<int>(content->size())) ||
        kept.action().resource().empty()) {
      log_.warning("Ignoring the invalid start record {}: {}", file,
                   content ? "it is damaged" : content.error().message);
      continue;
    }
    last_ = std::max(last_, kept.number());
    entries_[kept.action().resource()] = {kept.number(), kept.action(), kept.promoted()};
    unseen_.insert(kept.action().resource());
  }
}

std::string Started::path(const std::string& resource) const {
  return record_path(folder_, resource) + ".started";
}

void Started::store(const Entry& entry) {
  wire::Started kept;
  kept.set_format(kStartedFormat.newest);
  kept.set_number(entry.number);
  kept.set_promoted(entry.promoted);
  *kept.mutable_action() = entry.action;
  auto done = files_.make_directory(folder_, 0700);
  if (done)
    done = files_.write_atomic(path(entry.action.resource()), as_bytes(kept.SerializeAsString()), 0600);
  if (done) return;
  log_.warning("Could not save the start parameters of {}; a daemon restart will lose them: {}",
               entry.action.resource(), done.error().message);
  // A full /run still takes that empty mark, so the next daemon does not take the resource for idle.
  remember_left_alone(entry.action.resource());
}

void Started::remember(const wire::Action& action) {
  Entry& entry = entries_[action.resource()];
  entry = {++last_, action, entry.promoted};
  if (is_kept(action)) store(entry);
}

void Started::note_role(const std::string& resource, bool promoted) {
  const auto found = entries_.find(resource);
  if (found == entries_.end() || std::exchange(found->second.promoted, promoted) == promoted) return;
  if (is_kept(found->second.action)) store(found->second);
}

bool Started::is_promoted(const std::string& resource) const {
  const auto found = entries_.find(resource);
  return found != entries_.end() && found->second.promoted;
}

void Started::remember_failed_stop(const wire::Action& stop) {
  if (is_kept(stop) && !contains(stop.resource())) remember(stop);
}

void Started::remember_left_alone(const std::string& resource) {
  if (!left_alone_.insert(resource).second) return;
  auto done = files_.make_directory(folder_ + kByHand, 0700);
  if (done) done = files_.write_atomic(record_path(folder_ + kByHand, resource), {}, 0600);
  if (!done)
    log_.warning("Could not save that {} may be started by hand; a daemon restart will lose that: {}",
                 resource, done.error().message);
}

bool Started::is_idle_since_boot(const std::string& resource) const {
  if (contains(resource) || left_alone_.contains(resource)) return false;
  const auto mark = files_.read(record_path(folder_ + kByHand, resource));
  return !mark && mark.error().code == Errc::kNotFound;
}

bool Started::has_parameters(const std::string& resource) const {
  const wire::Action* started = find(resource);
  return started != nullptr && started->task() != "stop";
}

void Started::forget(const std::string& resource) {
  unseen_.erase(resource);
  ran_at_crash_.erase(resource);
  const auto found = entries_.find(resource);
  if (found == entries_.end()) return;
  if (const auto removed = files_.remove(path(resource)); !removed)
    log_.warning("Could not remove the start record of {}; a restarted daemon will probe for it: {}",
                 resource, removed.error().message);
  entries_.erase(found);
}

std::vector<std::string> Started::resources() const {
  std::vector<std::pair<std::uint64_t, std::string>> numbered;
  for (const auto& [resource, entry] : entries_) numbered.emplace_back(entry.number, resource);
  std::sort(numbered.begin(), numbered.end());
  std::vector<std::string> names;
  names.reserve(numbered.size());
  for (auto& [number, resource] : numbered) names.push_back(std::move(resource));
  return names;
}

const wire::Action* Started::find(const std::string& resource) const {
  const auto found = entries_.find(resource);
  return found == entries_.end() ? nullptr : &found->second.action;
}

bool Started::differs(const wire::Action& action) const {
  const wire::Action* started = find(action.resource());
  return has_parameters(action.resource()) &&
         (started->agent_class() != action.agent_class() || started->provider() != action.provider() ||
          started->type() != action.type() || parameters(*started) != parameters(action));
}

wire::Action Started::fitted(wire::Action action) const {
  if (!acts_on_what_runs(action) || !differs(action) || mutation("stopped-as-configured")) return action;
  const wire::Action& started = *find(action.resource());
  action.set_agent_class(started.agent_class());
  action.set_provider(started.provider());
  action.set_type(started.type());
  *action.mutable_parameters() = started.parameters();
  action.set_digest(operation_digest(parameters(started)));
  return action;
}

}  // namespace systole::controller
