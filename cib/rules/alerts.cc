#include "cib/rules/alerts.h"

#include "cib/document/options.h"
#include "cib/document/values.h"

namespace systole::cib {

std::vector<std::pair<pugi::xml_node, pugi::xml_node>> alert_recipients(const Document& document) {
  std::vector<std::pair<pugi::xml_node, pugi::xml_node>> pairs;
  for (const pugi::xml_node alert : document.section("alerts").children("alert")) {
    if (!alert.child("recipient")) pairs.emplace_back(alert, pugi::xml_node());
    for (const pugi::xml_node recipient : alert.children("recipient")) pairs.emplace_back(alert, recipient);
  }
  return pairs;
}

AlertSettings::AlertSettings(pugi::xml_node alert, pugi::xml_node recipient, LocalTime now)
    : alert_(alert), recipient_(recipient), now_(now), meta_(read("meta_attributes")) {}

rules::AttributeMap AlertSettings::read(const char* tag) const {
  rules::AttributeMap settings;
  for (const pugi::xml_node owner : {recipient_, alert_}) {
    if (!owner) continue;
    std::vector<rules::NvSet> sets;
    rules::parse_sets(owner, tag, sets);
    rules::evaluate_sets(sets, {.now = now_}, settings);
  }
  return settings;
}

std::string_view AlertSettings::option(std::string_view name) const {
  const Option& known = *find_option(OptionScope::kAlert, name);
  const auto found = meta_.find(name);
  const bool usable = found != meta_.end() && !found->second.empty() && found->second != "#default" &&
                      known.accepts(found->second);
  return usable ? std::string_view(found->second) : known.default_value;
}

bool AlertSettings::enabled() const { return is_true(option("enabled")); }

std::optional<std::int64_t> AlertSettings::silent_until() const {
  const auto end = rules::parse_date(option("silent-until"), now_.utc_offset);
  return end > epoch_seconds(now_) ? end : std::nullopt;
}

}  // namespace systole::cib
