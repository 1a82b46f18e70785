#include "pengine/analysis/left_alone.h"

#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "pengine/observed/attribution.h"

namespace systole::pengine {
namespace {

// The recovery of a failed resource waits for this answer, so it reads only the trees that are asked about.
// All are read for many names, and for a name that other resources can bring about: a numbered instance, a
// part of a bundle, or a guest's connection.
engine::LeftOut trees_without(const cib::Document& document, const std::vector<std::string>& resources) {
  constexpr std::size_t kFew = 8;
  if (resources.size() > kFew) return {};
  std::set<std::string_view> tops;
  for (const std::string& name : resources) {
    const pugi::xml_node resource = cib::find_resource(document, name);
    if (name != resource.attribute("id").value()) return {};
    tops.insert(cib::top_resource(resource).attribute("id").value());
  }
  return [tops = std::move(tops)](std::string_view id) { return !tops.contains(id); };
}

}  // namespace

std::set<std::string> left_alone(const cib::Document& document, LocalTime now, std::string_view node,
                                 const std::vector<std::string>& resources) {
  if (resources.empty()) return {};
  engine::Configuration config =
      engine::read_configuration(document, now, trees_without(document, resources));
  // A remote or guest node is defined by another resource.
  if (!config.find_node(node)) config = engine::read_configuration(document, now);
  const engine::NodeId host = config.find_node(node);
  const bool whole_node = host && cib::is_true(config[host].attributes.get("maintenance"));
  std::set<std::string> found;
  for (const std::string& resource : resources) {
    const engine::ResourceId id = engine::configured_owner(config, resource);
    if (id && (whole_node || !config.settings(id).managed)) found.insert(resource);
  }
  return found;
}

}  // namespace systole::pengine
