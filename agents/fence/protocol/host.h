// What plugins need from the host they run on: the clock, name resolution, secrets from scripts, and a trace.
#pragma once

#include <fstream>
#include <optional>
#include <string>

#include "agents/fence/protocol/options.h"
#include "base/fence_plugin.h"

namespace systole::fence {

inline Time monotonic_now() { return std::chrono::steady_clock::now(); }

// A timeout parameter. The value 0 and disable_timeout leave the limit to the fencer.
Milliseconds timeout_option(const Options& options, const std::string& name);
// The time that Systole's fencer has given this call. Nothing if another program has started the plugin.
std::optional<Milliseconds> fencers_time();
FenceTurns fencers_turns();  // When this call may repeat an order.
// "2.5 s"
std::string seconds_text(Duration time);

// "STEP: CAUSE. Check REMEDY"
std::unexpected<Error> failed_step(std::string_view step, const Error& cause, std::string_view remedy);

struct Endpoint {
  std::string address;  // Numeric.
  bool ipv6 = false;
  int port = 0;
};
// Prefers an IPv4 address, because many devices do not listen on the IPv6 address that their name has.
Result<Endpoint> resolve_endpoint(const std::string& host, int port);

// The parameter `name`, or else the first line that the program in the parameter `name`_script prints. The
// script's command is split at blanks and runs without a shell.
Result<std::string> secret_option(const Options& options, const std::string& name);

// The steps of a call, for `verbose` and `debug_file`. Callers pass no secrets.
class Trace {
 public:
  Result<void> open(const Options& options);
  void note(std::string_view text);
  bool verbose() const { return verbose_; }

 private:
  bool verbose_ = false;
  std::ofstream file_;
  Time began_ = monotonic_now();
};

}  // namespace systole::fence
