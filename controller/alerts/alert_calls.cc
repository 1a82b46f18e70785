#include "controller/alerts/alert_calls.h"

#include <array>

#include "cib/document/options.h"
#include "cib/document/values.h"
#include "cib/rules/rules.h"
#include "controller/dc/cluster_properties.h"

namespace systole::controller {
namespace {

using AlertSettings = cib::rules::AttributeMap;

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

bool wants_kind(const AlertSettings& meta, AlertEvent::Kind kind) {
  if (!cib::is_true(alert_option(meta, "enabled"))) return false;
  const std::string_view health = alert_option(meta, "select-health");
  return kind == AlertEvent::Kind::kHealth ? health != "false" : health != "only";
}

std::optional<AlertCall> call_for(pugi::xml_node alert, pugi::xml_node recipient, AlertEvent event,
                                  LocalTime now) {
  if (event.kind != AlertEvent::Kind::kHealth && !event.is_test && !passes_filters(alert, event)) return {};
  const AlertSettings meta = settings_of(alert, recipient, "meta_attributes", now);
  if (!wants_kind(meta, event.kind)) return {};
  AlertCall call{alert.attribute("id").value(),
                 recipient.attribute("id").value(),
                 alert.attribute("path").value(),
                 cib::parse_duration(alert_option(meta, "timeout")).value_or(Milliseconds(0)),
                 {}};
  for (const auto& [name, value] : settings_of(alert, recipient, "instance_attributes", now))
    call.environment[name] = value;
  event.values["recipient"] = recipient.attribute("value").value();
  event.values["timestamp"] =
      format_timestamp(alert_option(meta, "timestamp-format"), event.at.value_or(now));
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

std::vector<std::pair<pugi::xml_node, pugi::xml_node>> alert_recipients(const cib::Document& document) {
  std::vector<std::pair<pugi::xml_node, pugi::xml_node>> pairs;
  for (const pugi::xml_node alert : document.section("alerts").children("alert")) {
    if (!alert.child("recipient")) pairs.emplace_back(alert, pugi::xml_node());
    for (const pugi::xml_node recipient : alert.children("recipient")) pairs.emplace_back(alert, recipient);
  }
  return pairs;
}

std::set<std::string> health_recipients(const cib::Document& document, LocalTime now) {
  std::set<std::string> keys;
  for (const auto& [alert, recipient] : alert_recipients(document))
    if (wants_kind(settings_of(alert, recipient, "meta_attributes", now), AlertEvent::Kind::kHealth))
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
  for (const auto& [alert, recipient] : alert_recipients(document))
    if (auto call = call_for(alert, recipient, stamped, now)) calls.push_back(std::move(*call));
  return calls;
}

bool selects_attributes(const cib::Document& document) {
  for (const pugi::xml_node alert : document.section("alerts").children("alert"))
    if (alert.child("select").child("select_attributes")) return true;
  return false;
}

}  // namespace systole::controller
