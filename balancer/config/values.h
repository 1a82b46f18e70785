// Values that all front ends read. A wrong one throws Refusal, which load.cc turns into an Error.
#pragma once

#include <fmt/format.h>

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "balancer/config/model.h"
#include "balancer/config/system.h"

namespace systole::balancer {

inline constexpr std::size_t kLargestRange = 4096;
inline constexpr std::size_t kMostServers = 100'000;  // In all services together.
inline constexpr std::int64_t kLargestInt = 2'147'483'647;
inline constexpr std::int64_t kLongestSeconds = 31 * 24 * 3600;

struct Refusal {
  std::string message;
  bool has_place = false;
  bool fatal = false;         // Leaving the statement out would not give what the original program does.
  std::size_t statement = 0;  // The serial number of the innermost keepalived statement that is wrong.
  bool everywhere = false;    // The same words are wrong in every block of that kind.
};

template <typename... Args>
[[noreturn]] void refuse(fmt::format_string<Args...> format, Args&&... args) {
  throw Refusal{fmt::format(format, std::forward<Args>(args)...)};
}

template <typename... Args>
[[noreturn]] void refuse_file(fmt::format_string<Args...> format, Args&&... args) {
  throw Refusal{.message = fmt::format(format, std::forward<Args>(args)...), .fatal = true};
}

// Runs `read`. A refusal that does not say yet where it happened gets `place`, such as "FILE:LINE".
template <typename Read>
decltype(auto) at(const std::string& place, Read&& read) {
  try {
    return read();
  } catch (const Refusal& refusal) {
    if (refusal.has_place) throw;
    throw Refusal{place + ": " + refusal.message, true, refusal.fatal};
  }
}

// In quotes, shortened, and without control characters: for messages.
std::string shown(std::string_view text);
// In UTF-8, without line ends, and with plain blanks (base/input/encoding.h).
std::vector<std::string> lines_of(std::string_view text);
// A command line's words. Quotes and backslashes work as in a shell; nothing is expanded.
std::vector<std::string> command_words(std::string_view text);
// "; did you mean X?" if one of `known` is close to `word`, else "".
std::string suggestion(std::string_view word, std::span<const std::string_view> known);

std::int64_t read_integer(std::string_view text, std::int64_t least, std::int64_t most);
template <typename T>
T read_number(std::string_view text, std::int64_t least, std::int64_t most) {
  return static_cast<T>(read_integer(text, least, most));
}
bool read_boolean(std::string_view text);
// The index of `text` in the space-separated `choices`, in any case.
std::size_t read_choice(std::string_view text, std::string_view choices);
std::uint16_t read_port(std::string_view text, const System& system);
Address read_address(std::string_view text);
Address read_host(std::string_view text, Family family, const System& system);
std::vector<Address> address_range(const Address& first, const Address& last);
std::string read_scheduler(std::string_view text);
// 0 if `word` is not the name of a flag.
unsigned scheduler_flag(std::string_view word);
// A list of flags of `scheduler`.
unsigned read_scheduler_flags(std::string_view text, const std::string& scheduler);
// A prefix length or an IPv4 netmask. Nothing for a single host.
std::optional<Address> read_netmask(std::string_view text, Family family);
std::pair<int, int> read_range(std::string_view text, int least, int most);  // "200" or "200-299"
std::string read_log_target(std::string_view text);

struct HostAndPort {
  std::string host;
  std::string port;  // Empty if left out.
};
HostAndPort split_port(std::string_view text);

// Gives `destination` the port that the kernel will use, and refuses what the kernel would.
void fit_to_service(Destination& destination, const ServiceId& id);

// The check of one of ldirectord's service names, without address and times.
Check check_of_service(std::string_view service);
// Sets what ldirectord calls request, receive and virtualhost.
void set_exchange(Check& check, const std::string& request, const std::string& receive,
                  const std::string& host);
// An external check that gets ldirectord's four arguments.
Check external_check(std::vector<std::string> command, const ServiceId& id, const Endpoint& server);

}  // namespace systole::balancer
