#include "pengine/observed/counts.h"
#include "cib/document/fail_counts.h"
#include "pengine/observed/streaks.h"

namespace systole::pengine::engine {
namespace {

template <class Use>
void each_counter(const Configuration& config, NodeId node, std::string_view prefix, Use use) {
  const AttributeMap& attributes = config[node].attributes;
  for (auto at = attributes.lower_bound(prefix); at != attributes.end() && at->first.starts_with(prefix);
       ++at) {
    std::string_view name = std::string_view(at->first).substr(prefix.size());
    const std::size_t operation = name.rfind('#');
    if (operation == std::string_view::npos) continue;
    const bool of_checks = name.substr(operation + 1).starts_with(kCheckCounter);
    name = name.substr(0, operation);
    const ResourceId resource = config.find_resource(without_instance(name));
    use(std::string(resource && config.anonymous(resource) ? without_instance(name) : name), at->second,
        of_checks);
  }
}

}  // namespace

Tallies read_tallies(const Configuration& config, NodeId node) {
  Tallies tallies;
  each_counter(config, node, cib::kFailCount,
               [&](const std::string& name, const std::string& value, bool of_checks) {
                 Tally& tally = tallies[name];
                 const int count = std::max(0, parse_score(value));
                 tally.count = add_scores(tally.count, count);
                 if (!of_checks) tally.to_threshold = add_scores(tally.to_threshold, count);
               });
  each_counter(config, node, cib::kLastFailure, [&](const std::string& name, const std::string& value, bool) {
    tallies[name].last =
        std::max(tallies[name].last, std::min(parse_int(value).value_or(0), std::int64_t{1} << 32));
  });
  return tallies;
}

const std::string& tally_name(const Configuration& config, ResourceId resource) {
  return config.anonymous(resource) ? config.definition(resource).id : config[resource].id;
}

}  // namespace systole::pengine::engine
