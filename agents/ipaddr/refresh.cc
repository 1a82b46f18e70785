#include "agents/ipaddr/refresh.h"

#include <unistd.h>

#include <cstdlib>
#include <fstream>

#include "agents/ipaddr/packet.h"
#include "agents/ipaddr/watch.h"
#include "agents/ocf.h"

namespace systole::agents {
namespace {

// The same address may be on several links, so the name has the resource too.
std::string refresh_note(const Address& address) {
  const char* resource = std::getenv("OCF_RESOURCE_INSTANCE");
  return fmt::format("{}/systole-ip-refreshed-{}-{}", state_directory(), resource != nullptr ? resource : "",
                     to_string(address));
}

// If the note cannot be kept, every monitor announces.
bool take_refresh_turn(const Address& address, const RefreshOptions& options) {
  if (options.interval_s == 0) return true;
  const std::int64_t now = monotonic_ms();
  const std::int64_t due = now + options.monitor_ms / 2 - std::int64_t{options.interval_s} * 1000;
  if (std::int64_t last = 0; std::ifstream(refresh_note(address)) >> last && last > due && last <= now)
    return false;
  std::ofstream(refresh_note(address)) << now << '\n';
  return true;
}

}  // namespace

Result<void> refresh(const Address& address, const Link& link, const RefreshOptions& options,
                     const std::optional<Mac>& shared) {
  if (options.monitor_ms == 0) return {};
  if (options.count == 0 || !take_refresh_turn(address, options)) {
    if (!options.reminds_switches) return {};
    return PacketSocket::open(link, address.v6()).and_then([&](PacketSocket socket) {
      return socket.send(switch_reminder(link.mac));
    });
  }
  return announce(address, link,
                  {.count = options.count, .interval_ms = 0, .background = false, .shared = shared});
}

void forget_refresh(const Address& address) { ::unlink(refresh_note(address).c_str()); }

}  // namespace systole::agents
