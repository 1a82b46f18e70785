#include "agents/fence/protocol/host.h"

#include <fcntl.h>

#include <cstdlib>
#include <cstring>

#include "base/fence_plugin.h"
#include "base/os/addresses.h"
#include "base/os/fd.h"
#include "base/os/private_log.h"
#include "base/os/run_program.h"
#include "base/text.h"

namespace systole::fence {
namespace {

Result<std::string> first_line_of_script(const std::string& command) {
  const auto end = run_program({.words = split_list(command, " \t")});
  if (!end) return fail(Errc::kIo, "failed: {}", end.error().message);
  if (end->code != 0) return fail(Errc::kIo, "exited with status {}", end->code);
  std::string line = end->output.substr(0, end->output.find_first_of("\r\n"));
  if (line.empty()) return fail(Errc::kIo, "printed nothing");
  return line;
}

}  // namespace

Milliseconds timeout_option(const Options& options, const std::string& name) {
  const Milliseconds limit = options.time(name);
  return limit == Milliseconds::zero() || options.flag("disable_timeout") ? std::chrono::hours(24) : limit;
}

std::optional<Milliseconds> fencers_time() {
  const char* text = std::getenv(kFenceTimeVariable);
  const auto time = number_from<std::uint32_t>(text == nullptr ? "" : text);
  return time ? std::optional(Milliseconds(*time)) : std::nullopt;
}

FenceTurns fencers_turns() {
  const char* text = std::getenv(kFenceTurnsVariable);
  const auto words = split<std::string_view>(text == nullptr ? "" : text);
  if (words.size() != 2) return {};
  return {monotonic_now() - Milliseconds(leading_number<std::uint32_t>(words[0])),
          Milliseconds(leading_number<std::uint32_t>(words[1]))};
}

std::string seconds_text(Duration time) {
  return fmt::format("{:g} s", static_cast<double>(to_ms(time)) / 1000);
}

std::unexpected<Error> failed_step(std::string_view step, const Error& cause, std::string_view remedy) {
  if (cause.code == Errc::kCancelled) return fail(cause.code, "{}: {}", step, cause.message);
  return fail(cause.code, "{}: {}. Check {}", step, cause.message, remedy);
}

Result<Endpoint> resolve_endpoint(const std::string& host, int port) {
  const bool bracketed = host.starts_with('[') && host.ends_with(']');
  const auto found = resolve(bracketed ? host.substr(1, host.size() - 2) : host);
  if (!found) return fail(Errc::kNotFound, "could not resolve {}: {}. Check ip", host, found.error().message);
  const SocketAddress& chosen = preferring(Family::kIpv4, *found);
  return Endpoint{scoped_text(chosen), chosen.address().v6(), port};
}

Result<std::string> secret_option(const Options& options, const std::string& name) {
  const std::string script = name + "_script";
  if (!options.given(script)) return options.text(name);
  auto line = first_line_of_script(options.text(script));
  if (!line) return fail(line.error().code, "the program in {} {}", script, line.error().message);
  return line;
}

Result<void> Trace::open(const Options& options) {
  verbose_ = options.flag("verbose") || options.integer("verbose_level") > 0;
  if (!options.given("debug_file")) return {};
  if (const Fd created = open_private_log(options.text("debug_file")); created.open())
    file_.open(options.text("debug_file"), std::ios::app);
  if (file_) return {};
  return fail(Errc::kIo, "Could not open debug_file {}: {}", options.text("debug_file"),
              std::strerror(errno));
}

void Trace::note(std::string_view text) {
  if (!verbose_ && !file_.is_open()) return;
  const std::chrono::duration<double> elapsed = monotonic_now() - began_;
  const std::string line = fmt::format("{:.4f} {}\n", elapsed.count(), text);
  if (verbose_) std::fputs(line.c_str(), stderr);
  if (file_.is_open()) file_ << line << std::flush;
}

}  // namespace systole::fence
