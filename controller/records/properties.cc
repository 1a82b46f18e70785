#include "controller/records/properties.h"

#include "base/text.h"
#include "cib/document/values.h"

namespace systole::controller {

std::optional<std::string> property(const cib::Document& document, std::string_view name, LocalTime now) {
  const cib::ClusterProperties properties(document.root(), now);
  const auto value = properties.configured(name);
  return value ? std::optional<std::string>(*value) : std::nullopt;
}

bool property_is(const cib::Document& document, std::string_view name, bool otherwise, LocalTime now) {
  return cib::parse_boolean(property(document, name, now).value_or("")).value_or(otherwise);
}

std::optional<Milliseconds> parse_interval(std::string_view text) { return cib::parse_duration(text); }

std::optional<std::int64_t> parse_number(std::string_view text) { return number_from<std::int64_t>(text); }

}  // namespace systole::controller
