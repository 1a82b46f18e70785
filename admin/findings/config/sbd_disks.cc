#include "admin/findings/config/sbd_disks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "base/directories.h"
#include "cib/fencing/registry.h"
#include "cib/fencing/sbd_report.h"
#include "cib/reading/nodes.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

using cib::fencing::SbdDisk, cib::fencing::SbdReport;

class SbdJudge {
 public:
  SbdJudge(const cib::Document& document, LocalTime now)
      : document_(document), registry_(cib::fencing::parse_registry(document.root(), "", now)) {
    for (const auto& [id, device] : registry_.devices) {
      if (device.type == cib::fencing::kSbdAgent) own_.push_back(&device);
      if (cib::fencing::is_foreign_sbd_agent(device.type)) foreign_ = id;
    }
  }

  Findings run(const std::vector<std::string>& members) {
    for (const std::string& node : members) {
      if (auto report = cib::fencing::sbd_report_of(cib::node_state(document_, node))) {
        judge_node(node, reports_[node] = std::move(*report));
      } else if (is_target(node)) {
        add(Grade::kNote, node, fmt::format("{} has not reported who reads its SBD slots", node),
            "run this again, and see that node's log if it has still not reported");
      }
    }
    judge_lists();
    judge_survival();
    judge_devices();
    return std::move(findings_);
  }

 private:
  using Grade = Finding::Grade;

  void add(Grade grade, const std::string& object, const std::string& text, const std::string& remedy = {}) {
    findings_.push_back(
        {grade, "sbd", printable(text), printable(remedy), Finding::Kind::kSbd, printable(object)});
  }

  bool is_target(const std::string& node) const {
    return std::ranges::any_of(
        own_, [&](const auto* device) { return !device->lists_hosts() || device->names_host(node); });
  }

  void judge_node(const std::string& node, const SbdReport& report) {
    if (report.reader == SbdReport::Reader::kNobody) {
      if (is_target(node))
        add(Grade::kWrong, node,
            fmt::format("nothing reads the SBD slots of {}, so it cannot be fenced through them", node),
            "set SYSTOLE_SBD_DEVICE in " SYSTOLE_ENVIRONMENT_FILE
            " there and restart its daemon, or start it with sbd.service");
      return;
    }
    for (const SbdDisk& disk : report.disks) {
      const std::string object = node + ":" + disk.path,
                        subject = fmt::format("disk {} on {}", disk.path, node);
      if (disk.state == SbdDisk::State::kGood) {
        add(Grade::kGood, object,
            fmt::format("{}: read by {}; watchdog {} s, msgwait {} s", subject, report.reader_name(),
                        disk.watchdog.count(), disk.msgwait.count()));
      } else if (disk.state == SbdDisk::State::kUnread || disk.state == SbdDisk::State::kProbation) {
        add(Grade::kNote, object, fmt::format("{}: {}", subject, disk.state_text()));
      } else {
        add(Grade::kWrong, object, fmt::format("{}: {}", subject, disk.state_text()),
            "repair the disk or the path to it. Without a majority of its disks a node can neither fence nor "
            "be fenced. A message that waits in its slot resets the node after the repair: see sbd -d DISK "
            "list");
      }
    }
  }

  // A disk that a node has never read has no UUID in its report.
  void judge_lists() {
    std::set<std::string> uuids;
    std::set<std::size_t> sizes;
    for (const auto& [node, report] : reports_) {
      if (report.reader == SbdReport::Reader::kNobody) continue;
      sizes.insert(report.disks.size());
      for (const SbdDisk& disk : report.disks)
        if (!disk.uuid.empty()) uuids.insert(disk.uuid);
    }
    if (sizes.size() > 1 || (!sizes.empty() && uuids.size() > *sizes.begin()))
      add(Grade::kWrong, "disks", "the nodes do not have the same SBD disks, so a fencing may fail",
          "name the same disks on all nodes, by paths such as those in /dev/disk/by-id");
  }

  void judge_survival() {
    const SbdReport* neediest = nullptr;
    bool foreign = false;
    for (const auto& [node, report] : reports_) {
      if (report.reader != SbdReport::Reader::kSystole) continue;
      foreign |= report.survival == SbdReport::Survival::kForeignDevice;
      if (report.survival == SbdReport::Survival::kShortTimeouts &&
          (neediest == nullptr || report.needed_msgwait > neediest->needed_msgwait))
        neediest = &report;
    }
    if (foreign)
      add(Grade::kNote, "device",
          fmt::format("a node that loses its SBD disks is reset, because the device {} is configured",
                      foreign_),
          "replace it by a device of the type stonith:sbd");
    if (neediest == nullptr) return;
    std::vector<std::string> paths;
    paths.reserve(neediest->disks.size());
    for (const SbdDisk& disk : neediest->disks) paths.push_back(disk.path);
    add(Grade::kNote, "timeouts",
        fmt::format("a node that loses its SBD disks is reset, because their msgwait is too short for the "
                    "ring's timers; "
                    "with their watchdog timeout, {} s would do",
                    neediest->needed_msgwait.count()),
        fmt::format("crm cluster init sbd -s '{}'", fmt::join(paths, ";")));
  }

  void judge_devices() {
    Seconds msgwait{};
    bool guarded = false;
    for (const auto& [node, report] : reports_) {
      guarded |= report.reader == SbdReport::Reader::kSystole;
      for (const SbdDisk& disk : report.disks) msgwait = std::max(msgwait, disk.msgwait);
    }
    if (guarded && own_.empty() && foreign_.empty())
      add(Grade::kNote, "device", "the nodes read their SBD slots, but no fencing device writes to them",
          "crm configure primitive stonith-sbd stonith:sbd");
    for (const auto* device : own_) {
      const auto own = device->timeouts.find(registry_.action == "reboot" ? "reboot" : "off");
      const Milliseconds timeout = own != device->timeouts.end() ? own->second : registry_.timeout;
      // A member has to leave the view before the wait begins.
      if (timeout >= 2 * msgwait) continue;
      add(timeout < msgwait + cib::fencing::kSbdDeliveryTime ? Grade::kWrong : Grade::kNote, device->id,
          fmt::format(
              "{} has a timeout of {} s, and a fencing through it takes from {} s to about twice that",
              device->id, to_ms(timeout) / 1000, msgwait.count()),
          fmt::format("raise stonith-timeout, or the device's own timeouts, to {} s", 3 * msgwait.count()));
    }
  }

  const cib::Document& document_;
  cib::fencing::Registry registry_;
  std::vector<const cib::fencing::Device*> own_;  // Of the type sbd.
  std::string foreign_;                           // A device of the type fence_sbd or external/sbd.
  std::map<std::string, SbdReport> reports_;      // By node.
  Findings findings_;
};

}  // namespace

Findings sbd_disk_findings(const cib::Document& document, LocalTime now,
                           const std::vector<std::string>& members) {
  return SbdJudge(document, now).run(members);
}

}  // namespace systole::cli
