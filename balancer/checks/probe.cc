#include "balancer/checks/probe.h"

#include <openssl/rand.h>
#include <sys/socket.h>
#include <sys/utsname.h>

#include <cstring>

namespace systole::balancer::checks {
namespace {

// Reasons quote servers, and end up in logs, terminals, JSON and mail.
std::string printable_line(std::string_view text) {
  constexpr std::size_t kMaxLength = 200;
  text = text.substr(0, text.find_first_of("\r\n"));
  std::string line(text.substr(0, kMaxLength));
  for (char& c : line)
    if (c < ' ' || c > '~') c = '?';
  return text.size() > kMaxLength ? line + "..." : line;
}

}  // namespace

Outcome passed(std::string_view reason) { return {{.healthy = true, .reason = printable_line(reason)}}; }
Outcome failed(std::string_view reason, Impairment impairment) {
  return {{.healthy = false, .reason = printable_line(reason), .impairment = impairment}};
}
Outcome reply_too_long() {
  return failed(fmt::format("The reply is longer than {} MiB", kMaxReplyBytes >> 20));
}

Outcome system_failure(int error) {
  Outcome outcome = failed(std::strerror(error));
  for (const int lacking : {EMFILE, ENFILE, ENOMEM, ENOBUFS, ENOSPC, EAGAIN, EADDRINUSE, EADDRNOTAVAIL})
    outcome.shortage |= error == lacking;
  return outcome;
}

Outcome library_failure(std::string_view reason, Impairment impairment) {
  const Fd spare(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  return spare.open() ? failed(reason, impairment) : system_failure(errno);
}

Outcome judge_search(Search& search, const std::string& text, std::string_view reason, bool wanted) {
  const Result<bool> found = search.found();
  if (!found) return failed(found.error().message);
  if (*found == wanted) return passed(reason);
  return failed(fmt::format("The reply {} \"{}\"", wanted ? "does not match" : "matches", text));
}

std::string local_host_name() {
  if (const char* name = std::getenv("HOSTNAME"); name != nullptr && *name != '\0') return name;
  utsname system{};
  ::uname(&system);
  return system.nodename;
}

std::string default_identity() { return "ldirectord@" + local_host_name(); }

std::string random_bytes(std::size_t count) {
  std::string bytes(count, '\0');
  RAND_bytes(reinterpret_cast<unsigned char*>(bytes.data()), static_cast<int>(count));
  return bytes;
}

Pattern Context::pattern(const std::string& text, const std::vector<std::string>& options) {
  Pattern& compiled = patterns[{text, options}];
  if (!compiled) compiled = compile_pattern(text, options).value_or(nullptr);
  return compiled;
}

Outcome Probe::judge_receive(std::string_view text, std::string_view reason) {
  Search search(context_.pattern(check_.receive));
  search.feed(text);
  return judge_search(search, check_.receive, reason);
}

void Probe::watch_or_finish(Watch& watch, int fd, std::uint32_t events) {
  if (!watch.set(fd, events)) finish(system_failure(errno));
}

}  // namespace systole::balancer::checks
