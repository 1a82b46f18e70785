#include "pengine/observed/counts.h"
#include "cib/document/fail_counts.h"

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
    name = name.substr(0, operation);
    const ResourceId resource = config.find_resource(without_instance(name));
    use(std::string(resource && config.anonymous(resource) ? without_instance(name) : name), at->second);
  }
}

}  // namespace

Tallies read_tallies(const Configuration& config, NodeId node) {
  Tallies tallies;
  each_counter(config, node, cib::kFailCount, [&](const std::string& name, const std::string& value) {
    tallies[name].count = add_scores(tallies[name].count, std::max(0, parse_score(value)));
  });
  each_counter(config, node, cib::kLastFailure, [&](const std::string& name, const std::string& value) {
    tallies[name].last =
        std::max(tallies[name].last, std::min(parse_int(value).value_or(0), std::int64_t{1} << 32));
  });
  return tallies;
}

const std::string& tally_name(const Configuration& config, ResourceId resource) {
  return config.anonymous(resource) ? config.definition(resource).id : config[resource].id;
}

}  // namespace systole::pengine::engine
