#include "daemon/host.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <thread>

#include "base/os/addresses.h"

namespace systole::daemon {

std::string host_name() {
  if (const char* given = std::getenv("SYSTOLE_NODE_NAME"); given != nullptr && *given != '\0') return given;
  char name[256] = {};
  if (::gethostname(name, sizeof name - 1) != 0) return {};
  return name;
}

std::vector<membership::Interface> host_interfaces() {
  std::vector<membership::Interface> interfaces;
  for (const HostAddress& own : host_addresses().value_or(std::vector<HostAddress>()))
    if (own.up) interfaces.push_back({own.text(), own.prefix});
  return interfaces;
}

void Carriers::note_addresses() {
  for (const HostAddress& own : host_addresses().value_or(std::vector<HostAddress>()))
    known_.insert(own.text());
}

bool Carriers::all_lost(const std::vector<std::string>& addresses) {
  note_addresses();
  return std::ranges::any_of(addresses, [this](const std::string& each) { return known_.contains(each); }) &&
         std::ranges::none_of(
             host_addresses().value_or(std::vector<HostAddress>()), [&](const HostAddress& own) {
               return own.up && own.running && std::ranges::count(addresses, own.text()) != 0;
             });
}

std::string program_beside(const std::string& name) {
  char path[4096];
  const ssize_t size = ::readlink("/proc/self/exe", path, sizeof path);
  const std::string_view self(path, size > 0 ? static_cast<std::size_t>(size) : 0);
  return std::string(self.substr(0, self.rfind('/') + 1)) + name;
}

unsigned processors() { return std::max(1U, std::thread::hardware_concurrency()); }

Result<std::string> resolve_host(const std::string& name, const std::string& ip_version) {
  const Family wanted = ip_version.starts_with("ipv6") ? Family::kIpv6 : Family::kIpv4;
  const bool both = ip_version.find('-') != std::string::npos;
  // Both are asked for at once, as Corosync does: a name that /etc/hosts has with one address needs no DNS.
  const auto found = resolve(name, 0, both ? std::nullopt : std::optional(wanted));
  if (found) return scoped_text(preferring(wanted, *found));
  if (found.error().code == Errc::kUnavailable)
    return fail(Errc::kUnavailable, "no name server has answered for {}", name);
  return fail(
      Errc::kInvalidConfig,
      "the name {} has no address (ip_version {}): enter it in /etc/hosts, or write a numeric address", name,
      ip_version);
}

}  // namespace systole::daemon
