#include "importers/filesystem_device.h"

#include <cctype>

#include "base/text.h"
#include "importers/translation.h"

namespace systole::importers {
namespace {

// As udev names its links.
std::string udev_link_name(std::string_view tag) {
  std::string name;
  for (const char letter : tag) {
    const auto code = static_cast<unsigned char>(letter);
    if (std::isalnum(code) != 0 || code >= 0x80 ||
        std::string_view("#+-.:=@_").find(letter) != std::string_view::npos)
      name += letter;
    else
      name += fmt::format("\\x{:02x}", code);
  }
  return name;
}

}  // namespace

// -L and -U search the disks at each start, as the old managers did. udev's links are missing on a node that
// has not read a shared disk since it was formatted, so they serve only where the agent has no option.
std::string filesystem_device(const std::string& device) {
  const std::size_t equals = device.find('=');
  const std::string kind = device.substr(0, equals);
  if (equals == std::string::npos || !is_one_of(kind, "LABEL UUID PARTLABEL PARTUUID")) return device;
  std::string tag = device.substr(equals + 1);
  if (tag.size() >= 2 && (tag[0] == '"' || tag[0] == '\'') && tag.back() == tag[0])
    tag = tag.substr(1, tag.size() - 2);
  if (tag.empty()) refuse("the device {} has no value; add it", shown(device));
  if (!kind.starts_with("PART") && tag.find(' ') == std::string::npos)
    return fmt::format("-{} {}", kind[0], tag);
  return fmt::format("/dev/disk/by-{}/{}", lower_case(kind), udev_link_name(tag));
}

}  // namespace systole::importers
