#include "controller/local/started_format.h"

#include <algorithm>

#include "controller/messages.pb.h"

namespace systole::controller {

// A resource's name is an XML id, which has no slash; a document that nothing has checked might.
std::string record_path(const std::string& folder, std::string resource) {
  std::ranges::replace(resource, '/', '%');
  return folder + "/" + resource;
}

Result<void> check_started_format(Files& files, const std::string& directory) {
  const auto names = files.list(directory);
  if (!names) return {};
  for (const std::string& name : *names) {
    const std::string path = fmt::format("{}/{}", directory, name);
    const auto content = files.read(path);
    wire::Started record;
    if (!content || !record.ParseFromArray(content->data(), static_cast<int>(content->size()))) continue;
    if (auto supported = kStartedFormat.check(path, record.format()); !supported) return supported;
  }
  return {};
}

}  // namespace systole::controller
