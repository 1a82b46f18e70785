#include "cib/reading/roll.h"

#include <array>

#include "cib/reading/named_words.h"
#include "cib/reading/nodes.h"

namespace systole::cib::roll {

using named_words::Is;

// These are static, because named_words.h would not find them in an unnamed namespace.
static const auto& names_of(Phase /*tag*/) {
  static constexpr std::array kNames{"checking", "emptying", "away", "failed", "syncing"};
  return kNames;
}

static void each_field(Is<Record> auto& v, const auto& visit) {
  visit("id", v.id);
  visit("nodes", v.nodes);
  visit("turn", v.turn);
  visit("phase", v.phase);
  visit("since", v.since);
  visit("limit", v.limit);
  visit("holds-standby", v.holds_standby);
  visit("standby-before", v.standby_before);
  visit("transient-standby", v.transient_standby);
  visit("runs-command", v.runs_command);
  visit("reboots", v.reboots);
  visit("halted", v.halted);
}

static void each_field(Is<Report> auto& v, const auto& visit) {
  visit("id", v.id);
  visit("phase", v.phase);
  visit("finished", v.finished);
  visit("waits-for", v.waits_for);
}

static void each_field(Is<Outcome> auto& v, const auto& visit) {
  visit("complete", v.complete);
  visit("ended", v.ended);
  visit("last", v.last);
}

const char* name_of(Phase phase) { return names_of(phase).at(static_cast<std::size_t>(phase)); }

std::string Record::text() const { return named_words::words_of(*this); }
std::string Report::text() const { return named_words::words_of(*this); }
std::string Outcome::text() const { return named_words::words_of(*this); }

std::optional<Record> Record::from(std::string_view text) {
  auto record = named_words::from_words<Record>(text);
  return record && !record->id.empty() && record->turn < record->nodes.size() ? record : std::nullopt;
}
std::optional<Report> Report::from(std::string_view text) { return named_words::from_words<Report>(text); }
std::optional<Outcome> Outcome::from(std::string_view text) {
  auto outcome = named_words::from_words<Outcome>(text);
  return outcome && outcome->last ? outcome : std::nullopt;
}

pugi::xml_node property(const Document& document) {
  return pair_in_sets(document.section("crm_config"), kProperty);
}

std::optional<Record> read(const Document& document) {
  return Record::from(property(document).attribute("value").value());
}

std::optional<Report> read_report(const Document& document, const std::string& node) {
  return Report::from(transient_value(node_state(document, node), kReportAttribute));
}

std::optional<Outcome> newest_outcome(const Document& document) {
  std::optional<Outcome> newest;
  for (const pugi::xml_node state : all_node_states(document))
    if (auto own = Outcome::from(transient_value(state, kOutcomeAttribute));
        own && (!newest || own->ended > newest->ended))
      newest = std::move(own);
  return newest;
}

}  // namespace systole::cib::roll
