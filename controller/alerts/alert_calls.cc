#include "controller/alerts/alert_calls.h"

#include <array>

#include "cib/document/values.h"
#include "cib/rules/alerts.h"
#include "controller/dc/cluster_properties.h"

namespace systole::controller {
namespace {

bool passes_filters(pugi::xml_node alert, const AlertEvent& event) {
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

bool wants_kind(const cib::AlertSettings& settings, AlertEvent::Kind kind) {
  if (!settings.enabled() || settings.silent_until()) return false;
  const std::string_view health = settings.option("select-health");
  return kind == AlertEvent::Kind::kHealth ? health != "false" : health != "only";
}

std::optional<AlertCall> call_for(pugi::xml_node alert, pugi::xml_node recipient, AlertEvent event,
                                  LocalTime now) {
  if (event.kind != AlertEvent::Kind::kHealth && !event.is_test && !passes_filters(alert, event)) return {};
  const cib::AlertSettings settings(alert, recipient, now);
  if (!wants_kind(settings, event.kind)) return {};
  AlertCall call{alert.attribute("id").value(),
                 recipient.attribute("id").value(),
                 alert.attribute("path").value(),
                 cib::parse_duration(settings.option("timeout")).value_or(Milliseconds(0)),
                 {}};
  for (const auto& [name, value] : settings.attributes()) call.environment[name] = value;
  event.values["recipient"] = recipient.attribute("value").value();
  event.values["timestamp"] = format_timestamp(settings.option("timestamp-format"), event.at.value_or(now));
  for (const auto& [name, value] : event.values)
    for (const char* prefix : {"CRM_alert_", "CRM_notify_"}) call.environment[prefix + name] = value;
  return call;
}

}  // namespace

std::string recipient_key(const std::string& alert, const std::string& recipient) {
  return recipient.empty() ? alert : alert + "/" + recipient;
}

std::string alert_name(const std::string& alert, const std::string& recipient) {
  return recipient.empty() ? "Alert " + alert : fmt::format("Alert {} for recipient {}", alert, recipient);
}

std::set<std::string> health_recipients(const cib::Document& document, LocalTime now) {
  std::set<std::string> keys;
  for (const auto& [alert, recipient] : cib::alert_recipients(document))
    if (wants_kind(cib::AlertSettings(alert, recipient, now), AlertEvent::Kind::kHealth))
      keys.insert(recipient_key(alert.attribute("id").value(), recipient.attribute("id").value()));
  return keys;
}

std::vector<AlertCall> alert_calls(const cib::Document& document, const AlertEvent& event, LocalTime now,
                                   std::uint64_t sequence) {
  const WallTime at = event.at.value_or(now);
  AlertEvent stamped = event;
  if (event.is_test) stamped.values["test"] = "true";
  stamped.values["version"] = kDcVersion;
  stamped.values["node_sequence"] = std::to_string(sequence);
  stamped.values["timestamp_epoch"] = std::to_string(epoch_seconds(at));
  stamped.values["timestamp_usec"] =
      std::to_string(at.time_since_epoch() % Seconds(1) / std::chrono::microseconds(1));
  std::vector<AlertCall> calls;
  for (const auto& [alert, recipient] : cib::alert_recipients(document))
    if (auto call = call_for(alert, recipient, stamped, now)) calls.push_back(std::move(*call));
  return calls;
}

bool selects_attributes(const cib::Document& document) {
  for (const pugi::xml_node alert : document.section("alerts").children("alert"))
    if (alert.child("select").child("select_attributes")) return true;
  return false;
}

}  // namespace systole::controller
