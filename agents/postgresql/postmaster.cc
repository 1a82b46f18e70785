#include "agents/postgresql/postmaster.h"

#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <fstream>
#include <sstream>

#include "agents/postgresql/archive/orphan.h"
#include "agents/postgresql/config_files.h"
#include "agents/postgresql/data_directory.h"
#include "agents/postgresql/own_settings.h"
#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

constexpr Milliseconds kLook{5};

// Every process of a server works in its data directory.
bool belongs_to(const Layout& layout, pid_t pid) {
  const AsRoot root;
  std::error_code error;
  const Path process = fmt::format("/proc/{}", pid);
  // A file system that has shut itself down may refuse even to describe the directory.
  if (!equivalent(process / "cwd", layout.data, error) &&
      (error != std::errc::io_error || read_symlink(process / "cwd", error) != layout.data))
    return false;
  const auto name = read_text(process / "comm");
  return name == "postgres\n" || name == "postmaster\n";
}

std::vector<std::string> command_of(pid_t pid, std::string_view separators) {
  return split(read_text(fmt::format("/proc/{}/cmdline", pid)).value_or(""), separators);
}

// A server that starts can leave its directory for a moment. One in a container may have the same command.
bool was_started_for(const Layout& layout, pid_t pid) {
  const AsRoot root;
  const Path process = fmt::format("/proc/{}", pid);
  struct stat status{};
  if (::stat(process.c_str(), &status) != 0 || status.st_uid != layout.owner.uid) return false;
  const auto command = command_of(pid, {"\0", 1});
  auto server = layout.server({});
  server.pop_back();  // Release 0.3.0 has given it another configuration file.
  if (std::ranges::count(command, "-C") > 0) return false;  // That only prints a setting.
  std::error_code error;
  return std::ranges::mismatch(server, command).in1 == server.end() &&
         equivalent(process / "root" / layout.data.relative_path(), layout.data, error);
}

std::vector<pid_t> processes_of(const Layout& layout) {
  std::vector<pid_t> found;
  for (const std::string& name : names_in("/proc"))
    if (const auto pid = number_from<pid_t>(name);
        pid && (belongs_to(layout, *pid) || was_started_for(layout, *pid)))
      found.push_back(*pid);
  return found;
}

bool ends_within(const Layout& layout, pid_t pid, Duration time) {
  const Time deadline = clock_now() + time;
  while (belongs_to(layout, pid) && clock_now() < deadline) pause_for(kLook);
  return !belongs_to(layout, pid);
}

// The processes that have this word in their title.
std::vector<pid_t> processes_titled(const Layout& layout, std::string_view word) {
  std::vector<pid_t> found = processes_of(layout);
  std::erase_if(found, [&](pid_t pid) { return std::ranges::count(command_of(pid, {" \0", 2}), word) == 0; });
  return found;
}

// The archiver's title ends in "archiving NAME".
std::string file_in_title(pid_t archiver) {
  const auto words = command_of(archiver, {" \0", 2});
  const bool names_one =
      words.size() > 2 && words[words.size() - 2] == "archiving" && wal_file(words.back(), 1);
  return names_one ? words.back() : "";
}

// A shutdown would wait until all WAL is archived. After SIGTERM the archiver begins no further file. If its
// command is slow, only the archiver is killed, so that the command leaves no partial file in the archive.
bool ends_in_order(const Layout& layout, pid_t pid, Duration patience) {
  constexpr Milliseconds kCommandPatience{500}, kLibraryPatience{3000}, kLookAgain{100};
  const Time deadline = clock_now() + patience;
  const std::vector<pid_t> archivers = processes_titled(layout, "archiver");
  // The agent cannot call an archive_library afterwards, so that gets a few seconds for the last segment.
  const bool has_library = !archivers.empty() && settings_named_in({layout.config, layout.auto_config()})
                                                     .value_or(NamedSettings())
                                                     .contains("archive_library");
  if (!has_library)
    for (const pid_t archiver : archivers) ::kill(archiver, SIGTERM);
  ::kill(pid, SIGINT);
  ::kill(pid, SIGCONT);
  if (archivers.empty()) return ends_within(layout, pid, patience);
  for (Duration wait = has_library ? kLibraryPatience : kCommandPatience; !ends_within(layout, pid, wait);
       wait = kLookAgain) {
    if (clock_now() >= deadline) return false;
    if (!processes_titled(layout, "walsender").empty() ||
        !read_control(layout, layout.data).value_or(Control{}).clean)
      continue;
    for (const pid_t archiver : processes_titled(layout, "archiver"))
      kill_archiver(layout, archiver, has_library ? "" : file_in_title(archiver));
  }
  return true;
}

// Distributions make it at boot, or in the unit that the agent replaces.
void make_socket_directory(const Layout& layout) {
  for (const std::string& place :
       split(configured_value(layout, "unix_socket_directories").value_or(""), ", ")) {
    if (place != "/run/postgresql" && place != "/var/run/postgresql") continue;
    const AsRoot root;
    if (::mkdir(place.c_str(), 0) == 0 && ::chown(place.c_str(), layout.owner.uid, layout.owner.gid) == 0)
      ::chmod(place.c_str(), 02775);
  }
}

}  // namespace

