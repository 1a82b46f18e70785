#include "cli/fencing/check_report.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>

#include "admin/findings/config/sbd_disks.h"
#include "admin/findings/fence_devices.h"
#include "admin/findings/outage.h"
#include "admin/session/plain_answers.h"
#include "base/shell_quoted.h"
#include "base/text.h"
#include "cib/fencing/sbd_report.h"
#include "cli/tool/output.h"
#include "report/format/json_line.h"
#include "report/status/fencing_words.h"

namespace systole::cli {
namespace {

using FenceCheck = ipc::FenceCheck;
using Reading = FenceCheck::Reading;

const char* reading_word(const Reading& reading) {
  switch (reading.state()) {
    case Reading::ON:
      return "on";
    case Reading::OFF:
      return "off";
    case Reading::REACHABLE:
      return "reachable";
    case Reading::UNTESTED:
      return "untested";
    default:
      return "failed";
  }
}

// A running node that reads as off is not on that outlet.
bool reads_wrong(const FenceCheck::Target& target, const Reading& reading) {
  return target.member() && reading.state() == Reading::OFF;
}

// The members that got a usable answer from every device of some level.
std::set<std::string> able_members(const FenceCheck::Target& target) {
  std::set<std::string> able;
  for (const FenceCheck::Level& level : target.levels()) {
    std::map<std::string, int> devices;
    for (const FenceCheck::Device& device : level.devices()) {
      for (const Reading& reading : device.readings()) {
        if (reading.state() == Reading::FAILED || reads_wrong(target, reading) || device.miswired()) continue;
        if (++devices[reading.from()] == level.devices_size()) able.insert(reading.from());
      }
    }
  }
  return able;
}

bool is_hypervisor_agent(std::string_view agent) {
  constexpr std::array<std::string_view, 8> kPrefixes{"fence_virsh",  "fence_virt",      "fence_xvm",
                                                      "fence_vmware", "fence_xenapi",    "fence_pve",
                                                      "fence_vbox",   "external/libvirt"};
  return std::ranges::any_of(kPrefixes, [&](std::string_view prefix) { return agent.starts_with(prefix); });
}

class CheckJudge {
 public:
  CheckJudge(const FenceCheck& check, const cib::Document* document, LocalTime now)
      : check_(check), document_(document) {
    if (document != nullptr) paths_.emplace(*document, now);
  }

  std::vector<Finding> run() {
    area_ = "cluster";
    if (!check_.enabled())
      wrong("fencing is disabled: a lost node's resources may run twice",
            "crm configure property stonith-enabled=true");
    for (const ipc::NodeAnswer& member : check_.members()) {
      if (member.state() == ipc::NodeAnswer::DONE) continue;
      note(fmt::format("{} was not asked: {}", member.node(), member.message()));
      not_asked_.insert(member.node());
    }
    for (const std::string& conflict : check_.conflicts()) wrong(conflict, "change one of these settings");
    for (const FenceCheck::Target& target : check_.targets()) judge(target);
    if (paths_) judge_records();
    return std::move(findings_);
  }

 private:
  // The readings are newer than a recorded failure, so they decide whether the device is wrong.
  void judge_records() {
    area_ = "cluster";
    for (const Finding& each : device_failure_findings(*paths_, *document_))
      if (asked_.contains(each.object))
        note(each.text,
             "the failure is cleaned up in a moment on each member that reads the device well above");
    Findings wiring = shared_machine_findings(*paths_);
    append(wiring, several_feed_findings(*paths_));
    for (const Finding& each : wiring)
      if (std::ranges::any_of(each.fixes, [this](const Fix& fix) { return asked_.contains(fix.object); }))
        wrong(each.text, each.remedy);
  }

  // Whether the device fails from a member for a node that it reads from another.
  bool fails_from_some(const std::string& id) const {
    for (const FenceCheck::Target& target : check_.targets()) {
      for (const FenceCheck::Level& level : target.levels()) {
        for (const FenceCheck::Device& device : level.devices()) {
          const auto failed = std::ranges::count(device.readings(), Reading::FAILED, &Reading::state);
          if (device.id() == id && failed > 0 && failed < device.readings_size()) return true;
        }
      }
    }
    return false;
  }

