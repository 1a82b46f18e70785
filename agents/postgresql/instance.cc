#include "agents/postgresql/instance.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <csignal>
#include <cstring>

#include "agents/postgresql/child.h"
#include "base/os/process/child.h"
#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

constexpr Seconds kBeginWithin{10};
constexpr Seconds kStuckAfter{30};
constexpr std::string_view kPrefix = "PostgreSQL-";
constexpr int kWakeSignal = SIGWINCH;  // A process that does not wait for it ignores it.

// By Process. The name is also that of its lock.
constexpr std::array kProcessNames{"keeper", "sentry", "tester", "archiver"},
    kProcessArguments{"keep", "watch", "test-disk", "archive"};

const char* process_name(Process process) { return kProcessNames.at(static_cast<std::size_t>(process)); }
Duration ticks_from(const std::string& text) { return Duration(leading_number<Duration::rep>(text)); }

struct flock whole_file() {
  struct flock lock{};
  lock.l_type = F_WRLCK;
  lock.l_whence = SEEK_SET;
  return lock;
}

}  // namespace

std::optional<Process> process_started_by(std::string_view argument) {
  for (std::size_t i = 0; i < kProcessArguments.size(); ++i)
    if (argument == kProcessArguments.at(i)) return static_cast<Process>(i);
  return std::nullopt;
}

bool rest_unless_woken(Duration time) {
  const sigset_t signals = signal_set({kWakeSignal});
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  const timespec limit{.tv_sec = to_ms(time) / 1000, .tv_nsec = to_ms(time) % 1000 * 1'000'000};
  return ::sigtimedwait(&signals, nullptr, &limit) == kWakeSignal;
}

Instance::Instance()
    : resource_(resource_name()), directory_(Path(state_directory()) / (std::string(kPrefix) + resource_)) {}

std::optional<std::string> Instance::read(const char* name) const {
  const AsRoot root;
  return read_text(directory_ / name);
}

Result<void> Instance::write(const char* name, const std::optional<std::string>& text) {
  const AsRoot root;
  if (!text) return erase(directory_ / name);
  std::error_code error;
  create_directories(directory_, error);
  return write_text(directory_ / name, *text);
}

Instance::Role Instance::role() const {
  const auto text = read("role");
  return !text ? Role::kStopped : *text == "primary" ? Role::kPrimary : Role::kReplica;
}

Result<void> Instance::set_role(Role role) {
  if (role != Role::kPrimary)
    if (auto ended = set_resumes(false); !ended) return ended;
  if (role == Role::kStopped)
    return write("role", std::nullopt).and_then([&] { return write("failure", std::nullopt); });
  return write("role", role == Role::kPrimary ? "primary" : "replica");
}

Result<Layout> Instance::layout() const {
  const auto lines = split(read("layout").value_or(""), "\n");
  if (role() == Role::kStopped || lines.size() != 8) return find_layout();
  const Layout layout{{lines[0], lines[1], leading_number<uid_t>(lines[2]), leading_number<gid_t>(lines[3])},
                      lines[4],
                      lines[5],
                      lines[6],
                      lines[7]};
  return act_as(layout.owner).transform([&] { return Layout(layout); });
}

Result<void> Instance::begin(const Layout& layout, Role role) {
  const Owner& owner = layout.owner;
  return write("layout",
               fmt::format("{}\n{}\n{}\n{}\n{}\n{}\n{}\n{}\n", owner.name,
                           owner.home.empty() ? "/" : owner.home, owner.uid, owner.gid, layout.bin.string(),
                           layout.data.string(), layout.config.string(), layout.log.string()))
      .and_then([&] { return take_parameters(); })
      .and_then([&] { return write("closed-gaps", std::nullopt); })
      .and_then([&] { return write("found-segments", std::nullopt); })
      .and_then([&] { return end_life(); })
      .and_then([&] { return set_role(role); });
}

std::optional<Life> Instance::present_life(std::uint64_t incarnation) const {
  const auto words = split(read("life").value_or(""));
  if (words.size() == 2 && leading_number<std::uint64_t>(words[0]) == incarnation)
    return Life{incarnation, leading_number<std::uint64_t>(words[1])};
  return std::nullopt;
}

Result<Life> Instance::life(std::uint64_t incarnation) {
  if (const auto present = present_life(incarnation)) return *present;
  pause_for(Milliseconds(1));  // So that its number is new.
  const Life life{incarnation, static_cast<std::uint64_t>(to_ms(clock_now().time_since_epoch()))};
  return write("life", fmt::format("{} {}", life.incarnation, life.number)).transform([&] { return life; });
}

// A stop must not fail for lack of space.
Result<void> Instance::end_life() { return write("life", std::nullopt); }

Result<void> Instance::set_unchecked(bool unchecked) {
  return write("unchecked", unchecked ? std::optional<std::string>("") : std::nullopt);
}

