#include "pengine/observed/companions.h"

#include <set>

#include "pengine/observed/attribution.h"

namespace systole::pengine::engine {

std::vector<ResourceId> companions_of(const Configuration& config, const StopFailureRecord& record) {
  const ResourceId failed = configured_owner(config, record.failure.resource);
  if (!failed) return {};
  std::set<ResourceId> tops{config[failed].top};
  for (std::size_t before = 0; before != tops.size();) {
    before = tops.size();
    for (const Colocation& tie : config.colocations) {
      const ResourceId dependent = config[tie.dependent].top, primary = config[tie.primary].top;
      if (tie.score >= kInfinity && (tops.contains(dependent) || tops.contains(primary)))
        tops.insert({dependent, primary});
    }
  }
  std::vector<ResourceId> companions;
  for (const ResourceId top : tops)
    for (const ResourceId id : config.primitives(top))
      if (!config.anonymous(id) || id == config.find_resource(config.definition(id).id))
        companions.push_back(id);
  return companions;
}

}  // namespace systole::pengine::engine
