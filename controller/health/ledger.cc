#include "controller/health/ledger.h"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <pugixml.hpp>
#include <sstream>
#include <tuple>

#include "base/bytes.h"
#include "base/stored_format.h"

namespace systole::controller::health {
namespace {

constexpr StoredFormat kIncidentsFormat{"record of health alerts", 1};
constexpr std::array<std::pair<const char*, std::string Finding::*>, 6> kFindingTexts{
    {{"area", &Finding::area},
     {"kind", &Finding::kind},
     {"object", &Finding::object},
     {"host", &Finding::host},
     {"text", &Finding::text},
     {"remedy", &Finding::remedy}}};

std::optional<WallTime> time_of(pugi::xml_attribute milliseconds) {
  constexpr long long kLatest = std::chrono::duration_cast<Milliseconds>(Duration::max()).count() / 2;
  if (!milliseconds) return std::nullopt;
  return WallTime(Milliseconds(std::clamp(milliseconds.as_llong(), 0LL, kLatest)));
}

void advance_incident(Incident& incident, const Incident& other) {
  if (other.until) incident.until = std::min(*other.until, incident.until.value_or(*other.until));
  for (const auto& [recipient, told] : other.recipients)
    incident.recipients[recipient] = std::max(incident.recipients[recipient], told);
  for (const auto& [subject, effect] : other.effects)
    incident.effects.try_emplace(subject, effect).first->second.over |= effect.over;
  if (incident.finding.text.empty()) incident.finding = other.finding;
}

bool comes_before(const Incident* a, const Incident* b) {
  const auto order = [](const Incident* each) {
    return std::tuple(!each->until, each->until, each->finding.since, std::string_view(each->id));
  };
  return order(a) < order(b);
}

}  // namespace

bool is_settled(const Incident& incident) {
  return incident.until &&
         std::ranges::all_of(incident.recipients, [](const auto& each) { return each.second == Told::kEnd; });
}

std::string incidents_text(std::span<const Incident* const> incidents) {
  pugi::xml_document document;
  pugi::xml_node root = document.append_child("incidents");
  root.append_attribute("format") = kIncidentsFormat.newest;
  for (const Incident* incident : incidents) {
    pugi::xml_node element = root.append_child("incident");
    element.append_attribute("id") = incident->id.c_str();
    for (const auto& [name, text] : kFindingTexts)
      if (const std::string& value = incident->finding.*text; !value.empty())
        element.append_attribute(name) = value.c_str();
    for (const auto& [name, time] : {std::pair("since", incident->finding.since), {"until", incident->until}})
      if (time) element.append_attribute(name) = to_ms(time->time_since_epoch());
    for (const auto& [recipient, told] : incident->recipients) {
      pugi::xml_node child = element.append_child("recipient");
      child.append_attribute("id") = recipient.c_str();
      child.append_attribute("told") = static_cast<int>(told);
    }
    for (const auto& [subject, effect] : incident->effects) {
      pugi::xml_node child = element.append_child("effect");
      child.append_attribute("subject") = subject.c_str();
      child.append_attribute("object") = effect.object.c_str();
      if (effect.over) child.append_attribute("over") = true;
    }
  }
  std::ostringstream text;
  document.save(text, "", pugi::format_raw | pugi::format_no_declaration);
  return std::move(text).str();
}

Result<std::vector<Incident>> parse_incidents(std::string_view text) {
  pugi::xml_document document;
  const bool parsed =
      document.load_buffer(text.data(), text.size(), pugi::parse_default, pugi::encoding_utf8);
  const pugi::xml_node root = document.child("incidents");
  const std::uint64_t format = root.attribute("format").as_ullong();
  if (!parsed || format < 1) return fail(Errc::kParse, "The record of health alerts is damaged");
  if (auto known = kIncidentsFormat.check("in the journal", format); !known) return fail(known.error());
  std::vector<Incident> incidents;
  for (const pugi::xml_node element : root.children("incident")) {
    Incident& incident = incidents.emplace_back();
    incident.id = element.attribute("id").value();
    for (const auto& [name, member] : kFindingTexts)
      incident.finding.*member = element.attribute(name).value();
    incident.finding.since = time_of(element.attribute("since"));
    incident.until = time_of(element.attribute("until"));
    if (incident.id.empty() || !incident.finding.since)
      return fail(Errc::kParse, "The record of health alerts has an incident without an id or a beginning");
    for (const pugi::xml_node child : element.children("recipient"))
      incident.recipients[child.attribute("id").value()] =
          static_cast<Told>(std::min(child.attribute("told").as_uint(), static_cast<unsigned>(Told::kEnd)));
    for (const pugi::xml_node child : element.children("effect"))
      incident.effects[child.attribute("subject").value()] = {child.attribute("object").value(),
                                                              child.attribute("over").as_bool()};
  }
  return incidents;
}

std::size_t Ledger::merge(std::vector<Incident> incidents) {
  for (Incident& news : incidents) {
    const auto known = incidents_.find(news.id);
    if (known != incidents_.end()) advance_incident(known->second, news);
    Incident& incident =
        known != incidents_.end() ? known->second : (incidents_[std::string(news.id)] = std::move(news));
    if (!is_settled(incident)) continue;
    incident.finding.text = incident.finding.remedy = {};
    incident.effects.clear();
  }
  keep_newest(true, kMostSettled);
  return keep_newest(false, kMostUnsettled);
}

std::size_t Ledger::keep_newest(bool settled, std::size_t most) {
  if (incidents_.size() <= most) return 0;
  std::vector<std::pair<std::int64_t, std::string>> ended;
  for (const auto& [id, incident] : incidents_)
    if (incident.until && is_settled(incident) == settled)
      ended.emplace_back(to_ms(incident.until->time_since_epoch()), id);
  if (ended.size() <= most) return 0;
  std::ranges::sort(ended);
  ended.resize(ended.size() - most);
  for (const auto& [until, id] : ended) incidents_.erase(id);
  return ended.size();
}

std::vector<const Incident*> Ledger::all() const {
  std::vector<const Incident*> incidents;
  incidents.reserve(incidents_.size());
  for (const auto& [id, incident] : incidents_) incidents.push_back(&incident);
  return incidents;
}

std::vector<const Incident*> Ledger::ongoing() const {
  std::vector<const Incident*> incidents = all();
  std::erase_if(incidents, [](const Incident* each) { return each->until.has_value(); });
  return incidents;
}

const Incident* Ledger::find(const std::string& id) const {
  const auto found = incidents_.find(id);
  return found == incidents_.end() ? nullptr : &found->second;
}

std::vector<const Incident*> Ledger::owed_to(const std::string& recipient) const {
  std::map<std::string, const Incident*> first_of_subject;
  for (const auto& [id, incident] : incidents_) {
    const auto told = incident.recipients.find(recipient);
    if (told == incident.recipients.end() || told->second >= (incident.until ? Told::kEnd : Told::kBeginning))
      continue;
    const Incident*& first = first_of_subject[incident.finding.subject()];
    if (first == nullptr || comes_before(&incident, first)) first = &incident;
  }
  std::vector<const Incident*> owed;
  owed.reserve(first_of_subject.size());
  for (const auto& [subject, incident] : first_of_subject) owed.push_back(incident);
  std::ranges::stable_sort(owed, {}, [](const Incident* each) { return each->finding.since; });
  return owed;
}

std::uint64_t Ledger::digest() const {
  const std::string text = incidents_text(all());
  return std::uint64_t{text.size()} << 32U | ::crc32_z(0, as_bytes(text).data(), text.size());
}

}  // namespace systole::controller::health
