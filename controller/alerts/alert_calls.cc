#include "controller/alerts/alert_calls.h"

#include <array>

#include "cib/document/options.h"
#include "cib/document/values.h"
#include "cib/rules/rules.h"
#include "controller/dc/cluster_properties.h"

namespace systole::controller {
namespace {

using AlertSettings = cib::rules::AttributeMap;

bool selects(pugi::xml_node alert, const AlertEvent& event) {
  static constexpr std::array kFilters = {"select_nodes", "select_fencing", "select_resources",
                                          "select_attributes"};
  const pugi::xml_node select = alert.child("select");
  const bool filters =
      select.find_child([](pugi::xml_node child) { return child.type() == pugi::node_element; });
  const pugi::xml_node filter = select.child(kFilters[static_cast<std::size_t>(event.kind)]);
  if (event.kind != AlertEvent::Kind::kAttribute) return filter || !filters;
  if (!filter.child("attribute")) return filter;
  return filter.find_child_by_attribute("attribute", "name", event.values.at("attribute_name").c_str());
}

// The recipient's values override the alert's.
AlertSettings settings_of(pugi::xml_node alert, pugi::xml_node recipient, const char* tag, LocalTime now) {
  AlertSettings settings;
  for (const pugi::xml_node owner : {recipient, alert}) {
    if (!owner) continue;
    std::vector<cib::rules::NvSet> sets;
    cib::rules::parse_sets(owner, tag, sets);
    cib::rules::evaluate_sets(sets, {.now = now}, settings);
  }
  return settings;
}

// The default, if it is not set or not valid.
std::string_view alert_option(const AlertSettings& meta, std::string_view name) {
  const cib::Option& option = *cib::find_option(cib::OptionScope::kAlert, name);
  const auto found = meta.find(name);
  const bool usable = found != meta.end() && !found->second.empty() && found->second != "#default" &&
                      option.accepts(found->second);
  return usable ? std::string_view(found->second) : option.default_value;
}

std::optional<AlertCall> call_for(pugi::xml_node alert, pugi::xml_node recipient, AlertEvent event,
                                  LocalTime now) {
  const AlertSettings meta = settings_of(alert, recipient, "meta_attributes", now);
  if (!cib::is_true(alert_option(meta, "enabled"))) return {};
  AlertCall call{alert.attribute("id").value(),
                 recipient.attribute("id").value(),
                 alert.attribute("path").value(),
                 cib::parse_duration(alert_option(meta, "timeout")).value_or(Milliseconds(0)),
                 {}};
  for (const auto& [name, value] : settings_of(alert, recipient, "instance_attributes", now))
    call.environment[name] = value;
  event.values["recipient"] = recipient.attribute("value").value();
  event.values["timestamp"] = format_timestamp(alert_option(meta, "timestamp-format"), now);
  for (const auto& [name, value] : event.values)
    for (const char* prefix : {"CRM_alert_", "CRM_notify_"}) call.environment[prefix + name] = value;
  return call;
}

}  // namespace

std::vector<AlertCall> alert_calls(const cib::Document& document, const AlertEvent& event, LocalTime now,
                                   std::uint64_t sequence) {
  AlertEvent stamped = event;
  stamped.values["version"] = kDcVersion;
  stamped.values["node_sequence"] = std::to_string(sequence);
  stamped.values["timestamp_epoch"] = std::to_string(epoch_seconds(now));
  stamped.values["timestamp_usec"] =
      std::to_string(now.time_since_epoch() % Seconds(1) / std::chrono::microseconds(1));
  std::vector<AlertCall> calls;
  for (const pugi::xml_node alert : document.section("alerts").children("alert")) {
    if (!selects(alert, event)) continue;
    pugi::xml_node recipient = alert.child("recipient");
    do {
      if (auto call = call_for(alert, recipient, stamped, now)) calls.push_back(std::move(*call));
    } while ((recipient = recipient.next_sibling("recipient")));
  }
  return calls;
}

bool selects_attributes(const cib::Document& document) {
  for (const pugi::xml_node alert : document.section("alerts").children("alert"))
    if (alert.child("select").child("select_attributes")) return true;
  return false;
}

}  // namespace systole::controller