std::vector<std::string> Postmaster::address(const Owner& owner) const {
  return {"-h", socket_directory, "-p", port, "-U", owner.name};
}

std::optional<Postmaster> find_postmaster(const Layout& layout) {
  // Its lines: the process, the data directory, the time, the port, the socket's directory, an address, the
  // shared memory and the state. Some may be empty.
  std::vector<std::string> lines;
  std::istringstream text(read_text(layout.data / "postmaster.pid").value_or(""));
  for (std::string line; std::getline(text, line);) lines.emplace_back(trimmed(line));
  lines.resize(8);
  const auto pid = number_from<pid_t>(lines[0]);
  if (!pid || !belongs_to(layout, *pid)) return std::nullopt;
  return Postmaster{*pid, lines[3], lines[4], lines[7] == "ready", !lines[7].empty()};
}

Result<void> start_postmaster(const Layout& layout, const std::vector<std::string>& options,
                              const Variables& environment, Time deadline) {
  if (auto ended = stop_postmaster(layout, {}); !ended) return ended;
  if (auto erased = erase(layout.data / "postmaster.pid"); !erased) return erased;
  if (!is_there("/run/postgresql")) make_socket_directory(layout);
  std::vector<std::string> words = layout.server(own_config());
  words.insert(words.end(), options.begin(), options.end());
  const auto child =
      Child::start(layout.owner,
                   {.words = words, .log = layout.log, .directory = layout.data, .environment = environment});
  if (!child) return fail(child.error());
  while (!(*child)->exit_code()) {
    if (const auto found = find_postmaster(layout); found && (found->listening || clock_now() > deadline))
      return {};
    pause_for(kLook);
  }
  return fail(Errc::kIo, "PostgreSQL does not start: {}", end_of_log(layout));
}

Result<void> stop_postmaster(const Layout& layout, Duration patience) {
  constexpr Seconds kImmediate{2}, kKilled{5};
  if (const auto found = find_postmaster(layout)) {
    if (!ends_in_order(layout, found->pid, patience)) ::kill(found->pid, SIGQUIT);
    ends_within(layout, found->pid, kImmediate);
    ::waitpid(found->pid, nullptr, WNOHANG);
  }
  const Time deadline = clock_now() + kKilled;
  for (auto left = processes_of(layout); !left.empty(); left = processes_of(layout)) {
    if (clock_now() > deadline)
      return fail(Errc::kTimeout, "PostgreSQL's process {} does not end, even after SIGKILL", left.front());
    for (const pid_t pid : left) ::kill(pid, SIGKILL);
    pause_for(kLook);
  }
  return {};
}

void reload(const Postmaster& postmaster) { ::kill(postmaster.pid, SIGHUP); }

bool has_options(const Layout& layout, const Postmaster& postmaster) {
  return command_of(postmaster.pid, {"\0", 1}).size() > layout.server({}).size();
}

bool has_own_config(const Postmaster& postmaster) {
  return std::ranges::count(command_of(postmaster.pid, {"\0", 1}), "config_file=" + own_config().string()) >
         0;
}

Result<void> promote_postmaster(const Layout& layout) {
  if (!is_there(layout.data / "standby.signal")) return {};
  return run_tool(layout.owner, {layout.tool("pg_ctl"), "promote", "--no-wait", "-D", layout.data},
                  Seconds(10))
      .transform([](const std::vector<std::string>&) {});
}

// Only the titles of its processes tell. Without sessions, a startup process sleeps for nothing but WAL.
Recovery recovery_of(const Layout& layout, std::uint64_t segment_size) {
  Recovery recovery;
  for (const pid_t pid : processes_of(layout)) {
    const auto words = command_of(pid, {" \0", 2});
    recovery.receives |= std::ranges::count(words, "walreceiver") > 0;
    const auto segment =
        std::ranges::count(words, "startup") > 0 ? segment_start(words.back(), segment_size) : std::nullopt;
    if (!segment) continue;
    recovery.segment = *segment;
    recovery.waits =
        read_text(fmt::format("/proc/{}/stat", pid)).value_or("").find(") S ") != std::string::npos;
  }
  return recovery;
}

std::string end_of_log(const Layout& layout) {
  constexpr std::streamoff kTail = 4096;
  std::ifstream log(layout.log, std::ios::ate);
  log.seekg(std::max<std::streamoff>(0, log.tellg() - kTail));
  std::string cause = "see its log";
  for (std::string line; std::getline(log, line);)
    for (const char* level : {"FATAL:", "PANIC:"})
      if (const std::size_t at = line.find(level); at != std::string::npos)
        cause = last_words({line.substr(at)});
  return fmt::format("{} ({})", cause, layout.log.string());
}

}  // namespace systole::agents::postgresql
