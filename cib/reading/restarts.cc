#include "cib/reading/restarts.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.h"

namespace systole::cib::restarts {
namespace {

constexpr std::array<std::string_view, 3> kStates{"goes-on", "paused", "halted"};

// Every attribute is written, even an empty one, because a note is stored by merging it into the last one.
std::string element(const char* name, std::initializer_list<std::pair<const char*, std::string>> attributes) {
  pugi::xml_document xml;
  pugi::xml_node note = xml.append_child(name);
  for (const auto& [key, value] : attributes) note.append_attribute(key) = value.c_str();
  return to_xml(note);
}

std::string words_of(const Rollout::Nodes& nodes) { return fmt::to_string(fmt::join(nodes, " ")); }

Rollout::Nodes nodes_in(pugi::xml_node note, const char* name) {
  return {std::from_range, split(note.attribute(name).value())};
}

std::int64_t time_in(pugi::xml_node note, const char* name) {
  return std::clamp<std::int64_t>(note.attribute(name).as_llong(), 0, UINT32_MAX);
}

Rollout rollout_in(pugi::xml_node note) {
  const auto* state = std::ranges::find(kStates, note.attribute("state").value());
  return {.clone = note.attribute("clone").value(),
          .version = note.attribute("version").value(),
          .asked = time_in(note, "asked"),
          .since = time_in(note, "since"),
          .excused = nodes_in(note, "excused"),
          .tried = nodes_in(note, "tried"),
          .turn = note.attribute("turn").value(),
          .state = static_cast<Rollout::State>(state == kStates.end() ? 0 : state - kStates.begin()),
          .reason = note.attribute("reason").value(),
          .waiting = nodes_in(note, "waiting"),
          .renewed = nodes_in(note, "renewed")};
}

}  // namespace

std::string Request::xml() const {
  return element(kRequest, {{"id", id},
                            {"instance", instance},
                            {"node", node},
                            {"subject", subject},
                            {"asked", std::to_string(asked)},
                            {"rolling", rolling ? "true" : "false"}});
}

std::string Rollout::xml() const {
  return element(kRollout, {{"id", id()},
                            {"clone", clone},
                            {"version", version},
                            {"asked", std::to_string(asked)},
                            {"since", std::to_string(since)},
                            {"excused", words_of(excused)},
                            {"tried", words_of(tried)},
                            {"turn", turn},
                            {"state", std::string(kStates.at(std::to_underlying(state)))},
                            {"reason", reason},
                            {"waiting", words_of(waiting)},
                            {"renewed", words_of(renewed)}});
}

const Rollout* Notes::rollout_of(std::string_view clone) const {
  const auto found = std::ranges::find(rollouts, clone, &Rollout::clone);
  return found == rollouts.end() ? nullptr : &*found;
}

Notes read(const Document& document) {
  Notes notes;
  const pugi::xml_node status = document.section("status");
  for (const pugi::xml_node note : status.children(kRequest))
    notes.requests.push_back({.id = note.attribute("id").value(),
                              .instance = note.attribute("instance").value(),
                              .node = note.attribute("node").value(),
                              .subject = note.attribute("subject").value(),
                              .asked = time_in(note, "asked"),
                              .rolling = note.attribute("rolling").as_bool()});
  for (const pugi::xml_node note : status.children(kRollout)) notes.rollouts.push_back(rollout_in(note));
  return notes;
}

Notes Notes::after(const std::vector<std::string>& written, const std::vector<std::string>& erased) const {
  Document document = Document::empty();
  for (const Request& request : requests) put(document, request.xml());
  for (const Rollout& rollout : rollouts) put(document, rollout.xml());
  for (const std::string& id : erased) erase(document, id);
  for (const std::string& note : written) put(document, note);
  return read(document);
}

void put(Document& document, const std::string& xml) {
  pugi::xml_document note;
  note.load_string(xml.c_str());
  erase(document, note.first_child().attribute("id").value());
  document.section("status").append_copy(note.first_child());
}

void erase(Document& document, const std::string& id) {
  pugi::xml_node status = document.section("status");
  for (const char* name : {kRequest, kRollout})
    status.remove_child(status.find_child_by_attribute(name, "id", id.c_str()));
}

std::string path_of(const std::string& id) {
  return fmt::format("/cib/status/{0}[@id='{2}'] | /cib/status/{1}[@id='{2}']", kRequest, kRollout, id);
}

}  // namespace systole::cib::restarts