std::optional<std::string> Instance::other_user(const Layout& layout) const {
  const AsRoot root;
  for (const std::string& name : names_in(directory_.parent_path())) {
    const Path other = directory_.parent_path() / name;
    if (name.starts_with(kPrefix) && other != directory_ && is_there(other / "role") &&
        std::ranges::count(split(read_text(other / "layout").value_or(""), "\n"), layout.data.string()) > 0)
      return name.substr(kPrefix.size());
  }
  return std::nullopt;
}

unsigned Instance::deaths() const { return leading_number<unsigned>(read("deaths").value_or("")); }

Result<void> Instance::set_deaths(unsigned deaths) {
  return write("deaths", deaths != 0 ? std::optional(std::to_string(deaths)) : std::nullopt);
}

Result<void> Instance::set_resumes(bool resumes) {
  return write("resumes", resumes ? std::optional<std::string>("") : std::nullopt);
}

std::set<std::uint32_t> Instance::closed_gaps() const {
  std::set<std::uint32_t> timelines;
  for (const std::string& word : split(read("closed-gaps").value_or("")))
    timelines.insert(leading_number<std::uint32_t>(word));
  return timelines;
}

Result<void> Instance::add_closed_gap(std::uint32_t timeline) {
  return write("closed-gaps", fmt::format("{} {}", read("closed-gaps").value_or(""), timeline));
}

std::map<Position, Position> Instance::found_segments() const {
  const auto words = split(read("found-segments").value_or(""));
  const auto position = [&](std::size_t i) {
    return Position{leading_number<std::uint32_t>(words[i]), leading_number<std::uint64_t>(words[i + 1])};
  };
  std::map<Position, Position> found;
  for (std::size_t i = 0; i + 4 <= words.size(); i += 4) found[position(i)] = position(i + 2);
  return found;
}

Result<void> Instance::add_found_segments(Position from, Position to) {
  return write("found-segments", fmt::format("{}{} {} {} {}\n", read("found-segments").value_or(""),
                                             from.timeline, from.lsn, to.timeline, to.lsn));
}

Parameters Instance::parameters() const {
  use_values(read("parameters").value_or(""));
  return usable_parameters();
}

Result<void> Instance::take_parameters() {
  if (const auto given = read_parameters(); !given) return write("bad-parameter", given.error().message);
  return write("parameters", changeable_values()).and_then([&] {
    return write("bad-parameter", std::nullopt);
  });
}

std::optional<Fd> Instance::lock_keeper(Duration patience) const {
  const AsRoot root;
  Fd directory(::open(directory_.c_str(), O_RDONLY | O_CLOEXEC));
  for (const Time deadline = clock_now() + patience; ::flock(directory.get(), LOCK_EX | LOCK_NB) != 0;
       pause_for(Milliseconds(5)))
    if (!directory.open() || clock_now() >= deadline) return std::nullopt;
  return directory;
}

std::optional<Life> Instance::attempt(std::uint64_t incarnation, std::uint64_t ring) const {
  const std::string text = read("attempt").value_or(""), members = fmt::format("{} {} ", incarnation, ring);
  if (!text.starts_with(members)) return std::nullopt;
  return Life{incarnation, leading_number<std::uint64_t>(text.substr(members.size()))};
}

Result<void> Instance::begin_attempt(Life life, std::uint64_t ring) {
  if (attempt(life.incarnation, ring)) return {};
  return write("attempt", fmt::format("{} {} {}", life.incarnation, ring, life.number));
}

std::uint64_t Instance::question() const {
  return leading_number<std::uint64_t>(read("question").value_or(""));
}

Result<void> Instance::set_question(std::uint64_t question) {
  return write("question", question != 0 ? std::optional(std::to_string(question)) : std::nullopt);
}

DiskFacts Instance::DiskTest::at(Time now) const {
  const Duration waiting = began == Time() ? Duration() : now - began;
  return {result, problem, waiting,
          stalled + std::max<Duration>(Duration::zero(), waiting - DiskFacts::kLateAfter), proven};
}

Result<void> Instance::note(const DiskTest& test) {
  return write("disk", fmt::format("{}\n{}\n{}\n{}\n{}\n{}", ::getpid(), static_cast<unsigned>(test.result),
                                   test.began.time_since_epoch().count(), test.stalled.count(),
                                   test.proven.time_since_epoch().count(), test.problem));
}

std::optional<Instance::DiskTest> Instance::disk_test() const {
  auto lines = split(read("disk").value_or(""), "\n");
  if (lines.size() < 5 || pid_of(Process::kTester) != leading_number<pid_t>(lines[0])) return std::nullopt;
  lines.resize(6);
  return DiskTest{static_cast<Disk>(leading_number<unsigned>(lines[1])), lines[5], Time(ticks_from(lines[2])),
                  ticks_from(lines[3]), Time(ticks_from(lines[4]))};
}

