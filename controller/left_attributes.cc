#include "controller/left_attributes.h"

#include "cib/reading/resources.h"
#include "controller/records/attributes.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::controller {
namespace {

std::string left_attributes_path(const Paths& paths) { return paths.run + "/left-attributes"; }

// Agents set the #health attributes. Other names with # are the cluster's own, such as the time of the
// unfencing, and it sets them anew at a join.
bool is_set_at_join(std::string_view name) { return name.starts_with('#') && !name.starts_with("#health"); }

using Primaries = std::set<std::pair<std::string, std::string>>;  // Resource and node.

Primaries primaries_in(const cib::Document& document, LocalTime now) {
  Primaries primaries;
  const pengine::ClusterStatus status = pengine::cluster_status(document, now);
  for (const pengine::ResourceStatus& resource : status.resources) {
    for (const pengine::ResourceStatus* instance : resource.primitives()) {
      if (instance->role != pengine::Role::kPromoted && instance->pending != "Promoting") continue;
      for (const std::string& node : instance->nodes)
        primaries.emplace(cib::without_instance(instance->id), node);
    }
  }
  return primaries;
}

}  // namespace

Result<void> LeftAttributes::store(Files& files, const Paths& paths, Incarnation incarnation,
                                   pugi::xml_node attributes, const cib::Document& document, LocalTime now) {
  pugi::xml_document file;
  pugi::xml_node root = file.append_child("left-attributes");
  root.append_attribute("format") = 1;
  root.append_attribute("incarnation") = std::to_string(raw(incarnation)).c_str();
  pugi::xml_node kept = root.append_child("transient_attributes").append_child("instance_attributes");
  for (const pugi::xml_node set : attributes.children("instance_attributes"))
    for (const pugi::xml_node pair : set.children("nvpair"))
      if (!is_set_at_join(pair.attribute("name").value()) && !pair.attribute(kOutlasts))
        kept.append_copy(pair);
  for (const auto& [resource, node] : primaries_in(document, now)) {
    pugi::xml_node primary = root.append_child("primary");
    primary.append_attribute("resource") = resource.c_str();
    primary.append_attribute("node") = node.c_str();
  }
  return files.write_atomic(left_attributes_path(paths), as_bytes(cib::to_xml(root)), 0600);
}

std::optional<LeftAttributes> LeftAttributes::load(Files& files, const Paths& paths) {
  const auto content = files.read(left_attributes_path(paths));
  LeftAttributes left;
  if (!content || !left.file_.load_buffer(content->data(), content->size()) ||
      left.root().attribute("format").as_int() != 1)
    return std::nullopt;
  return left;
}

std::set<std::string> LeftAttributes::outdated_scores(const cib::Document& document, const std::string& self,
                                                      LocalTime now) const {
  Primaries newer = primaries_in(document, now);
  for (const pugi::xml_node primary : root().children("primary"))
    newer.erase({primary.attribute("resource").value(), primary.attribute("node").value()});
  std::set<std::string> names;
  for (const pugi::xml_node pair : attributes().child("instance_attributes").children("nvpair")) {
    const std::string name = pair.attribute("name").value();
    for (const auto& [resource, node] : newer)
      if (node != self && cib::without_instance(name) == "master-" + resource) names.insert(name);
  }
  return names;
}

}  // namespace systole::controller