  // Each hypervisor's device names all guests that can migrate, and finds only those that it runs now.
  // Returns the device that finds the node in place of this one; empty if this is no such set-up.
  std::string other_hypervisor(const FenceCheck::Target& target, const FenceCheck::Device& device) const {
    if (!paths_ || !is_hypervisor_agent(device.agent()) ||
        !paths_->registry().topology_of(target.node()).empty() ||
        std::ranges::count(paths_->failures(), device.id(), &pengine::DeviceFailure::device) > 0)
      return {};
    const auto& devices = paths_->registry().devices;
    const auto configured = devices.find(device.id());
    if (configured == devices.end() ||
        configured->second.hosts.size() + configured->second.host_map.size() < 2 ||
        fails_from_some(device.id()))
      return {};
    for (const FenceCheck::Level& level : target.levels())
      for (const FenceCheck::Device& other : level.devices())
        if (other.agent() == device.agent() && other.outlet() == device.outlet() && !other.miswired() &&
            std::ranges::any_of(other.readings(), [&](const Reading& reading) {
              return reading.state() == Reading::ON && reading.from() != target.node();
            }))
          return other.id();
    return {};
  }

  void wrong(const std::string& text, const std::string& remedy) {
    findings_.push_back({Finding::Grade::kWrong, printable(area_), printable(text), printable(remedy)});
  }
  void note(const std::string& text, const std::string& remedy = {}) {
    findings_.push_back({Finding::Grade::kNote, printable(area_), printable(text), printable(remedy)});
  }

  void judge(const FenceCheck::Target& target) {
    area_ = target.node();
    judge_reach(target);
    std::set<std::string> seen;
    for (const FenceCheck::Level& level : target.levels()) {
      for (const FenceCheck::Device& device : level.devices())
        if (seen.insert(device.id()).second) judge_device(target, device);
    }
    for (const std::string& conflict : target.conflicts()) {
      // A node may be left without a watchdog on purpose; judge_reach() says if it then has no way at all.
      if (conflict == target.watchdog_problem())
        note(conflict);
      else
        wrong(conflict, "change one of these settings");
    }
    if (auto slow = slow_device_finding(target, area_)) findings_.push_back(std::move(*slow));
  }

  void judge_reach(const FenceCheck::Target& target) {
    std::set<std::string> able = able_members(target);
    const bool itself = able.erase(target.node()) > 0;
    if (!able.empty()) return;
    if (target.watchdog_ms() > 0) {
      if (!target.levels().empty()) note(fmt::format("only its watchdog can fence {}", target.node()));
    } else if (target.levels().empty()) {
      wrong(fmt::format("no device can fence {}", target.node()),
            "configure one, or check pcmk_host_list, pcmk_host_map and the fencing topology");
    } else {
      const bool others_missing = not_asked_.size() > not_asked_.count(target.node());
      wrong(itself ? fmt::format("only {0} itself reaches its devices, which does not help when {0} fails",
                                 target.node())
                   : fmt::format("no member reaches a working device for {}", target.node()),
            fmt::format("check the devices, the network to them and their location constraints{}",
                        others_missing ? "; a node that was not asked may reach them" : ""));
    }
  }

  void judge_device(const FenceCheck::Target& target, const FenceCheck::Device& device) {
    std::map<std::string, std::vector<std::string>> failures;  // Members by message.
    bool off = false, untested = false;
    for (const Reading& reading : device.readings()) {
      // Many BMCs cannot be reached from their own host, and need not be.
      if (reading.state() == Reading::FAILED && reading.from() != target.node())
        failures[fmt::format("{}", fmt::join(split(reading.message(), "\r\n"), " "))].push_back(
            reading.from());
      off = off || reads_wrong(target, reading);
      untested = untested || reading.state() == Reading::UNTESTED;
    }
    asked_.insert(device.id());
    const std::string holder = failures.empty() ? "" : other_hypervisor(target, device);
    for (const auto& [message, members] : failures) {
      const std::string text =
          fmt::format("{} fails from {}: {}", device.id(), fmt::join(members, ", "), message);
      if (device.agent() == cib::fencing::kSbdAgent)
        wrong(text, fmt::format("check the disks, and that the daemon of {} or sbd reads its slots",
                                target.node()));
      else if (holder.empty())
        wrong(text,
              fmt::format("check its address and credentials, and that it knows {} as {}; pcmk_host_map "
                          "gives a node another name",
                          target.node(), device.outlet()));
      else
        note(text, fmt::format("{} finds {}, so this is expected if the node is a guest that runs there now",
                               holder, target.node()));
    }
    if (off) {
      wrong(fmt::format("{} reports outlet {} as off, but {} is running", device.id(), device.outlet(),
                        target.node()),
            device.fabric() ? "stonith_admin --unfence " + shell_quoted(target.node())
                            : "check the cables and pcmk_host_map");
    }
    if (device.miswired())
      wrong(fmt::format("{} is not used for {}: an earlier fencing showed that it is miswired", device.id(),
                        target.node()),
            "see crm fencing history; correct the cables, its address or pcmk_host_map, then run: crm "
            "fencing cleanup");
    if (untested)
      note(fmt::format("{} has neither status nor monitor, so it was not tested", device.id()),
           (target.remote() ? "stonith_admin --reboot " : "crm fencing check --fire ") +
               shell_quoted(target.node()));
    const auto [first, added] = outlets_.try_emplace({device.id(), device.outlet()}, target.node());
    if (!added)
      wrong(fmt::format("{} uses outlet {} for both {} and {}", device.id(), device.outlet(), first->second,
                        target.node()),
            "check pcmk_host_map");
  }

