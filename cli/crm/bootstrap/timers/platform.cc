#include "cli/crm/bootstrap/timers/platform.h"

#include <array>

#include "cli/tool/output.h"

namespace systole::crm::bootstrap {
namespace {

struct PlatformSign {
  const char* platform;
  Seconds token;
  const char* file;
  const char* text;  // A part of the file's content.
};

// The vendor does not identify Azure or Google's cloud: every Hyper-V guest names Microsoft, and some laptops
// name Google. A cloud's bare-metal hosts count too, because they use the same network.
constexpr std::array<PlatformSign, 4> kPlatformSigns{{
    {"Microsoft Azure", Seconds(30), "chassis_asset_tag", "7783-7084-3265-9085-8269-3286-77"},
    {"Amazon EC2", Seconds(30), "sys_vendor", "Amazon EC2"},
    {"Amazon EC2", Seconds(30), "bios_version", ".amazon"},  // The older instances, on Xen.
    {"Google Compute Engine", Seconds(20), "product_name", "Google Compute Engine"},
}};

}  // namespace

Result<std::optional<Platform>> find_platform(Operation& op, Machine& machine) {
  std::optional<Error> unreadable;
  for (const PlatformSign& sign : kPlatformSigns) {
    const std::string path = fmt::format("/sys/class/dmi/id/{}", sign.file);
    const auto content = machine.host->read(path);
    if (!content && content.error().code == Errc::kCancelled) return fail(content.error());
    if (!content)
      unreadable = content.error();
    else if (content->value_or("").find(sign.text) != std::string::npos)
      return Platform{sign.token,
                      fmt::format("{} runs on {}, according to {}", machine.name(), sign.platform, path)};
  }
  if (unreadable)
    op.warn(fmt::format("Cannot tell whether {} runs in a cloud, where it would need a longer token: {}",
                        machine.name(), cli::printable(unreadable->message)));
  return std::nullopt;
}

}  // namespace systole::crm::bootstrap
