#include "pengine/analysis/holdups.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

namespace systole::pengine {
namespace {

struct HoldupWords {
  const char* name;  // As it is stored.
  std::string_view cause, remedy;
};
// In the order of Holdup::Kind.
constexpr std::array<HoldupWords, 5> kHoldupWords{{
    {"unsafe-action", "The plan failed the safety check",
     "This is a fault in Systole's scheduler; please report it. Meanwhile, stop or ban the named resource, "
     "or "
     "change its constraints, so that the action is not planned"},
    {"cycle", "The DC has stopped because its plans undo each other. Left undone",
     "Look for promotion scores or other node attributes that an agent changes back and forth (crm_mon -A1), "
     "and for constraints, utilization or rules that contradict each other (crm explain RESOURCE). The DC "
     "resumes at the next change or failure"},
    {"no-progress", "The DC has stopped because the same plan keeps coming back. Left undone",
     "Find out why the actions are planned: crm explain RESOURCE. The DC resumes at the next change or "
     "failure"},
    {"fencing-abandoned", "The DC has given up fencing because stonith-max-attempts is reached. Not fenced",
     "Repair the fencing device, or switch the node off and run: crm cluster start-without NODE. The DC "
     "tries "
     "again at the next change"},
    {"other", "The DC has left work undone", "The DC's log has the details"},
}};

const HoldupWords& words_of(Holdup::Kind kind) { return kHoldupWords.at(static_cast<std::size_t>(kind)); }

Holdup::Kind holdup_kind(std::string_view name) {
  for (std::size_t i = 0; i < kHoldupWords.size(); ++i)
    if (name == kHoldupWords.at(i).name) return static_cast<Holdup::Kind>(i);
  return Holdup::Kind::kOther;
}

}  // namespace

std::string holdups_xml(const HoldupReport& report) {
  pugi::xml_document xml;
  pugi::xml_node list = xml.append_child(kHoldupList);
  list.append_attribute("dc") = report.dc.c_str();
  list.append_attribute("incarnation") = report.incarnation.c_str();
  if (!report.input.empty()) list.append_attribute("input") = report.input.c_str();
  int number = 0;
  for (const Holdup& holdup : report.holdups) {
    pugi::xml_node entry = list.append_child("holdup");
    entry.append_attribute("id") = fmt::format("holdup-{}", ++number).c_str();
    entry.append_attribute("kind") = words_of(holdup.kind).name;
    entry.append_attribute("detail") = holdup.detail.c_str();
  }
  return cib::to_xml(list);
}

HoldupReport read_holdups(const cib::Document& document) {
  const pugi::xml_node status = document.section("status"), list = status.child(kHoldupList);
  if (!list) return {};
  HoldupReport report{.dc = list.attribute("dc").value(),
                      .incarnation = list.attribute("incarnation").value(),
                      .input = list.attribute("input").value()};
  const pugi::xml_node dc =
      status.find_child_by_attribute("node_state", "id", document.root().attribute("dc-uuid").value());
  if (report.dc != dc.attribute("uname").value() || report.incarnation != dc.attribute("incarnation").value())
    return {};
  for (const pugi::xml_node entry : list.children("holdup"))
    report.holdups.push_back(
        {holdup_kind(entry.attribute("kind").value()), entry.attribute("detail").value()});
  return report;
}

std::string holdup_cause(const Holdup& holdup) {
  return fmt::format("{}: {}", words_of(holdup.kind).cause, holdup.detail);
}

std::string holdup_remedy(const Holdup& holdup, const HoldupReport& report) {
  const std::string_view remedy = words_of(holdup.kind).remedy;
  if (report.input.empty()) return std::string(remedy);
  return fmt::format("{}. The scheduler's input is saved as {} on {}", remedy, report.input, report.dc);
}

}  // namespace systole::pengine
