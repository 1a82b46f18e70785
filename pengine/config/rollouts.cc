// The meta attributes of rollouts. Each may be set on the clone or on a resource in it.
#include "base/monitor_options.h"
#include "cib/document/values.h"
#include "pengine/config/operations.h"
#include "pengine/config/reader.h"

namespace systole::pengine::engine {
namespace {

constexpr Seconds kUsualWait{30};
constexpr Seconds kLongestWait = std::chrono::hours(24 * 365);

std::vector<ResourceId> members_of(const Configuration& config, ResourceId clone) {
  return config.primitives(config[clone].children.front());
}

bool has_check(const Definition& definition) { return !definition.meta.get(kHealthCheck).empty(); }
bool is_process(const Definition& definition) {
  return definition.agent == Agent{"ocf", "systole", "Process"};
}

std::string_view option_of(const Configuration& config, ResourceId clone, std::string_view name) {
  for (const ResourceId id : members_of(config, clone))
    if (const std::string_view value = config.definition(id).meta.get(name); !value.empty()) return value;
  return {};
}

}  // namespace

bool can_roll_out(const Configuration& config, ResourceId clone) {
  return config[clone].kind == Resource::Kind::kClone && !config[clone].parent &&
         !config[clone].children.empty() && !config.arrangement(clone).promotable;
}

bool rolls_out(const Configuration& config, ResourceId clone) {
  if (!can_roll_out(config, clone)) return false;
  const auto shows_whether_it_works = [&](ResourceId id) {
    return has_check(config.definition(id)) || is_process(config.definition(id));
  };
  return cib::parse_boolean(option_of(config, clone, "rollout"))
      .value_or(std::ranges::any_of(members_of(config, clone), shows_whether_it_works));
}

Seconds rollout_wait(const Configuration& config, ResourceId clone) {
  Milliseconds wait(
      parse_interval_ms(option_of(config, clone, "rollout-wait"), Milliseconds(kUsualWait).count()));
  if (wait <= Milliseconds(0)) return Seconds(0);
  // The wait ends with a run of the monitor, which may fail before its start-delay has passed.
  for (const ResourceId id : members_of(config, clone))
    if (const Operation* monitor = most_frequent_monitor(config.definition(id)))
      wait = std::max(wait, configured_start_delay(config, {id, {}, monitor->name, monitor->interval}));
  return std::min(std::chrono::ceil<Seconds>(wait), kLongestWait);
}

}  // namespace systole::pengine::engine
