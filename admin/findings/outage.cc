#include "admin/findings/outage.h"

#include <fmt/format.h>

#include "admin/session/plain_answers.h"
#include "base/shell_quoted.h"
#include "report/format/output.h"
#include "report/status/fencing_words.h"

namespace systole::cli {
namespace {

std::string range_text(std::uint64_t least, std::uint64_t most) {
  const std::string from = tenths_text(least), to = tenths_text(most);
  return from == to ? to : from + " to " + to;
}

bool by_watchdog(const ipc::FenceCheck::Target& target) { return target.forecast().executor().empty(); }

std::uint64_t watchdog_wait(const ipc::FenceCheck::Target& target) {
  return target.watchdog_wait_ms() > 0 ? target.watchdog_wait_ms() : target.watchdog_ms();
}

}  // namespace

std::string tenths_text(std::uint64_t milliseconds) {
  return fmt::format("{:.1f} s", static_cast<double>(milliseconds) / 1000);
}

std::optional<ExpectedOutage> expected_outage(const ipc::FenceCheck& check,
                                              const ipc::FenceCheck::Target& target) {
  if (!check.enabled() || !target.member() || !target.has_forecast()) return std::nullopt;
  const std::uint64_t notice = check.usual_detection_ms();
  if (by_watchdog(target)) {
    if (target.watchdog_ms() == 0) return std::nullopt;
    return ExpectedOutage{notice + watchdog_wait(target), notice + watchdog_wait(target), true};
  }
  const ipc::FenceCheck::Forecast& forecast = target.forecast();
  const std::uint64_t fixed = notice + forecast.device_ms();
  return ExpectedOutage{fixed + forecast.least_ms(), fixed + forecast.most_ms(), forecast.measured()};
}

std::string outage_text(const ipc::FenceCheck& check, const ipc::FenceCheck::Target& target) {
  const auto outage = expected_outage(check, target);
  if (!outage) return {};
  const std::string text =
      fmt::format("{}{} until recovery starts: {} to notice", outage->complete ? "" : "at least ",
                  range_text(outage->least, outage->most), tenths_text(check.usual_detection_ms()));
  const auto wait = [&target](std::uint64_t least, std::uint64_t most, FenceWait kind) {
    return fmt::format(", {} for {}", range_text(least, most), wait_text(kind, target.node()));
  };
  if (by_watchdog(target))
    return text + wait(watchdog_wait(target), watchdog_wait(target), FenceWait::kWatchdog);
  const ipc::FenceCheck::Forecast& forecast = target.forecast();
  return text +
         (forecast.most_ms() > 0 ? wait(forecast.least_ms(), forecast.most_ms(), plain_wait(forecast.wait()))
                                 : "") +
         (forecast.measured() ? fmt::format(", {} for the devices", tenths_text(forecast.device_ms()))
                              : ", and the devices' time, which is not measured yet");
}

std::string why_no_recovery(const ipc::FenceCheck& check, const ipc::FenceCheck::Target& target) {
  if (!check.enabled() || !target.member() || target.remote() || expected_outage(check, target)) return {};
  return target.has_forecast() ? "no other member can fence it"
                               : "the remaining members would have no quorum";
}

std::optional<Finding> slow_device_finding(const ipc::FenceCheck::Target& target, const std::string& area) {
  const ipc::FenceCheck::Forecast& forecast = target.forecast();
  if (!forecast.too_slow()) return std::nullopt;
  const std::string text = fmt::format(
      "fencing {0} {1} the fencing orders of {0} and {3} can be as little as {2} apart: if the two lose "
      "contact, both may end up off",
      target.node(),
      forecast.measured() ? fmt::format("took {}, but", tenths_text(forecast.device_ms()))
                          : "has not been timed yet, and",
      tenths_text(forecast.lead_ms()), forecast.executor());
  return Finding{Finding::Grade::kNote, printable(area), printable(text),
                 "set the cluster property stonith-head-start to auto, to a longer duration or to turns; "
                 "where fencing delays are configured, lengthen those"};
}

std::vector<Finding> outage_findings(const ipc::FenceCheck& check) {
  std::vector<Finding> findings;
  for (const ipc::FenceCheck::Target& target : check.targets()) {
    if (const std::string why = why_no_recovery(check, target); !why.empty()) {
      const bool unfenceable =
          target.has_forecast() &&
          std::ranges::count(check.targets(), true, &ipc::FenceCheck::Target::member) > 1;
      findings.push_back({unfenceable ? Finding::Grade::kWrong : Finding::Grade::kNote, "outage",
                          printable(fmt::format("if {} is lost, no recovery starts: {}", target.node(), why)),
                          unfenceable ? printable("crm fencing check " + shell_quoted(target.node())) : "",
                          unfenceable ? Finding::Kind::kUnfenceable : Finding::Kind::kOther, target.node()});
    }
    const std::string text = outage_text(check, target);
    if (text.empty()) continue;
    findings.push_back({Finding::Grade::kGood, "outage",
                        printable(fmt::format("if {} is lost, {}; {}", target.node(), text, kOutageExcludes)),
                        "", Finding::Kind::kOther, target.node()});
    if (auto slow = slow_device_finding(target, "outage")) findings.push_back(std::move(*slow));
  }
  return findings;
}

}  // namespace systole::cli
