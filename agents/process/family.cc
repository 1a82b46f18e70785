#include "agents/process/family.h"

#include <fmt/ranges.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <csignal>
#include <cstring>
#include <filesystem>
#include <map>
#include <span>

#include "base/os/child_end.h"

namespace systole::agents::process {
namespace {

// Nodes that are containers of one host can see each other's processes and have the same paths. So the mark
// also depends on the file system of the record and on the namespace of process ids. A later release must
// compute the same number for a program that is still running.
std::uint64_t mark_of(const std::string& record) {
  struct stat directory{}, process_ids{};
  ::stat(record.substr(0, record.rfind('/') + 1).c_str(), &directory);
  ::stat("/proc/self/ns/pid", &process_ids);
  std::uint64_t hash = 14695981039346656037U;  // FNV-1a
  for (const char byte : fmt::format("{} {} {}", record, directory.st_dev, process_ids.st_ino))
    hash = (hash ^ static_cast<unsigned char>(byte)) * 1099511628211U;
  return (hash >> 2U) | (std::uint64_t{1} << 62U);  // Far from any limit that a person would set.
}

bool is_same(const ProcessStat& a, const ProcessStat& b) { return a.pid == b.pid && a.began == b.began; }

// All its threads are dead, and a debugger has yet to collect them. Until then they are still counted.
bool is_held(const ProcessStat& process) {
  const auto is_dead = [](const std::string& status) { return status.contains("\nState:\tZ"); };
  if (const std::string status = process_file(process.pid, "status");
      !is_dead(status) || status.contains("\nTracerPid:\t0\n"))
    return false;
  std::error_code error;
  for (std::filesystem::directory_iterator thread(fmt::format("/proc/{}/task", process.pid), error), end;
       !error && thread != end; thread.increment(error))
    if (!is_dead(process_file(process.pid,
                              fmt::format("task/{}/status", thread->path().filename().string()).c_str())))
      return false;
  return !error;
}

}  // namespace

Family::Family(const std::string& record) : mark_(mark_of(record)) {}

Result<void> Family::join() const {
  const rlimit64 marked{mark_, RLIM64_INFINITY};
  if (::setrlimit64(RLIMIT_LOCKS, &marked) == 0) return {};
  return fail(Errc::kDenied,
              "cannot mark the program's processes: {}; set the limit for file locks to unlimited",
              std::strerror(errno));
}

void Family::leave() {
  const rlimit64 unlimited{RLIM64_INFINITY, RLIM64_INFINITY};
  ::setrlimit64(RLIMIT_LOCKS, &unlimited);
}

bool Family::has_mark(pid_t pid) const {
  if (rlimit64 limit{}; ::prlimit64(pid, RLIMIT_LOCKS, nullptr, &limit) == 0) return limit.rlim_cur == mark_;
  if (errno == ESRCH) return false;
  // In a container, root may not ask so for another user's process. Everybody may read this file.
  return process_file(pid, "limits").find(fmt::format(" {} ", mark_)) != std::string::npos;
}

std::optional<ProcessStat> Family::keeper(const Record& record) const {
  return record.keeper > 0 && has_mark(record.keeper) ? process_stat(record.keeper) : std::nullopt;
}

std::optional<ProcessStat> Family::program(const Record& record) const {
  if (record.status || !keeper(record)) return std::nullopt;
  const auto program = process_stat(record.program);
  return program && program->parent == record.keeper && !program->ended ? program : std::nullopt;
}

Result<std::vector<ProcessStat>> Family::members() {
  auto ids = process_ids();
  if (!ids || std::ranges::count(*ids, ::getpid()) == 0)
    return fail(Errc::kIo, "cannot list the processes of this node: is /proc mounted?");
  std::ranges::reverse(*ids);  // The newest are the likeliest to be gone before they are read.
  if (known_.empty() && std::ranges::none_of(*ids, [this](pid_t pid) { return has_mark(pid); }))
    return known_;
  std::multimap<pid_t, ProcessStat> children;
  std::vector<ProcessStat> found;
  for (const pid_t pid : *ids) {
    const auto process = process_stat(pid);
    if (!process || pid == ::getpid()) continue;
    if (has_mark(pid) || std::ranges::any_of(known_, [&](const auto& old) { return is_same(old, *process); }))
      found.push_back(*process);
    else
      children.emplace(process->parent, *process);
  }
  for (std::size_t next = 0; next < found.size(); ++next) {
    const auto [first, last] = children.equal_range(found[next].pid);
    for (auto child = first; child != last; ++child)
      // The list takes time to read. An older process can only be the child of an earlier one with this id.
      if (child->second.began >= found[next].began) found.push_back(child->second);
  }
  has_held_process_ = std::erase_if(found, is_held) > 0;
  std::erase_if(found, [](const ProcessStat& process) { return process.ended; });
  return known_ = std::move(found);
}

bool is_running(const ProcessStat& process) {
  const auto now = process_stat(process.pid);
  return now && is_same(*now, process) && !now->ended;
}

std::string describe(const std::vector<ProcessStat>& processes) {
  constexpr std::size_t kMostNamed = 5;
  std::vector<std::string> names;
  for (const ProcessStat& each : std::span(processes).first(std::min(processes.size(), kMostNamed)))
    names.push_back(fmt::format("{} ({})", each.pid, each.name));
  return fmt::format("{}{}", fmt::join(names, ", "), processes.size() > kMostNamed ? " and more" : "");
}

void send_signal(const ProcessStat& process, int signal) {
  const Fd handle = child_end(process.pid);
  if (!is_running(process)) return;
  if (!handle.open() ||
      (::syscall(SYS_pidfd_send_signal, handle.get(), signal, nullptr, 0) != 0 && errno != ESRCH))
    ::kill(process.pid, signal);
}

}  // namespace systole::agents::process
