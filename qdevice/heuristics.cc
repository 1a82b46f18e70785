#include "qdevice/heuristics.h"

#include <algorithm>
#include <csignal>
#include <cstring>
#include <utility>

#include "membership/config/config_device.h"

namespace systole::qdevice {
namespace {
// Until a command that fails is repeated: before it counts as failed, and after.
constexpr Duration kAgain = Milliseconds(500), kBackYet = Seconds(2);

// The first line that it wrote, errors before the rest.
std::string first_words(const ProcessResult& result) {
  for (const std::string_view text : {std::string_view(result.errors), std::string_view(result.output)}) {
    const auto begin = text.find_first_not_of(" \t\r\n");
    if (begin != std::string_view::npos)
      return ": " + membership::shown(text.substr(begin, text.find_first_of("\r\n", begin) - begin));
  }
  return "";
}

// What a person should know of a run that failed; empty: it has passed.
std::string failure_of(const ProcessResult& result, const std::string& program) {
  switch (result.end) {
    case ProcessResult::End::kExited:
      return result.code == 0 ? "" : fmt::format("exit code {}{}", result.code, first_words(result));
    case ProcessResult::End::kFailedToStart:
      return fmt::format("{}: {}{}", membership::shown(program), std::strerror(result.code),
                         first_words(result));
    case ProcessResult::End::kSignalled:
    case ProcessResult::End::kKilledByUs:
      break;
  }
  return fmt::format("ended by signal {}{}", result.code, first_words(result));
}
}  // namespace

HeuristicsRunner::HeuristicsRunner(Processes& processes, Timers& timers,
                                   membership::DeviceOptions::Heuristics options)
    : processes_(processes), timers_(timers), options_(std::move(options)) {
  for (const auto& [name, words] : options_.commands) {
    Command command;
    command.name = name;
    command.words = words;
    if (const auto score = options_.scores.find(name); score != options_.scores.end())
      command.score = score->second;
    commands_.push_back(std::move(command));
  }
}

HeuristicsRunner::~HeuristicsRunner() {
  alive_.end();
  for (const Command& command : commands_) {
    timers_.cancel(command.timer);
    if (command.running != 0) processes_.kill(command.running, SIGKILL);
  }
}

void HeuristicsRunner::start(bool regularly, std::function<void()> changed) {
  regularly_ = regularly;
  changed_ = std::move(changed);
  if (regularly) refresh();
}

void HeuristicsRunner::refresh(std::function<void()> fresh) {
  if (fresh) fresh_ = std::move(fresh);
  for (Command& command : commands_) {
    command.stale = true;
    command.began_since = false;
    if (command.running == 0) run(command);
  }
}

void HeuristicsRunner::run(Command& command) {
  timers_.cancel(command.timer);
  command.judged = false;
  command.began_since = true;
  ProcessSpec spec;
  spec.argv = command.words;
  spec.environment = {{"PATH", "/usr/sbin:/usr/bin:/sbin:/bin"}};
  spec.output_limit = 1024;
  spec.until_gone = true;  // On a path that hangs they would pile up.
  spec.urgent = true;      // Its time runs from now on, however many agents are busy.
  command.running = processes_.start(std::move(spec),
                                     [this, &command, alive = alive_.watch()](const ProcessResult& result) {
                                       if (alive) ended(command, failure_of(result, command.words.front()));
                                     });
  await(command);
}

void HeuristicsRunner::await(Command& command) {
  command.timer = timers_.after(options_.timeout, [this, &command] {
    command.judged = true;
    await(command);
    processes_.kill(command.running, SIGKILL);
    judge(command, fmt::format("did not end within {} ms",
                               std::chrono::duration_cast<Milliseconds>(options_.timeout).count()));
    command.began_since = true;  // If it still hangs by then, that is news.
  });
}

void HeuristicsRunner::ended(Command& command, const std::string& failure) {
  command.running = 0;
  timers_.cancel(std::exchange(command.timer, 0));
  if (!command.judged) judge(command, failure);
  if (command.running != 0) return;  // Whoever heard of it wants to know anew.
  if (const auto next = pause(command))
    command.timer = timers_.after(*next, [this, &command] { run(command); });
}

std::optional<Duration> HeuristicsRunner::pause(const Command& command) const {
  if (command.stale && !command.began_since) return Duration{};
  if (command.failures > 0)
    return command.failures < options_.tko ? kAgain : std::min<Duration>(options_.interval, kBackYet);
  if (regularly_) return options_.interval;
  return {};
}

void HeuristicsRunner::judge(Command& command, const std::string& failure) {
  const bool passed = failure.empty();
  command.why = failure;
  const Heuristics before = result();
  command.failures = passed ? 0 : command.failures + 1;
  const bool certain = passed || command.failures >= options_.tko;
  if (certain) command.state = passed ? Command::State::kPasses : Command::State::kFails;
  if (certain && command.began_since) command.stale = false;
  if (result() != before && changed_) changed_();
  const bool fresh = std::ranges::none_of(commands_, [](const Command& c) { return c.stale; });
  if (fresh && fresh_) std::exchange(fresh_, nullptr)();
}

Heuristics HeuristicsRunner::result() const {
  unsigned all = 0, passing = 0, unknown = 0;
  for (const Command& command : commands_) {
    all += command.score;
    if (command.state == Command::State::kPasses) passing += command.score;
    if (command.state == Command::State::kUnknown) unknown += command.score;
  }
  const unsigned needed = options_.min_score > 0 ? options_.min_score : all;
  if (all == 0 || (passing < needed && passing + unknown >= needed)) return Heuristics::kNone;
  return passing >= needed ? Heuristics::kPassed : Heuristics::kFailed;
}

std::string HeuristicsRunner::failing() const {
  std::string all;
  for (const Command& command : commands_)
    if (command.state == Command::State::kFails)
      all += fmt::format("{}{} ({})", all.empty() ? "" : ", ", command.name, command.why);
  return all;
}

std::string HeuristicsRunner::summary() const {
  const std::string fail = failing();
  if (result() != Heuristics::kPassed) return "fail: " + fail;
  return fail.empty() ? "pass" : "pass, though not all: " + fail;
}

}  // namespace systole::qdevice
