#include "daemon/invariants/invariant_watch.h"

#include <fcntl.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "base/check.h"

namespace systole::daemon {

Result<Fd> open_violations(const lrmd::Environment& environment) {
  const auto variable = environment.find("SYSTOLE_TEST_INVARIANTS");
  if (variable == environment.end()) return Fd();
  const auto& [name, path] = *variable;
  Fd file(::open(path.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC | O_NOCTTY));
  if (!file.open()) return fail(Errc::kIo, "cannot open {}, which {} names: {}", path, name, strerror(errno));
  return file;
}

InvariantWatch::InvariantWatch(Parts parts) : parts_(std::move(parts)) { check_later(); }

void InvariantWatch::check_later() {
  timer_ = parts_.timers.after(Seconds(1), [this] {
    if (const auto holds = parts_.check(); !holds) record(holds.error().message);
    check_later();
  });
}

void InvariantWatch::record(const std::string& violation) {
  if (std::exchange(last_, violation) == violation) return;
  const std::string sentence = fmt::format("invariant violated on {}: {}", parts_.node, violation);
  const std::string line = sentence + "\n";
  const bool written = ::write(parts_.violations.get(), line.data(), line.size()) == std::ssize(line);
  check(written, sentence.c_str());
  parts_.log.critical("{}", sentence);
}

}  // namespace systole::daemon
