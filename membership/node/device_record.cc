#include "membership/node/device_record.h"

#include "base/stored_format.h"
#include "base/text.h"

namespace systole::membership {
namespace {

constexpr std::string_view kDeviceRecordHead = "systole-quorum-device ";

std::string device_record_path(const std::string& directory, NodeId self) {
  return fmt::format("{}/quorum-device-{}", directory, raw(self));
}

// Takes the line "KEY VALUE" from the front of `text`.
std::optional<std::string> take_record_line(std::string_view& text, std::string_view key) {
  const std::size_t end = text.find('\n');
  if (end == std::string_view::npos || !text.starts_with(key)) return {};
  std::string value(text.substr(key.size(), end - key.size()));
  text.remove_prefix(end + 1);
  return value;
}

}  // namespace

Result<void> DeviceRecord::check_format(Files& files, const std::string& directory, NodeId self) {
  const std::string path = device_record_path(directory, self);
  const auto content = files.read(path);
  return StoredFormat{"record of the quorum device", 1}.check(
      path, content ? version_after(kDeviceRecordHead, as_text(*content)) : 0);
}

Result<DeviceRecord> DeviceRecord::load(Files& files, const std::string& directory, NodeId self,
                                        const ClusterConfig& config, const Logger& log) {
  if (auto supported = check_format(files, directory, self); !supported) return fail(supported.error());
  DeviceRecord record(files, device_record_path(directory, self), config.totem.cluster_name);
  record.found_ = device_of(config);
  if (const auto content = files.read(record.path_)) {
    std::string_view text = as_text(*content);
    const auto head = take_record_line(text, kDeviceRecordHead);
    const auto cluster = take_record_line(text, "cluster "), name = take_record_line(text, "device ");
    const auto votes = number_from<unsigned>(take_record_line(text, "votes ").value_or(""));
    if (!head || !cluster || !name || !votes) {
      log.warning("{} is damaged, so no quorum device counts here until all nodes are members", record.path_);
      record.found_.name.clear();
    } else if (*cluster == record.cluster_) {
      record.found_ = {*name, *votes};
      return record;
    }
  } else if (content.error().code != Errc::kNotFound) {
    return fail(content.error());
  }
  if (auto stored = record.store(record.found_); !stored) log.warning("{}", stored.error().message);
  return record;
}

Result<void> DeviceRecord::store(const CountedDevice& device) const {
  const std::string text = fmt::format("{}1\ncluster {}\ndevice {}\nvotes {}\n", kDeviceRecordHead, cluster_,
                                       device.name, device.votes);
  auto written = files_->write_atomic(path_, as_bytes(text), 0640);
  if (written) return {};
  return fail(written.error().code,
              "Could not store which quorum device the cluster has: {}. Free space or repair the disk",
              written.error().message);
}

}  // namespace systole::membership
