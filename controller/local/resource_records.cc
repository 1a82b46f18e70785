#include "controller/local/resource_records.h"

#include "base/check.h"
#include "base/mutation.h"
#include "controller/local/started_format.h"
#include "controller/local/tasks.h"

namespace systole::controller {
namespace {

constexpr const char* kByHandFolder = "-by-hand";
constexpr const char* kUnfinishedFolder = "-unfinished";
constexpr std::string_view kActionSuffix = ".action";

wire::Started stored_form(const wire::Action& action) {
  wire::Started stored;
  stored.set_format(kStartedFormat.newest);
  *stored.mutable_action() = action;
  return stored;
}

}  // namespace

ResourceRecords::ResourceRecords(Files& files, std::string folder, Logger log)
    : files_(files), folder_(std::move(folder)), log_(std::move(log)) {
  load_left_alone();
  load_started();
  load_unfinished();
}

// A folder is missing if it has not been needed since the boot.
Result<std::vector<std::string>> ResourceRecords::list(const std::string& folder) const {
  auto names = files_.list(folder);
  if (names) return names;
  if (names.error().code == Errc::kNotFound) return std::vector<std::string>();
  log_.warning("Could not read what the previous daemon knew of this node's resources: {}",
               names.error().message);
  return names;
}

ResourceRecord& ResourceRecords::entry(const std::string& resource) {
  return records_.try_emplace(resource, blank_).first->second;
}

void ResourceRecords::load_left_alone() {
  const auto names = list(folder_ + kByHandFolder);
  blank_.left_alone = !names;  // Any resource may have a mark.
  if (!names) return;
  for (const std::string& name : *names) entry(name).left_alone = true;
}

void ResourceRecords::load_started() {
  const auto names = list(folder_);
  if (!names) return;
  for (const std::string& name : *names) {
    const std::string file = record_path(folder_, name);
    const auto content = files_.read(file);
    wire::Started stored;
    if (!content || !stored.ParseFromArray(content->data(), static_cast<int>(content->size())) ||
        stored.action().resource().empty()) {
      log_.warning("Ignoring the invalid start record {}: {}", file,
                   content ? "it is damaged" : content.error().message);
      continue;
    }
    ResourceRecord& record = entry(stored.action().resource());
    record.started = shared_action(stored.action());
    record.promoted = stored.promoted();
    record.unseen = true;
  }
}

void ResourceRecords::load_unfinished() {
  const std::string folder = folder_ + kUnfinishedFolder;
  const auto names = list(folder);
  if (!names || mutation("interrupted-action-forgiven")) return;
  for (const std::string& name : *names) {
    if (!name.ends_with(kActionSuffix)) continue;
    const Bytes content = files_.read(record_path(folder, name)).value_or(Bytes());
    wire::Started stored;
    if (!stored.ParseFromArray(content.data(), static_cast<int>(content.size()))) stored.Clear();
    ResourceRecord& record = entry(name.substr(0, name.size() - kActionSuffix.size()));
    record.unfinished = shared_action(stored.action());
    record.interrupted = record.doubtful = true;
  }
}

const ResourceRecord& ResourceRecords::operator[](const std::string& resource) const {
  const auto found = records_.find(resource);
  return found == records_.end() ? blank_ : found->second;
}

std::vector<std::string> ResourceRecords::names(
    const std::function<bool(const ResourceRecord&)>& wanted) const {
  std::vector<std::string> found;
  for (const auto& [resource, record] : records_)
    if (wanted(record)) found.push_back(resource);
  return found;
}

void ResourceRecords::change(const std::string& resource, const std::function<void(ResourceRecord&)>& edit) {
  const ResourceRecord before = (*this)[resource];
  ResourceRecord after = before;
  edit(after);
  if (const auto sound = after.check_invariants(); !sound) check(false, sound.error().message.c_str());
  check(after.left_alone || !before.left_alone, "only a boot ends the doubt about what was left alone");
  // A full /run still takes the empty mark, so the next daemon does not take the resource for idle.
  if ((after.started != before.started || after.promoted != before.promoted) &&
      !store_started(resource, after))
    after.left_alone = true;
  if (after.left_alone != before.left_alone) store_left_alone(resource);
  if (after.unfinished != before.unfinished) store_unfinished(resource, after);
  if (after == blank_)
    records_.erase(resource);
  else
    records_[resource] = std::move(after);
}

Result<void> ResourceRecords::write(const std::string& folder, const std::string& name,
                                    const std::string& content) {
  if (auto made = files_.make_directory(folder, 0700); !made) return made;
  return files_.write_atomic(record_path(folder, name), as_bytes(content), 0600);
}

// False: the next daemon will not know that the resource was started.
bool ResourceRecords::store_started(const std::string& resource, const ResourceRecord& record) {
  const std::string name = resource + ".started";
  if (!record.started) {
    if (const auto removed = files_.remove(record_path(folder_, name)); !removed)
      log_.warning("Could not remove the start record of {}; a restarted daemon will probe for it: {}",
                   resource, removed.error().message);
    return true;
  }
  if (is_of_device(*record.started)) return true;
  wire::Started stored = stored_form(*record.started);
  stored.set_promoted(record.promoted);
  const auto written = write(folder_, name, stored.SerializeAsString());
  if (!written)
    log_.warning("Could not save the start parameters of {}; a daemon restart will lose them: {}", resource,
                 written.error().message);
  return written.has_value();
}

void ResourceRecords::store_unfinished(const std::string& resource, const ResourceRecord& record) {
  const std::string folder = folder_ + kUnfinishedFolder, name = resource + std::string(kActionSuffix);
  if (!record.unfinished) {
    if (const auto removed = files_.remove(record_path(folder, name)); !removed)
      log_.warning("Could not save that the last action of {} is over; a restarted daemon will stop it: {}",
                   resource, removed.error().message);
    return;
  }
  const auto written = write(folder, name, stored_form(*record.unfinished).SerializeAsString());
  // A full /run still takes an empty file.
  if (!written && !write(folder, name, ""))
    log_.warning("Could not save that a {} of {} is under way; a restarted daemon will not know of it: {}",
                 record.unfinished->task(), resource, written.error().message);
}

void ResourceRecords::store_left_alone(const std::string& resource) {
  if (const auto written = write(folder_ + kByHandFolder, resource, ""); !written)
    log_.warning("Could not save that {} may be started by hand; a daemon restart will lose that: {}",
                 resource, written.error().message);
}

}  // namespace systole::controller
