#include "report/status/status_words.h"

#include "base/text.h"
#include "cib/document/fail_counts.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/cluster_status.h"
#include "report/format/output.h"
#include "report/status/cluster_info.h"
#include "report/status/resource_tree.h"

namespace systole::cli {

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

std::vector<Ban> bans_of(const StatusData& data) {
  const cib::Document& document = *data.input->document;
  const std::string& prefix = data.options->ban_prefix;
  std::vector<Ban> bans;
  for (const pugi::xml_node location : document.section("constraints").children("rsc_location")) {
    const std::string id = location.attribute("id").value(), score = location.attribute("score").value();
    if (!score.starts_with('-') || !id.starts_with(prefix) || !location.attribute("node")) continue;
    const std::string_view role = location.attribute("role").value();
    bans.push_back({id, location.attribute("rsc").value(), location.attribute("node").value(),
                    cib::parse_score(score), role == "Promoted" || role == "Master"});
  }
  std::erase_if(bans, [&](const Ban& ban) {
    return (!data.options->only_node.empty() && data.view.node(ban.node) == nullptr) ||
           (!data.options->only_resource.empty() &&
            find_status(data.view.status.resources, ban.resource) == nullptr);
  });
  return bans;
}

std::vector<AttributeValue> shown_attributes(const NodeStatus& node) {
  std::vector<AttributeValue> shown;
  for (const auto& [name, value] : node.attributes)
    if (!cib::failure_attribute(name) && !name.starts_with('#') && name != "standby" && name != "shutdown" &&
        name != "terminate")
      shown.push_back({node.name, name, value});
  return shown;
}

std::optional<std::int64_t> expected_ping(const ClusterView& view, const cib::Document& document,
                                          const AttributeValue& attribute) {
  for (const ResourceStatus& top : view.status.resources) {
    for (const ResourceStatus* r : top.primitives()) {
      const bool pings = r->agent.ends_with(":ping") || r->agent.ends_with(":pingd");
      if (!pings || std::find(r->nodes.begin(), r->nodes.end(), attribute.node) == r->nodes.end()) continue;
      const auto parameters = cib::rules::Resolver(document.root(), view.status.now)
                                  .parameters(find_resource(document, r->id), attribute.node);
      if (parameters.get("name", "pingd") != attribute.name) continue;
      return cib::parse_int(parameters.get("multiplier", "1")).value_or(0) *
             std::ssize(split(parameters.get("host_list"), " \t\n"));
    }
  }
  return std::nullopt;
}

}  // namespace systole::cli
