// Entries for systemd's journal, in its native protocol: they have a priority and fields, which a line on
// standard error has not. Source: "Native Journal Protocol", systemd.io.
#pragma once

#include <string>
#include <string_view>

#include "base/log.h"
#include "base/os/fd.h"

namespace systole {

inline constexpr const char* kJournalSocket = "/run/systemd/journal/socket";

// The journal's socket if systemd has connected this process's standard error to the journal; else empty.
std::string journal_of_service();

// All fields of an entry but its message.
std::string journal_fields(Level level, std::string_view subsystem, const LogSubject& subject);

class Journal {
 public:
  explicit Journal(std::string socket);

  // Blocks while the journal is behind. What it does not take goes to standard error, without fields.
  void send(std::string fields, std::string_view message) const;

 private:
  std::string path_;
  Fd socket_;
};

}  // namespace systole
