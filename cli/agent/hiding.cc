#include "cli/agent/hiding.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>

#include "admin/session/host.h"
#include "base/os/fd.h"
#include "base/os/pipes.h"
#include "base/os/process/child.h"
#include "base/text.h"

namespace systole::cli::agent {
namespace {

namespace fs = std::filesystem;

// A start script runs these beside the service, and an agent may rely on them.
constexpr std::string_view kCommonTools =
    "awk bash busybox cat coreutils dash env flock gawk grep logger mawk nohup runuser sed setsid sh sleep "
    "su "
    "sudo Process systole tail tee timeout";

bool is_program(const std::string& path) {
  return path.starts_with('/') && is_regular_file(path) && is_executable(path);
}

// The name itself may be a link, as to busybox, whose other names must stay.
std::string in_resolved_directory(const fs::path& program) {
  return fs::path(resolved_path(program.parent_path())) / program.filename();
}

// The kernel runs a script as "INTERPRETER SCRIPT", and the script is then the service's program.
std::string program_run_by(const Process& process) {
  return process.words.size() > 1 && is_program(process.words[1]) ? process.words[1] : process.executable;
}

std::unexpected<Error> cannot(std::string_view what, int error = errno) {
  return fail(Errc::kUnsupported, "{} failed: {}", what, std::strerror(error));
}

// Makes `entry` appear at `place`, with all that is mounted below it.
bool show_at(const fs::directory_entry& entry, const fs::path& place) {
  std::error_code error;
  if (entry.is_symlink(error)) {
    fs::copy_symlink(entry.path(), place, error);
    errno = error.value();
    return !error;
  }
  const int made = entry.is_directory(error) ? ::mkdir(place.c_str(), 0) : ::mknod(place.c_str(), S_IFREG, 0);
  return made == 0 && ::mount(entry.path().c_str(), place.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0;
}

// A mount cannot remove one file. So this covers the directory with an empty one, and brings the rest back.
Result<void> cover_directory(const fs::path& directory, const Programs& hidden) {
  const Fd covered(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  struct stat about{};
  if (!covered.open() || ::fstat(covered.get(), &about) != 0) return cannot("opening " + directory.string());
  const std::string options = fmt::format("mode={:o}", about.st_mode & ALLPERMS);
  if (::mount("tmpfs", directory.c_str(), "tmpfs", 0, options.c_str()) != 0)
    return cannot("mounting over " + directory.string());
  std::error_code error;
  for (fs::directory_iterator entry(fmt::format("/proc/self/fd/{}", covered.get()), error);
       !error && entry != fs::directory_iterator(); entry.increment(error)) {
    const fs::path place = directory / entry->path().filename();
    if (!hidden.contains(place) && !show_at(*entry, place) && errno != ENOENT)
      return cannot("mounting " + place.string());
  }
  errno = error.value();
  if (error) return cannot("reading " + directory.string());
  return {};
}

// An agent whose program is missing may run `pkill -f "$(which program)"`, which matches every process. So it
// gets a namespace without the host's. The child is init there, and ends with this process.
Result<void> hide_processes() {
  Pipe mounted;
  if (!mounted.open() || ::unshare(CLONE_NEWPID) != 0) return cannot("making a namespace for processes");
  int error = 0;
  const auto init = fork_copy({.death_signal = SIGKILL}, [&] {
    ::signal(SIGCHLD, SIG_IGN);  // Orphans are then collected.
    if (::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) != 0) error = errno;
    if (::write(mounted.write.get(), &error, sizeof error) < 0) return;
    for (;;) ::pause();
  });
  if (!init) return cannot("starting a process", init.error().number);
  mounted.write.reset();
  if (::read(mounted.read.get(), &error, sizeof error) != sizeof error) error = ECHILD;
  if (error != 0) return cannot("mounting /proc", error);
  return {};
}

}  // namespace

Programs programs_of(const std::vector<std::string>& values, const std::vector<Process>& processes) {
  Programs programs;
  for (const std::string& value : values)
    if (is_program(value)) programs.insert(in_resolved_directory(value));
  for (const Process& process : processes) {
    const std::string program = program_run_by(process);
    if (is_program(program) && !is_one_of(fs::path(program).filename().string(), kCommonTools))
      programs.insert(in_resolved_directory(program));
  }
  return programs;
}

Result<void> hide_programs(const Programs& programs) {
  if (::unshare(CLONE_NEWNS) != 0) return cannot("making a mount namespace, which needs root,");
  // The new namespace shares its mounts with the host's at first. Nothing may be mounted before that has
  // ended.
  if (::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
    return cannot("separating the mounts from the host's");
  std::set<fs::path> directories;
  for (const fs::path program : programs) directories.insert(program.parent_path());
  if (directories.contains("/")) return fail(Errc::kUnsupported, "a program in / cannot be hidden");
  for (const fs::path& directory : directories)
    if (auto covered = cover_directory(directory, programs); !covered) return covered;
  return hide_processes();
}

}  // namespace systole::cli::agent
