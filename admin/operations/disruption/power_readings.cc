#include "admin/operations/disruption/power_readings.h"

#include <fmt/format.h>

#include <algorithm>

#include "admin/session/fence_requests.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

PowerReading reading_of(const std::string& node, const ipc::FenceCheck::Device& device) {
  using Reading = ipc::FenceCheck::Reading;
  PowerReading result{node, device.id()};
  const auto said = [&](Reading::State state) {
    return std::ranges::count(device.readings(), state, &Reading::state) > 0;
  };
  // Such a device says "on" while the node has access to the storage, or has not been told to reset itself.
  if (device.fabric() || device.not_power())
    result.detail = "it does not read the node's power";
  else if (device.miswired())
    result.detail = "it has switched another node off in its place";
  else if (said(Reading::ON))
    result.state = PowerReading::State::kOn;
  else if (said(Reading::OFF))
    result.state = PowerReading::State::kOff;
  else if (said(Reading::REACHABLE) || said(Reading::UNTESTED))
    result.detail = "its agent cannot read the power state";
  else
    result.detail =
        device.readings().empty() ? "no member could ask it in time" : device.readings(0).message();
  return result;
}

cli::Finding power_on_finding(const PowerReading& reading) {
  return {cli::Finding::Grade::kWrong,
          "fencing",
          cli::printable(fmt::format("{}, so {} probably runs the services and has the newest data",
                                     reading.text(), reading.node)),
          cli::printable(
              fmt::format("look at {} itself, and repair the network between the nodes", reading.node)),
          cli::Finding::Kind::kPowerOn,
          reading.node};
}

}  // namespace

std::string PowerReading::text() const {
  return cli::printable(state == State::kNoAnswer ? fmt::format("{} does not say whether {} is on{}", device,
                                                                node, detail.empty() ? "" : ": " + detail)
                                                  : fmt::format("{} says that {} is {}", device, node,
                                                                state == State::kOn ? "on" : "off"));
}

std::vector<PowerReading> readings_of(const ipc::FenceCheck& check) {
  std::vector<PowerReading> readings;
  const auto add = [&](const std::string& node, const ipc::FenceCheck::Device& device) {
    const auto is_same = [&](const PowerReading& each) {
      return each.node == node && each.device == device.id();
    };
    if (std::ranges::none_of(readings, is_same)) readings.push_back(reading_of(node, device));
  };
  for (const auto* targets : {&check.targets(), &check.remote_targets()})
    for (const ipc::FenceCheck::Target& target : *targets)
      for (const ipc::FenceCheck::Level& level : target.levels())
        for (const ipc::FenceCheck::Device& device : level.devices()) add(target.node(), device);
  return readings;
}

void read_power(cli::Session& session, const std::vector<ConfirmOff>& nodes, Assessment& assessment) {
  constexpr Milliseconds kForOne{4000}, kLeastForOne{2000};
  for (const ConfirmOff& off : nodes) {
    const auto check = cli::read_power(session, off.node, nodes.size() <= 2 ? kForOne : kLeastForOne);
    if (!check) {
      assessment.findings.push_back({cli::Finding::Grade::kNote, "fencing",
                                     cli::printable(fmt::format("It is not known whether {} has power: {}",
                                                                off.node, check.error().message)),
                                     "", cli::Finding::Kind::kUnknown, off.node});
      continue;
    }
    const std::vector<PowerReading> readings = readings_of(*check);
    assessment.power.insert(assessment.power.end(), readings.begin(), readings.end());
    const auto on = std::ranges::find(readings, PowerReading::State::kOn, &PowerReading::state);
    if (on == readings.end()) continue;
    if (off.unless_on && !assessment.refusal)
      assessment.refusal = power_on_finding(*on);
    else
      assessment.findings.push_back(power_on_finding(*on));
  }
}

}  // namespace systole::crm
