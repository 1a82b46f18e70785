// What /proc says of the processes of this host. It has no source file, because systole-execd links none of
// our libraries.
#pragma once

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/os/fd.h"
#include "base/text.h"
#include "base/time.h"

namespace systole {

struct ProcessStat {
  pid_t pid = 0, parent = 0, group = 0;
  bool ended = false;  // All its threads have ended, and it waits to be reaped.
  // Since the boot, in whole clock ticks. Together with the id it names one process, although ids are reused.
  Duration began{};
  std::string name;
};

// Nothing if /proc cannot be read.
inline std::optional<std::vector<pid_t>> process_ids() {
  const std::unique_ptr<DIR, int (*)(DIR*)> listing(::opendir("/proc"), ::closedir);
  if (!listing) return std::nullopt;
  std::vector<pid_t> ids;
  while (const dirent* entry = ::readdir(listing.get()))
    if (const auto pid = number_from<pid_t>(entry->d_name)) ids.push_back(*pid);
  return ids;
}

// A short file of /proc/PID. Empty if the process is gone.
inline std::string process_file(pid_t pid, const char* name) {
  const Fd file(::open(("/proc/" + std::to_string(pid) + "/" + name).c_str(), O_RDONLY | O_CLOEXEC));
  std::array<char, 4096> text{};
  const ssize_t size = file.open() ? ::read(file.get(), text.data(), text.size()) : 0;
  return {text.data(), size > 0 ? static_cast<std::size_t>(size) : 0};
}

// Nothing if the process is gone. The fields are those of proc(5).
inline std::optional<ProcessStat> process_stat(pid_t pid) {
  constexpr std::size_t kState = 0, kParent = 1, kGroup = 2, kThreads = 17,
                        kStartTime = 19;  // Counted after the name.
  const std::string text = process_file(pid, "stat");
  const std::size_t opening = text.find('('), closing = text.rfind(')');
  if (opening == std::string::npos || closing == std::string::npos) return std::nullopt;
  const auto fields = split<std::string_view>(std::string_view(text).substr(closing + 1));
  if (fields.size() <= kStartTime) return std::nullopt;
  const Duration tick = Duration(Seconds(1)) / ::sysconf(_SC_CLK_TCK);
  return ProcessStat{.pid = pid,
                     .parent = leading_number<pid_t>(fields[kParent]),
                     .group = leading_number<pid_t>(fields[kGroup]),
                     .ended = is_one_of(fields[kState], "Z X") && leading_number<int>(fields[kThreads]) <= 1,
                     .began = tick * leading_number<std::int64_t>(fields[kStartTime]),
                     .name = text.substr(opening + 1, closing - opening - 1)};
}

}  // namespace systole
