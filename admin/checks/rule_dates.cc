#include "admin/checks/rule_dates.h"

#include <algorithm>
#include <array>

#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "cib/rules/rules.h"
#include "pengine/config/basics.h"

namespace systole::crm {
namespace {

struct CalendarField {
  std::string_view name;
  std::int64_t least = 0, most = 0;
};

constexpr std::array<CalendarField, 10> kCalendarFields = {{{"seconds", 0, 59},
                                                            {"minutes", 0, 59},
                                                            {"hours", 0, 23},
                                                            {"monthdays", 1, 31},
                                                            {"weekdays", 1, 7},
                                                            {"yeardays", 1, 366},
                                                            {"months", 1, 12},
                                                            {"weeks", 1, 53},
                                                            {"years", 1970, 9999},
                                                            {"weekyears", 1970, 9999}}};

// Nothing unless it is all digits.
std::optional<std::int64_t> calendar_number(std::string_view text) {
  if (!all_digits(text)) return std::nullopt;
  return cib::parse_int(text);
}

void check_calendar_field(const std::string& owner, pugi::xml_attribute given, Checked& checked) {
  const std::string_view name = given.name(), value = given.value();
  const auto tell = [&](std::vector<std::string>& list, std::string_view what) {
    list.push_back(fmt::format("{}: date spec {}={} {}", owner, name, value, what));
  };
  const auto* field = std::ranges::find(kCalendarFields, name, &CalendarField::name);
  if (field == kCalendarFields.end()) return tell(checked.warnings, "is not supported and matches any time");
  const auto dash = value.find('-');
  const std::string_view from = value.substr(0, dash),
                         to = dash == std::string_view::npos ? from : value.substr(dash + 1);
  const auto low = from.empty() ? field->least : calendar_number(from);
  const auto high = to.empty() ? field->most : calendar_number(to);
  if (!low || !high || (from.empty() && to.empty()))
    return tell(checked.errors, "is not a number or a range FROM-TO");
  const std::string limits = fmt::format("{} go from {} to {}", name, field->least, field->most);
  if (*low > field->most || *high < field->least) return tell(checked.errors, "never matches: " + limits);
  if (*low > *high)
    return tell(checked.errors, "never matches: a range does not wrap around; join two date specs with `or`");
  if (*low < field->least || *high > field->most) tell(checked.warnings, "is partly out of range: " + limits);
}

void check_date_expression(const std::string& owner, pugi::xml_node expression, Checked& checked) {
  for (const char* limit : {"start", "end"}) {
    if (expression.attribute(limit) && !cib::rules::parse_date(attr(expression, limit)))
      checked.errors.push_back(
          fmt::format("{}: invalid date '{}'; write it like 2026-12-24 or \"2026-12-24 18:00\"", owner,
                      attr(expression, limit)));
  }
  for (const auto field : expression.child("date_spec").attributes())
    if (std::string_view(field.name()) != "id") check_calendar_field(owner, field, checked);
  for (const auto field : expression.child("duration").attributes()) {
    if (std::string_view(field.name()) != "id" && !calendar_number(field.value()))
      checked.errors.push_back(
          fmt::format("{}: the duration {}={} is not a whole number", owner, field.name(), field.value()));
  }
}

}  // namespace

Notes check_rule_dates(const Configuration& configuration) {
  Notes notes;
  walk(configuration.node(), [&](pugi::xml_node part) {
    if (name_of(part) != "date_expression") return;
    auto owner = part;
    while (owner && kind_of(owner) == nullptr) owner = owner.parent();
    const std::string id = object_id(owner ? owner : part);
    Checked checked;
    check_date_expression(id, part, checked);
    checked.add_to(notes, Note::Kind::kRule, id);
  });
  return notes;
}

}  // namespace systole::crm
