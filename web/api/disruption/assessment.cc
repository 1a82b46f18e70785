#include "web/api/disruption/assessment.h"

#include <algorithm>
#include <iterator>
#include <set>

namespace systole::web {
namespace {

using Grade = cli::Finding::Grade;
using Kind = cli::Finding::Kind;

std::string without_hidden_cause(const cli::Finding& harm, const std::string& subject) {
  switch (harm.kind) {
    case Kind::kNotSurvived:
    case Kind::kNoTakeover:
    case Kind::kWritesWait:
      return subject + " may be down after this change";
    case Kind::kStartHeld:
      return subject + " would stop and could not start again, for a reason that your ACLs hide";
    case Kind::kReplication:
      return subject + " would lose data, because a copy that does not replicate would be promoted";
    case Kind::kNoQuorum:
      return "the nodes that stay would lose quorum";
    case Kind::kPowerOn:
      return fmt::format("a fencing device says that {} is on", subject);
    default:
      return subject + " needs attention, for a reason that your ACLs hide";
  }
}

const char* state_word(crm::PowerReading::State state) {
  using enum crm::PowerReading::State;
  if (state == kNoAnswer) return "no-answer";
  return state == kOn ? "on" : "off";
}

}  // namespace

crm::Assessment visible_part(crm::Assessment assessment, const Sight& sight, Mask& mask) {
  const auto is_hidden = [&](const cli::Finding& finding) {
    return sight.info().find(finding.object) == nullptr && sight.hides(finding.object);
  };
  // The votes and a device's answer are all that does not come from the status section.
  const auto tells_too_much = [&](const cli::Finding& finding) {
    const bool from_status = finding.kind != Kind::kNoQuorum && finding.kind != Kind::kPowerOn;
    return is_hidden(finding) || (from_status && !sight.sees_states()) || sight.is_revealing(finding.text);
  };
  const auto censor = [&](cli::Finding& finding) {
    if (tells_too_much(finding)) {
      if (is_hidden(finding)) finding.object.clear();
      finding.text = without_hidden_cause(finding, finding.object.empty() ? "a service" : finding.object);
    }
    finding.text = mask.text(std::move(finding.text));
    finding.remedy = sight.is_revealing(finding.remedy) ? "" : mask.text(std::move(finding.remedy));
  };
  std::erase_if(assessment.findings, [&](const cli::Finding& finding) {
    return tells_too_much(finding) && (finding.grade != Grade::kWrong || !sight.sees_states());
  });
  std::ranges::for_each(assessment.findings, censor);
  // The harms to hidden services now read alike, and their number is not the user's to know.
  std::set<std::string> told;
  std::erase_if(assessment.findings,
                [&](const cli::Finding& finding) { return !told.insert(finding.text).second; });
  if (assessment.refusal) censor(*assessment.refusal);
  for (crm::PowerReading& reading : assessment.power) {
    const bool hidden = sight.hides(reading.device);
    if (hidden) reading.device = Sight::kHidden;
    reading.detail = hidden ? "" : mask.text(sight.told(std::move(reading.detail)));
  }
  return assessment;
}

cli::Findings harms_of(const crm::Assessment& assessment) {
  cli::Findings harms;
  if (assessment.refusal) harms.push_back(*assessment.refusal);
  std::ranges::copy_if(assessment.findings, std::back_inserter(harms),
                       [](const cli::Finding& each) { return each.grade == Grade::kWrong; });
  return harms;
}

Json assessment_json(const crm::Assessment& assessment) {
  Json harms = Json::array(), power = Json::array();
  for (const cli::Finding& harm : harms_of(assessment))
    harms.push_back(
        {{"kind", harm.kind_name()}, {"object", harm.object}, {"text", harm.text}, {"remedy", harm.remedy}});
  for (const crm::PowerReading& reading : assessment.power)
    power.push_back({{"node", reading.node},
                     {"device", reading.device},
                     {"state", state_word(reading.state)},
                     {"detail", reading.detail}});
  return {{"harms", harms}, {"power", power}};
}

}  // namespace systole::web
