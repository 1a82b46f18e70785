// Logging: levels of syslog's names, one sink chosen by the program (stderr, file, or a test's collector).
// A message is for a person at 3 a.m.: it names the object and, when something is wrong, what to do.
// Never a secret: keys and passwords are not passed here. Safe from any thread.
//
// A Logger is a value handed to a module at construction, so that a simulated node logs under its own name.
#pragma once

#include <fmt/format.h>

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace systole {

enum class Level { kDebug, kInfo, kNotice, kWarning, kError, kCritical };

// What a message is about, for logs that have fields. Either may be empty.
struct LogSubject {
  std::string node, resource;
};

class Logger {
 public:
  using Sink = std::function<void(Level, std::string_view subsystem, std::string_view message)>;
  using SubjectSink =
      std::function<void(Level, std::string_view subsystem, std::string_view message, const LogSubject&)>;

  Logger() = default;  // Drops everything.
  Logger(SubjectSink sink, std::string subsystem, Level at_least = Level::kInfo)
      : target_(std::make_shared<Target>(std::move(sink), at_least)), subsystem_(std::move(subsystem)) {}
  Logger(Sink sink, std::string subsystem, Level at_least = Level::kInfo);

  Logger named(std::string subsystem) const {
    Logger other = *this;
    other.subsystem_ = std::move(subsystem);
    return other;
  }
  Logger about(std::string_view node, std::string_view resource = {}) const {
    Logger other = *this;
    other.subject_ = {std::string(node), std::string(resource)};
    return other;
  }
  bool enabled(Level level) const { return target_ && level >= target_->least; }
  // From now on, and for all that were named() from one.
  void set_level(Level at_least) const {
    if (target_) target_->least = at_least;
  }

  template <typename... Args>
  void log(Level level, fmt::format_string<Args...> format, Args&&... args) const {
    if (enabled(level))
      target_->sink(level, subsystem_, fmt::format(format, std::forward<Args>(args)...), subject_);
  }
  template <typename... A>
  void debug(fmt::format_string<A...> f, A&&... a) const {
    log(Level::kDebug, f, std::forward<A>(a)...);
  }
  template <typename... A>
  void info(fmt::format_string<A...> f, A&&... a) const {
    log(Level::kInfo, f, std::forward<A>(a)...);
  }
  template <typename... A>
  void notice(fmt::format_string<A...> f, A&&... a) const {
    log(Level::kNotice, f, std::forward<A>(a)...);
  }
  template <typename... A>
  void warning(fmt::format_string<A...> f, A&&... a) const {
    log(Level::kWarning, f, std::forward<A>(a)...);
  }
  template <typename... A>
  void error(fmt::format_string<A...> f, A&&... a) const {
    log(Level::kError, f, std::forward<A>(a)...);
  }
  template <typename... A>
  void critical(fmt::format_string<A...> f, A&&... a) const {
    log(Level::kCritical, f, std::forward<A>(a)...);
  }

 private:
  struct Target {
    Target(SubjectSink s, Level l) : sink(std::move(s)), least(l) {}
    SubjectSink sink;
    std::atomic<Level> least;
  };
  std::shared_ptr<Target> target_;
  std::string subsystem_;
  LogSubject subject_;
};

std::string_view level_name(Level level);  // "debug", "info", "notice", "warning", "error", "critical"

}  // namespace systole
