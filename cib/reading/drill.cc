#include "cib/reading/drill.h"

#include <array>

#include "base/text.h"
#include "cib/reading/named_words.h"
#include "cib/reading/nodes.h"

namespace systole::cib::drill {

// These are static, because named_words.h would not find them in an unnamed namespace.
static const auto& names_of(Failure /*tag*/) {
  static constexpr std::array kNames{"kill", "fence", "cut"};
  return kNames;
}

static const auto& names_of(Report::Stage /*tag*/) {
  static constexpr std::array kNames{"began", "passed", "failed"};
  return kNames;
}

static void each_field(named_words::Is<Report> auto& v, const auto& visit) {
  visit("id", v.id);
  visit("failure", v.failure);
  visit("node", v.node);
  visit("resource", v.resource);
  visit("stage", v.stage);
  visit("result", v.result);
}

const char* name_of(Failure failure) { return names_of(failure).at(static_cast<std::size_t>(failure)); }

std::optional<Failure> failure_named(std::string_view name) {
  Failure failure{};
  return named_words::parse(name, failure) ? std::optional(failure) : std::nullopt;
}

std::string Report::text() const { return named_words::words_of(*this); }
std::optional<Report> Report::from(std::string_view text) { return named_words::from_words<Report>(text); }

std::string attribute_value(std::int64_t until, const std::optional<Report>& report) {
  return std::to_string(until) + (report ? " " + report->text() : "");
}

std::optional<Hold> read(const Document& document) {
  std::optional<Hold> last;
  for (const pugi::xml_node state : all_node_states(document)) {
    const std::string_view value = transient_value(state, kAttribute);
    const auto until = leading_number<std::int64_t>(value);
    if (!state.attribute("remote_node").as_bool() && until > (last ? last->until : 0))
      last = {state.attribute("uname").value(), until, Report::from(value)};
  }
  return last;
}

}  // namespace systole::cib::drill
