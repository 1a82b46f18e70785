#include "importers/import.h"

#include "base/text.h"
#include "importers/cman/cman.h"
#include "importers/heartbeat/heartbeat.h"
#include "importers/keepalived/keepalived.h"

namespace systole::importers {

Result<std::vector<Node>> parse_nodes(std::string_view text) {
  std::vector<Node> nodes;
  for (const std::string& item : split(text, ", \t")) {
    const std::size_t equals = item.find('=');
    Node node{item.substr(0, equals)};
    if (equals != std::string::npos) node.addresses = split(item.substr(equals + 1), "+");
    const auto usable = [](const std::string& address) {
      return balancer::parse_address(address) || is_host_name(address);
    };
    if (!is_host_name(node.name) || !std::ranges::all_of(node.addresses, usable) ||
        (equals != std::string::npos && node.addresses.empty())) {
      return fail(Errc::kInvalidArgument, "Invalid node {}; write NAME, NAME=ADDRESS or NAME=ADDRESS+ADDRESS",
                  shown(item));
    }
    if (find_node(nodes, node.name) != nullptr)
      return fail(Errc::kInvalidArgument, "The node {} is named twice", node.name);
    nodes.push_back(std::move(node));
  }
  if (nodes.empty()) return fail(Errc::kInvalidArgument, "The list of nodes is empty; write it like n1,n2");
  return nodes;
}

Result<Imported> import_files(const Request& request, const balancer::System& system) {
  if (request.files.empty()) return fail(Errc::kInvalidArgument, "No file to import was named");
  Translation translation(request, system);
  try {
    switch (request.format) {
      case Format::kKeepalived:
        translate_keepalived(translation);
        break;
      case Format::kHeartbeat:
        translate_heartbeat(translation);
        break;
      case Format::kCman:
        translate_cman(translation);
        break;
    }
    return translation.finish();
  } catch (const balancer::Refusal& refusal) {
    return fail(Errc::kInvalidConfig, "{}", refusal.message);
  }
}

}  // namespace systole::importers
