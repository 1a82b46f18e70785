#include "controller/dc/dc.h"

#include "controller/records/properties.h"

namespace systole::controller {

std::vector<std::string> unseen_nodes(const cib::Document& document,
                                      const membership::ClusterConfig& config) {
  std::vector<std::string> unseen;
  for (const membership::ConfiguredNode& node : config.nodes) {
    if (!node_state(document, node.id)) unseen.push_back(node.name);
  }
  return unseen;
}

bool startup_fencing(const cib::Document& document, LocalTime now) {
  const pengine::ClusterProperties properties(document.root(), now);
  return properties.flag("stonith-enabled") && properties.flag("startup-fencing");
}

std::vector<std::string> joining_nodes(const cib::Document& document) {
  std::vector<std::string> joining;
  for (const pugi::xml_node node : document.section("status").children("node_state")) {
    if (std::string_view(node.attribute("join").value()) == "pending" &&
        std::string_view(node.attribute("crmd").value()) == "online" &&
        std::string_view(node.attribute("in_ccm").value()) == "true") {
      joining.emplace_back(node.attribute("uname").value());
    }
  }
  return joining;
}

}  // namespace systole::controller