  const FenceCheck& check_;
  const cib::Document* document_;
  std::optional<pengine::FencingPaths> paths_;
  std::set<std::string> asked_;  // Devices.
  std::string area_;
  std::set<std::string> not_asked_;
  std::map<std::pair<std::string, std::string>, std::string> outlets_;  // Nodes by device and outlet.
  std::vector<Finding> findings_;
};

// The daemon's forecast takes the configured devices to work. The readings may have shown that they do not.
FenceCheck as_read(FenceCheck check) {
  const auto asked = [](const ipc::NodeAnswer& member) { return member.state() == ipc::NodeAnswer::DONE; };
  if (!std::ranges::all_of(check.members(), asked)) return check;
  for (FenceCheck::Target& target : *check.mutable_targets()) {
    std::set<std::string> able = able_members(target);
    able.erase(target.node());
    if (target.has_forecast() && !target.levels().empty() && able.empty()) target.mutable_forecast()->Clear();
  }
  return check;
}

bool has_a_way(const FenceCheck::Target& target) { return target.fencing_ms() > 0; }

std::string target_text(const FenceCheck& check, const FenceCheck::Target& target) {
  std::string text = fmt::format("{}{}\n", target.node(),
                                 !target.remote()  ? (target.member() ? "" : " (not a member)")
                                 : target.member() ? " (remote node)"
                                                   : " (remote node, not connected)");
  int number = 0;
  for (const FenceCheck::Level& level : target.levels()) {
    std::string label = fmt::format("level {}", ++number);
    for (const FenceCheck::Device& device : level.devices()) {
      std::vector<std::string> readings;
      for (const Reading& reading : device.readings())
        readings.push_back(fmt::format("{}: {}", reading.from(), reading_word(reading)));
      text += fmt::format("  {:<10} {} ({}, outlet {})  from {}\n", std::exchange(label, "  and"),
                          device.id(), device.agent(), device.outlet(),
                          readings.empty() ? "no member" : fmt::format("{}", fmt::join(readings, ", ")));
    }
  }
  if (target.watchdog_ms() > 0)
    text += fmt::format("  watchdog   armed; fences within {}\n", tenths_text(target.watchdog_ms()));
  if (const std::string outage = outage_text(check, target); !outage.empty())
    text += fmt::format("  expected   {}\n", outage);
  if (const std::string why = why_no_recovery(check, target); !why.empty() && has_a_way(target))
    return printable_lines(text + fmt::format("  expected   no recovery: {}\n", why));
  if (!has_a_way(target))
    return printable_lines(text + "  worst case no recovery without stonith_admin --confirm\n");
  if (target.remote())
    return printable_lines(text + fmt::format("  worst case {} to fence, after its connection has failed\n",
                                              tenths_text(target.fencing_ms())));
  return printable_lines(text +
                         fmt::format("  worst case {} until recovery starts: {} to notice, {} to fence\n",
                                     tenths_text(check.detection_ms() + target.fencing_ms()),
                                     tenths_text(check.detection_ms()), tenths_text(target.fencing_ms())));
}

OrderedJson number_if(bool known, std::uint64_t number) {
  return known ? OrderedJson(number) : OrderedJson();
}

OrderedJson device_json(const FenceCheck::Device& device) {
  const auto reading_json = [](const Reading& r) {
    return OrderedJson{
        {"from", r.from()}, {"state", reading_word(r)}, {"message", r.message()}, {"took_ms", r.took_ms()}};
  };
  return {{"id", device.id()},
          {"agent", device.agent()},
          {"outlet", device.outlet()},
          {"miswired", device.miswired()},
          {"readings", json_array(device.readings(), reading_json)}};
}

OrderedJson expected_json(const FenceCheck& check, const FenceCheck::Target& target) {
  const auto outage = expected_outage(check, target);
  if (!outage) return nullptr;
  const FenceCheck::Forecast& forecast = target.forecast();
  return {{"least_ms", outage->least},
          {"most_ms", outage->most},
          {"complete", outage->complete},
          {"notice_ms", check.usual_detection_ms()},
          {"executor", forecast.executor()},
          {"wait", wait_name(plain_wait(forecast.wait()))},
          {"device_ms", number_if(forecast.measured(), forecast.device_ms())},
          {"too_slow", forecast.too_slow()}};
}

OrderedJson target_json(const FenceCheck& check, const FenceCheck::Target& target) {
  std::set<std::string> able = able_members(target);
  able.erase(target.node());
  const auto level_json = [](const FenceCheck::Level& level) {
    return json_array(level.devices(), device_json);
  };
  return {{"name", target.node()},
          {"member", target.member() && !target.remote()},
          {"remote", target.remote()},
          {"fenceable_from", able},
          {"levels", json_array(target.levels(), level_json)},
          {"watchdog_ms", number_if(target.watchdog_ms() > 0, target.watchdog_ms())},
          {"worst_case_ms",
           number_if(has_a_way(target) && !target.remote(), check.detection_ms() + target.fencing_ms())},
          {"expected", expected_json(check, target)}};
}

}  // namespace

std::vector<Finding> check_findings(const ipc::FenceCheck& check, const cib::Document* document,
                                    LocalTime now) {
  std::vector<Finding> findings = CheckJudge(check, document, now).run();
  std::vector<std::string> members;
  for (const ipc::NodeAnswer& member : check.members())
    if (member.state() != ipc::NodeAnswer::ABSENT) members.push_back(member.node());
  if (document != nullptr) append(findings, sbd_disk_findings(*document, now, members));
  return findings;
}

bool any_wrong(const std::vector<Finding>& findings) {
  return std::ranges::count(findings, Finding::Grade::kWrong, &Finding::grade) > 0;
}

std::string check_text(const ipc::FenceCheck& given, const std::vector<Finding>& findings) {
  const FenceCheck check = as_read(given);
  std::string text;
  for (const FenceCheck::Target& target : check.targets()) text += target_text(check, target);
  const auto has_outage = [&check](const FenceCheck::Target& target) {
    return expected_outage(check, target).has_value();
  };
  if (std::ranges::any_of(check.targets(), has_outage))
    text += fmt::format("Expected times are for a node that hangs or is cut off; {}.\n", kOutageExcludes);
  const auto any_forecast = [&check](auto has) {
    return std::ranges::any_of(check.targets(), has, &FenceCheck::Target::forecast);
  };
  if (any_forecast([](const FenceCheck::Forecast& forecast) { return forecast.lead_ms() > 0; }))
    text +=
        "A node that is cut off but still reaches the fencing devices can win the race and keep the "
        "resources.\n";
  const bool sound = !any_wrong(findings) && !any_forecast(&FenceCheck::Forecast::too_slow);
  return text + "\n" + health_text(findings) + (sound ? "No problems found.\n" : "");
}

std::string check_json(const ipc::FenceCheck& given, const std::vector<Finding>& findings) {
  const FenceCheck check = as_read(given);
  std::vector<std::string> not_asked;
  for (const ipc::NodeAnswer& member : check.members())
    if (member.state() != ipc::NodeAnswer::DONE) not_asked.push_back(member.node());
  const auto finding_json = [](const Finding& f) {
    return OrderedJson{
        {"grade", f.grade_name()}, {"subject", f.area}, {"text", f.text}, {"remedy", f.remedy}};
  };
  const auto node_json = [&check](const FenceCheck::Target& target) { return target_json(check, target); };
  return json_line({{"ok", !any_wrong(findings)},
                    {"enabled", check.enabled()},
                    {"action", check.action()},
                    {"detection_ms", check.detection_ms()},
                    {"not_asked", not_asked},
                    {"nodes", json_array(check.targets(), node_json)},
                    {"findings", json_array(findings, finding_json)}});
}

}  // namespace systole::cli
