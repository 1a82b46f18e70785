#include "base/os/journal.h"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <syslog.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <system_error>

namespace systole {
namespace {

// The binary form, because a value may hold a line break.
void add_field(std::string& entry, std::string_view name, std::string_view value) {
  if (value.empty()) return;
  entry.append(name).push_back('\n');
  const std::uint64_t size = value.size();
  for (unsigned shift = 0; shift < 64; shift += 8) entry.push_back(static_cast<char>(size >> shift & 0xffU));
  entry.append(value).push_back('\n');
}

}  // namespace

std::string journal_of_service() {
  const char* stream = std::getenv("JOURNAL_STREAM");
  struct stat errors{};
  const bool connected = stream != nullptr && ::fstat(STDERR_FILENO, &errors) == 0 &&
                         fmt::format("{}:{}", errors.st_dev, errors.st_ino) == stream;
  return connected ? kJournalSocket : "";
}

std::string journal_fields(Level level, std::string_view subsystem, const LogSubject& subject) {
  constexpr std::array kPriorities{LOG_DEBUG, LOG_INFO, LOG_NOTICE, LOG_WARNING, LOG_ERR, LOG_CRIT};
  std::string entry = fmt::format("PRIORITY={}\nSYSLOG_FACILITY={}\n",
                                  kPriorities.at(static_cast<std::size_t>(level)), LOG_FAC(LOG_DAEMON));
  add_field(entry, "SYSLOG_IDENTIFIER", program_invocation_short_name);
  add_field(entry, "SYSTOLE_SUBSYSTEM", subsystem);
  add_field(entry, "SYSTOLE_NODE", subject.node);
  add_field(entry, "SYSTOLE_RESOURCE", subject.resource);
  return entry;
}

Journal::Journal(std::string socket)
    : path_(std::move(socket)), socket_(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)) {}

void Journal::send(std::string fields, std::string_view message) const {
  add_field(fields, "MESSAGE", message);
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  path_.copy(address.sun_path, sizeof address.sun_path - 1);
  ssize_t sent = 0;
  do {
    sent = ::sendto(socket_.get(), fields.data(), fields.size(), MSG_NOSIGNAL,
                    reinterpret_cast<const sockaddr*>(&address), sizeof address);
  } while (sent < 0 && errno == EINTR);
  if (sent >= 0) return;
  const std::string line = std::string(message) + '\n';
  if (::write(STDERR_FILENO, line.data(), line.size()) < 0)
    throw std::system_error(errno, std::generic_category());
}

}  // namespace systole
