// The settings of alerts and their recipients. Pure.
#pragma once

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"
#include "cib/rules/rules.h"

namespace systole::cib {

// Each <alert> with each of its <recipient>s, or with a null node if it has none.
std::vector<std::pair<pugi::xml_node, pugi::xml_node>> alert_recipients(const Document& document);

// The recipient's values override the alert's.
class AlertSettings {
 public:
  AlertSettings(pugi::xml_node alert, pugi::xml_node recipient, LocalTime now);

  rules::AttributeMap attributes() const { return read("instance_attributes"); }
  // A meta attribute; its default if it is not set or not valid.
  std::string_view option(std::string_view name) const;
  bool enabled() const;
  // In Unix seconds. Nothing if there is no silence, or if it has ended.
  std::optional<std::int64_t> silent_until() const;

 private:
  rules::AttributeMap read(const char* tag) const;

  pugi::xml_node alert_, recipient_;
  LocalTime now_;
  rules::AttributeMap meta_;
};

}  // namespace systole::cib
