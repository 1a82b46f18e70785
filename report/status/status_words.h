// Words that text, XML and HTML status share.
#pragma once

#include "report/status/cluster_view.h"
#include "report/status/releases.h"
#include "report/status/status.h"

namespace systole::cli {

// Everything that the renderers use, gathered once.
struct StatusData {
  const StatusInput* input = nullptr;
  const StatusOptions* options = nullptr;
  ClusterView view;
  Releases releases;
  std::vector<FenceEvent> fencing;  // Newest first; those that `fence_history` wants.
};
StatusData gather(const StatusInput& input, const StatusOptions& options);

std::string duration_text(std::int64_t milliseconds);  // "22ms", "10s", "1m30s"
struct Ban {
  std::string id, resource, node;
  int weight = 0;
  bool promoted_only = false;
};
std::vector<Ban> bans_of(const StatusData& data);
// A node's attributes, without those that the cluster keeps for itself.
std::vector<AttributeValue> shown_attributes(const NodeStatus& node);

// What an attribute of ping's agent is worth while all hosts answer; none: it is no such attribute, or the
// agent does not run there.
std::optional<std::int64_t> expected_ping(const ClusterView& view, const cib::Document& document,
                                          const AttributeValue& attribute);

std::string status_text(const StatusData& data);
std::string status_simple(const StatusData& data);
std::string status_tree(const StatusData& data);  // XML in both forms, and JSON.
// Of that only nodes and resources, and attributes, fail counts and failures if they are wanted.
void add_state(pugi::xml_node parent, const StatusData& data);
// One <resource>, <group>, <clone> or <bundle>.
void add_resource(pugi::xml_node parent, const StatusData& data, const ResourceStatus& resource);
std::string status_html(const StatusData& data);
// The resources' part of the text, for crm_resource --list: `inactive` ones too, no node names by_node.
std::string resources_text(const std::vector<pengine::ResourceStatus>& resources,
                           const StatusOptions& options, int indent);
std::string resource_line(const pengine::ResourceStatus& resource, bool with_node);

}  // namespace systole::cli
