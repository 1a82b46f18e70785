#include "report/status/status_words.h"

#include <iterator>
#include <sstream>

#include "cib/document/fail_counts.h"
#include "pengine/analysis/cluster_status.h"
#include "report/format/output.h"
#include "report/status/cluster_info.h"
#include "report/status/resource_tree.h"

namespace systole::cli {

std::string node_state(const NodeView& node) {
  std::string state = pengine::NodeStatus{.online = node.online,
                                          .standby = node.standby,
                                          .standby_on_fail = node.standby_on_fail,
                                          .maintenance = node.maintenance,
                                          .pending = node.pending,
                                          .unclean = node.unclean,
                                          .resources_running = node.resources_running}
                          .state_text();
  if (node.health == "green") return state;
  return fmt::format("{} (health is {})", state, node.health == "red" ? "RED" : "YELLOW");
}

bool plain_state(const NodeView& node) {
  return !node.unclean && !node.pending && !node.standby && !node.standby_on_fail && !node.maintenance &&
         node.health == "green";
}

std::string duration_text(std::int64_t ms) {
  if (ms < 1000) return fmt::format("{}ms", std::max<std::int64_t>(ms, 0));
  std::string text;
  const std::int64_t days = ms / 86'400'000, hours = ms / 3'600'000 % 24, minutes = ms / 60'000 % 60,
                     seconds = ms / 1000 % 60;
  if (days > 0) text += fmt::format("{}d", days);
  if (hours > 0) text += fmt::format("{}h", hours);
  if (minutes > 0) text += fmt::format("{}m", minutes);
  if (ms % 1000 != 0)
    text += fmt::format("{}.{:03}s", seconds, ms % 1000);
  else if (seconds > 0)
    text += fmt::format("{}s", seconds);
  return text;
}

std::string count_text(int fail_count) {
  return fail_count >= 1'000'000 ? "INFINITY" : std::to_string(fail_count);
}

std::vector<Ban> bans_of(const StatusData& data) {
  const cib::Document& document = *data.input->document;
  const std::string& prefix = data.options->ban_prefix;
  std::vector<Ban> bans;
  for (const pugi::xml_node location : document.section("constraints").children("rsc_location")) {
    const std::string id = location.attribute("id").value(), score = location.attribute("score").value();
    if (!score.starts_with('-') || !id.starts_with(prefix) || !location.attribute("node")) continue;
    const std::string_view role = location.attribute("role").value();
    bans.push_back({id, location.attribute("rsc").value(), location.attribute("node").value(),
                    score == "-INFINITY" ? -1'000'000 : location.attribute("score").as_int(),
                    role == "Promoted" || role == "Master"});
  }
  std::erase_if(bans, [&](const Ban& ban) {
    return (!data.options->only_node.empty() && data.view.node(ban.node) == nullptr) ||
           (!data.options->only_resource.empty() && find_view(data.view.resources, ban.resource) == nullptr);
  });
  return bans;
}

std::vector<AttributeValue> shown_attributes(const cib::Document& document, const NodeView& node) {
  static constexpr std::string_view kHidden[] = {"standby", "shutdown", "terminate"};
  std::vector<AttributeValue> all = transient_attributes(document, "", node.name);
  for (const pugi::xml_node entry : document.section("nodes").children("node")) {
    if (node.name != entry.attribute("uname").value()) continue;
    for (const pugi::xml_node set : entry.children("instance_attributes")) {
      for (const pugi::xml_node pair : set.children("nvpair")) {
        all.push_back({node.name, pair.attribute("name").value(), pair.attribute("value").value()});
      }
    }
  }
  std::erase_if(all, [](const AttributeValue& a) {
    return a.is_private || cib::failure_attribute(a.name) || a.name.starts_with("#") ||
           std::find(std::begin(kHidden), std::end(kHidden), a.name) != std::end(kHidden);
  });
  std::stable_sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  return all;
}

std::optional<std::int64_t> expected_ping(const ClusterView& view, const cib::Document& document,
                                          const AttributeValue& attribute) {
  for (const ResourceView& top : view.resources) {
    for (const ResourceView* r : primitives_of(top)) {
      const bool pings = r->agent.ends_with(":ping") || r->agent.ends_with(":pingd");
      if (!pings || std::find(r->nodes.begin(), r->nodes.end(), attribute.node) == r->nodes.end()) continue;
      std::string name = "pingd", hosts;
      std::int64_t multiplier = 1;
      for (const Found& f :
           effective_pairs(document, find_resource(document, r->id), "instance_attributes")) {
        if (f.name == "name") name = f.value;
        if (f.name == "host_list") hosts = f.value;
        if (f.name == "multiplier") multiplier = std::strtoll(f.value.c_str(), nullptr, 10);
      }
      if (name != attribute.name) continue;
      std::istringstream words(hosts);
      return multiplier * std::distance(std::istream_iterator<std::string>(words), {});
    }
  }
  return std::nullopt;
}

}  // namespace systole::cli
