#include "agents/process/actions.h"

#include <poll.h>
#include <sys/resource.h>

#include <csignal>
#include <cstring>
#include <filesystem>
#include <thread>

#include "agents/process/keeper.h"
#include "agents/process/record.h"
#include "agents/process/stop.h"
#include "base/monitor_options.h"
#include "base/os/child_end.h"
#include "lrmd/invocation.h"
#include "lrmd/watch/watching_agents.h"

namespace systole::agents::process {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr Duration kEndIsRecorded = Milliseconds(250);

Ocf refuse(Ocf code, std::string_view reason) {
  exit_reason(reason);
  return code;
}

Ocf refuse_parameters(const Error& error) {
  return refuse(error.code == Errc::kNotFound ? Ocf::kNotInstalled : Ocf::kNotConfigured, error.message);
}

Milliseconds action_timeout() {
  const unsigned given = number_parameter("CRM_meta_timeout", 0, std::numeric_limits<int>::max());
  return Milliseconds(given > 0 ? given : 20'000);
}

std::string record_path(std::string name) {
  std::error_code ignored;
  std::filesystem::create_directories(state_directory(), ignored);
  std::ranges::replace(name, '/', '_');
  return fmt::format("{}/{}{}", state_directory(), lrmd::kProcessRecord, name);
}

class Instance {
 public:
  explicit Instance(std::string name) : name_(std::move(name)), path_(record_path(name_)), family_(path_) {}

  Ocf start() {
    if (running_program()) return Ocf::kSuccess;
    const auto program = read_program();
    if (!program) return refuse_parameters(program.error());
    if (program->start_wait >= action_timeout())
      return refuse(Ocf::kNotConfigured, "start_wait must be shorter than the timeout of the start");
    // What a crash has left must not run beside the new program.
    const auto started = end_all(family_, path_, (action_timeout() - program->start_wait) / 2).and_then([&] {
      return launch(*program, family_, name_, path_);
    });
    if (started) return Ocf::kSuccess;
    for (const std::string& line : split(load_record(path_).last_output, "\r\n")) say("> " + line);
    return refuse(Ocf::kGeneric, started.error().message);
  }

  Ocf stop() {
    const auto ended = end_all(family_, path_, action_timeout());
    return ended ? Ocf::kSuccess : refuse(Ocf::kGeneric, ended.error().message);
  }

  Ocf reload() {
    const auto signal = read_reload_signal();
    if (!signal) return refuse_parameters(signal.error());
    if (!*signal)
      return refuse(
          Ocf::kUnimplemented,
          "set the parameter reload_signal to the signal on which the program reloads, such as HUP");
    const auto program = running_program();
    if (!program) return refuse(Ocf::kNotRunning, "the program is not running");
    send_signal(*program, **signal);
    return Ocf::kSuccess;
  }

  Ocf monitor() {
    const Record present = load_record(path_);
    if (const auto program = family_.program(present)) {
      if (boolean_parameter(lrmd::kAwaitsCheck, false) && !present.last_lines().empty())
        exit_reason("its last output: " + present.last_lines());
      if (std::getenv(lrmd::kWatchVariable) != nullptr)
        fmt::print("{} {} {}\n", name_, program->pid, program->began.count());
      return Ocf::kSuccess;
    }
    const Record record = record_with_end();
    if (record.status == 0 && parameter(action_variable(kMonitorOnCrash).c_str()) == kOnlyCrashes)
      return static_cast<Ocf>(lrmd::kEndedInOrder);
    auto left = record.is_final() ? std::vector<ProcessStat>() : family_.members();
    if (!left) return refuse(Ocf::kGeneric, left.error().message);
    std::erase_if(*left, [&](const ProcessStat& each) { return each.pid == record.keeper; });
    if (left->empty())
      return record.program == 0 ? Ocf::kNotRunning
                                 : refuse(Ocf::kNotRunning, "the program " + record.describe_end());
    if (!record.status)
      return refuse(Ocf::kGeneric,
                    fmt::format("the program's keeper or its file {} is gone. Still running: {}", path_,
                                describe(*left)));
    return refuse(Ocf::kGeneric, fmt::format("the program has left {} behind, and {}", describe(*left),
                                             record.describe_end()));
  }

 private:
  std::optional<ProcessStat> running_program() const { return family_.program(load_record(path_)); }

  // A monitor that the program's end has brought forward may come before the keeper has recorded that.
  Record record_with_end() const {
    const auto latest = SteadyClock::now() + kEndIsRecorded;
    for (;;) {
      Record record = load_record(path_);
      if (record.keeper <= 0 || record.status || SteadyClock::now() > latest) return record;
      if (!family_.has_mark(record.keeper)) return load_record(path_);
      std::this_thread::sleep_for(Milliseconds(2));
    }
  }

  std::string name_, path_;
  Family family_;
};

Ocf act(std::string_view action) {
  if (action == "validate-all") {
    // A start does not ask for this signal, so that a wrong one cannot keep the program down.
    const auto program = read_reload_signal().and_then([](auto) { return read_program(); });
    return program ? Ocf::kSuccess : refuse_parameters(program.error());
  }
  const char* name = std::getenv("OCF_RESOURCE_INSTANCE");
  Instance instance(name != nullptr && *name != '\0' ? name : "default");
  if (action == "reload") return instance.reload();
  return action == "start" ? instance.start() : action == "stop" ? instance.stop() : instance.monitor();
}

}  // namespace

Agent process_agent() {
  return {
      .name = "Process",
      .summary = "Runs a program that stays in the foreground",
      .description =
          "Runs any program that stays in the foreground, and sends its output to the log. If the program "
          "ends, the monitor runs at once. A stop ends the program and all its descendants, and waits for "
          "them.",
      .parameters = program_parameters(),
      .reloads = true,
      .act = act,
      .timeout = 20};
}

Ocf watch_programs(std::span<char*> subjects) {
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  std::vector<ProcessStat> programs;
  std::vector<Fd> handles;
  std::vector<pollfd> ends;
  for (const char* subject : subjects) {
    const std::vector<std::string> words = split(subject);
    if (words.size() != 3) return refuse(Ocf::kInvalidArguments, "only the daemon runs the action watch");
    programs.push_back(
        {.pid = leading_number<pid_t>(words[1]), .began = Duration(leading_number<std::int64_t>(words[2]))});
    const Fd& handle = handles.emplace_back(child_end(programs.back().pid));
    if (const int error = errno; !handle.open() && is_running(programs.back()))
      return refuse(Ocf::kGeneric, fmt::format("cannot watch a process: {}", std::strerror(error)));
    ends.push_back({handle.get(), POLLIN, 0});
  }
  // A program may have ended, and its id may have been taken, before it was opened.
  std::vector<bool> gone(programs.size());
  for (std::size_t i = 0; i < programs.size(); ++i) gone[i] = !is_running(programs[i]);
  if (::poll(ends.data(), ends.size(), std::count(gone.begin(), gone.end(), true) > 0 ? 0 : -1) < 0)
    return refuse(Ocf::kGeneric, fmt::format("cannot wait for processes: {}", std::strerror(errno)));
  for (std::size_t i = 0; i < programs.size(); ++i)
    if (gone[i] || ends[i].revents != 0) fmt::print("{}\n", subjects[i]);
  return Ocf::kSuccess;
}

}  // namespace systole::agents::process
