#include "stonith/requests/device_times.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <iomanip>
#include <sstream>

#include "base/stored_format.h"

namespace systole::stonith {
namespace {

constexpr StoredFormat kTimesFormat{"record of fencing times", 1};
constexpr std::string_view kTimesHeading = "systole-fencing-times";

bool uses(const PlannedLevel& level, const std::string& devices) {
  std::vector<std::string_view> ids;
  ids.reserve(level.steps.size());
  for (const Step& step : level.steps) ids.emplace_back(step.device);
  return fmt::format("{}", fmt::join(ids, ",")) == devices;
}

}  // namespace

std::optional<Milliseconds> DeviceTimes::longest(const std::string& target, const Plan& plan) const {
  std::optional<Milliseconds> most;
  for (const Timing& timing : entries_) {
    const auto measured = [&](const PlannedLevel& level) { return uses(level, timing.devices); };
    if (timing.target == target && std::ranges::any_of(plan, measured))
      most = std::max(most.value_or(timing.took), timing.took);
  }
  return most;
}

bool DeviceTimes::merge(const std::vector<Timing>& timings) {
  std::vector<Timing> all = entries_;
  all.insert(all.end(), timings.begin(), timings.end());
  std::ranges::sort(all, std::greater<>());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  std::map<std::string, std::size_t> counts;
  std::vector<Timing> kept;
  for (Timing& timing : all)
    if (++counts[timing.target] <= kKept && kept.size() < kMostTimings) kept.push_back(std::move(timing));
  entries_.swap(kept);
  return kept != entries_;
}

std::string DeviceTimes::text() const {
  std::ostringstream out;
  out << kTimesHeading << ' ' << kTimesFormat.newest << '\n';
  for (const Timing& timing : entries_) {
    out << timing.completed.time_since_epoch().count() << ' ' << std::quoted(timing.target) << ' '
        << std::quoted(timing.devices) << ' ' << timing.took.count() << '\n';
  }
  return out.str();
}

Result<void> DeviceTimes::load(std::string_view text) {
  std::istringstream in{std::string(text)};
  std::string heading;
  std::uint64_t version = 0;
  const auto damaged = [] { return fail(Errc::kParse, "The record of fencing times cannot be read"); };
  if (!(in >> heading >> version) || heading != kTimesHeading) return damaged();
  if (auto known = kTimesFormat.check("in the journal", version); !known) return known;
  std::vector<Timing> timings;
  while (!(in >> std::ws).eof()) {
    Timing& timing = timings.emplace_back();
    std::int64_t completed = 0;
    std::int32_t took = 0;
    if (!(in >> completed >> std::quoted(timing.target) >> std::quoted(timing.devices) >> took) || took < 0)
      return damaged();
    timing.completed = WallTime(Duration(completed));
    timing.took = Milliseconds(took);
  }
  merge(timings);
  return {};
}

}  // namespace systole::stonith
