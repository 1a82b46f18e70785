#include "pengine/observed/refusals.h"

#include <algorithm>
#include <array>

#include "base/text.h"
#include "cib/reading/nodes.h"

namespace systole::pengine {
namespace {

constexpr std::string_view kRefusalAttribute = "#refused:";  // The agent follows.

// The fields of the attribute's value, which are separated by "|". A later release may add more.
enum RefusalField : std::uint8_t {
  kSince,
  kLast,
  kHost,
  kCall,
  kReason,
  kPlace,
  kNode,
  kName,
  kByRights,
  kFields
};

std::optional<Refusal> parse_refusal(std::string_view text) {
  std::array<std::string, kFields> fields;
  for (std::string& field : fields) {
    const std::size_t end = text.find('|');
    if (end == std::string_view::npos) return std::nullopt;
    field = text.substr(0, end);
    text.remove_prefix(end + 1);
  }
  const auto since = number_from<std::uint32_t>(fields[kSince]),
             last = number_from<std::uint32_t>(fields[kLast]);
  if (!since || !last) return std::nullopt;
  Refusal refusal{.host = fields[kHost],
                  .call = fields[kCall],
                  .reason = fields[kReason],
                  .since = WallTime(Seconds(*since)),
                  .last = WallTime(Seconds(*last))};
  if (const auto place = number_from<std::uint8_t>(fields[kPlace]);
      place && *place <= static_cast<std::uint8_t>(NamedValue::Place::kProperty)) {
    refusal.value = {static_cast<NamedValue::Place>(*place), fields[kNode], fields[kName]};
    refusal.by_rights = fields[kByRights] == "1";
  }
  return refusal;
}

}  // namespace

std::string Refusal::attribute(const std::string& agent) { return std::string(kRefusalAttribute) + agent; }

std::string Refusal::text() const {
  std::array<std::string, kFields> fields{std::to_string(epoch_seconds(since)),
                                          std::to_string(epoch_seconds(last)), host, call, reason};
  if (value) {
    fields[kPlace] = std::to_string(static_cast<int>(value->place));
    fields[kNode] = value->node;
    fields[kName] = value->name;
    fields[kByRights] = by_rights ? "1" : "0";
  }
  std::string text;
  for (std::string& field : fields) {
    std::ranges::replace(field, '|', '?');
    text += field + '|';
  }
  return text;
}

std::vector<Refusal> refusals_in(pugi::xml_node node_state) {
  std::vector<Refusal> refusals;
  for (const pugi::xml_node set : node_state.child("transient_attributes").children("instance_attributes")) {
    for (const pugi::xml_node pair : set.children("nvpair")) {
      const std::string_view name = pair.attribute("name").value();
      auto refusal =
          name.starts_with(kRefusalAttribute) ? parse_refusal(pair.attribute("value").value()) : std::nullopt;
      if (!refusal) continue;
      refusal->node = node_state.attribute("uname").value();
      refusal->agent = name.substr(kRefusalAttribute.size());
      refusals.push_back(std::move(*refusal));
    }
  }
  return refusals;
}

std::vector<Refusal> refusals_in(const cib::Document& document) {
  std::vector<Refusal> all;
  for (const pugi::xml_node state : cib::all_node_states(document))
    for (Refusal& each : refusals_in(state)) all.push_back(std::move(each));
  return all;
}

}  // namespace systole::pengine