DiskFacts Instance::disk() const { return disk_test().value_or(DiskTest{}).at(clock_now()); }

Result<void> Instance::note(const KeeperProgress& progress) {
  return write("progress",
               fmt::format("{} {}", progress.reported.time_since_epoch().count(), progress.flushed));
}

KeeperProgress Instance::progress() const {
  const auto words = split(read("progress").value_or(""));
  if (words.size() != 2) return {};
  return {Time(ticks_from(words[0])), leading_number<std::uint64_t>(words[1])};
}

// Such a lock is not inherited, and names its holder. The holder must not open the file again.
std::optional<pid_t> Instance::pid_of(Process process) const {
  const AsRoot root;
  const Fd file(::open((directory_ / process_name(process)).c_str(), O_RDONLY | O_CLOEXEC));
  struct flock lock = whole_file();
  if (!file.open() || ::fcntl(file.get(), F_GETLK, &lock) != 0 || lock.l_type == F_UNLCK || lock.l_pid <= 1)
    return std::nullopt;
  return lock.l_pid;
}

bool Instance::is_stuck(Process process) const {
  const AsRoot root;
  // Not the file's time, because the wall clock may jump.
  const Fd file(::open((directory_ / process_name(process)).c_str(), O_RDONLY | O_CLOEXEC));
  Duration::rep seen = 0;
  return ::pread(file.get(), &seen, sizeof seen, 0) == sizeof seen &&
         clock_now() - Time(Duration(seen)) > kStuckAfter;
}

void Instance::show_progress() const {
  const Duration::rep now = clock_now().time_since_epoch().count();
  if (lock_.open() && ::pwrite(lock_.get(), &now, sizeof now, 0) < 0)
    say("The agent cannot write its lock file");
}

Result<void> Instance::become(Process process) {
  const AsRoot root;
  lock_.reset(::open((directory_ / process_name(process)).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  struct flock lock = whole_file();
  if (!lock_.open() || ::fcntl(lock_.get(), F_SETLK, &lock) != 0)
    return fail(Errc::kExists, "{} has a {} already", resource_, process_name(process));
  show_progress();
  // Only the action reads this pipe. If it has been killed, a stop may have looked for the lock too early,
  // and SIGPIPE or the error ends this process.
  if (::write(STDOUT_FILENO, "\n", 1) != 1) return fail(Errc::kIo, "the action of {} has ended", resource_);
  ::dup2(STDERR_FILENO, STDOUT_FILENO);
  return {};
}

Result<void> Instance::start(Process process) {
  const AsRoot root;
  std::error_code error;
  std::string program = std::filesystem::read_symlink("/proc/self/exe", error);
  // An upgrade has replaced the file of a process that has run since before it.
  if (constexpr std::string_view kGone = " (deleted)"; program.ends_with(kGone))
    program.resize(program.size() - kGone.size());
  create_directories(directory_, error);
  const auto failure = [&](int number) {
    return fail(Errc::kIo, "cannot start the {}: {}", process_name(process), std::strerror(number));
  };
  Pipe begun;
  if (!begun.open()) return failure(errno);
  const auto child =
      begin_child({.words = {program, kProcessArguments.at(static_cast<std::size_t>(process))}},
                  {.grouping = ChildSetup::Grouping::kOwnSession,
                   .streams = {ChildSetup::kNull, begun.write.get(), ChildSetup::kNull},
                   .user = UserIds{::getuid(), ::getgid()},
                   .directory = "/"});
  if (!child) return failure(child.error().number);
  started_.push_back(child->pid);
  begun.write.reset();
  pollfd answer{.fd = begun.read.get(), .events = POLLIN, .revents = 0};
  if (::poll(&answer, 1, static_cast<int>(to_ms(kBeginWithin))) == 1 && runs(process)) return {};
  ::kill(child->pid, SIGKILL);
  return fail(Errc::kIo, "the agent's {} does not start", process_name(process));
}

void Instance::wake(Process process) const {
  const AsRoot root;
  if (const auto pid = pid_of(process)) ::kill(*pid, kWakeSignal);
}

void Instance::reap() {
  std::erase_if(started_, [](pid_t pid) { return ::waitpid(pid, nullptr, WNOHANG) != 0; });
}

Result<void> Instance::end(Process process, Duration limit) {
  const AsRoot root;
  const Time deadline = clock_now() + limit;
  while (const auto pid = pid_of(process)) {
    ::kill(-*pid, SIGKILL);
    if (clock_now() > deadline)
      return fail(Errc::kTimeout, "the agent's {}, process {}, does not end", process_name(process), *pid);
    pause_for(Milliseconds(1));
  }
  return {};
}

}  // namespace systole::agents::postgresql
