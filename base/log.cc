#include "base/log.h"

namespace systole {

Logger::Logger(Sink sink, std::string subsystem, Level at_least)
    : Logger(
          SubjectSink([sink = std::move(sink)](Level level, std::string_view from, std::string_view message,
                                               const LogSubject&) { sink(level, from, message); }),
          std::move(subsystem), at_least) {}

std::string_view level_name(Level level) {
  switch (level) {
    case Level::kDebug:
      return "debug";
    case Level::kInfo:
      return "info";
    case Level::kNotice:
      return "notice";
    case Level::kWarning:
      return "warning";
    case Level::kError:
      return "error";
    case Level::kCritical:
      return "critical";
  }
  return "info";
}

}  // namespace systole
