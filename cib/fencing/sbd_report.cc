#include "cib/fencing/sbd_report.h"

#include <algorithm>
#include <array>
#include <sstream>

namespace systole::cib::fencing {
namespace {

constexpr int kSbdReportFormat = 1;
constexpr std::array<const char*, 6> kSbdStates{"ok", "unread", "failed", "no-slot", "message", "probation"};
constexpr std::array<const char*, 3> kSbdReaders{"nobody", "systoled", "sbd"};
constexpr std::array<const char*, 3> kSbdSurvivals{"yes", "short-timeouts", "foreign-device"};

// False if the attribute has none of the names.
template <typename Enum, std::size_t Count>
bool read_named(pugi::xml_attribute attribute, const std::array<const char*, Count>& names, Enum& value) {
  const auto found = std::ranges::find(names, std::string_view(attribute.value()));
  value = static_cast<Enum>(found - names.begin());
  return found != names.end();
}

}  // namespace

const std::string_view kSbdMetadata = R"(<?xml version="1.0"?>
<resource-agent name="sbd" shortdesc="Fences through a message on shared disks">
  <longdesc>Built in. Writes a message into the target's slot on the disks in SYSTOLE_SBD_DEVICE, or else in
SBD_DEVICE, and waits until the target must have reset itself. It has no parameters of its own.</longdesc>
  <parameters/>
  <actions>
    <action name="off"/>
    <action name="reboot"/>
    <action name="monitor"/>
    <action name="metadata"/>
  </actions>
</resource-agent>
)";

const char* SbdDisk::state_name() const { return kSbdStates.at(static_cast<std::size_t>(state)); }

std::string SbdDisk::state_text() const {
  switch (state) {
    case State::kGood:
      return "ok";
    case State::kUnread:
      return "it has not been read yet";
    case State::kNoSlot:
      return "the node has no slot on it";
    case State::kMessage:
      return "the node's slot holds a fencing message";
    case State::kProbation:
      return "it has appeared late, and counts once the other disks have been read for msgwait";
    case State::kFailed:
      break;
  }
  return problem;
}

const char* SbdReport::reader_name() const { return kSbdReaders.at(static_cast<std::size_t>(reader)); }

std::string sbd_report_text(const SbdReport& report) {
  pugi::xml_document document;
  pugi::xml_node root = document.append_child("sbd");
  root.append_attribute("format") = kSbdReportFormat;
  root.append_attribute("reader") = report.reader_name();
  root.append_attribute("survives") = kSbdSurvivals.at(static_cast<std::size_t>(report.survival));
  root.append_attribute("needed-msgwait") = report.needed_msgwait.count();
  for (const SbdDisk& disk : report.disks) {
    pugi::xml_node element = root.append_child("disk");
    element.append_attribute("path") = disk.path.c_str();
    element.append_attribute("state") = disk.state_name();
    if (!disk.problem.empty()) element.append_attribute("problem") = disk.problem.c_str();
    element.append_attribute("uuid") = disk.uuid.c_str();
    element.append_attribute("watchdog") = disk.watchdog.count();
    element.append_attribute("msgwait") = disk.msgwait.count();
  }
  std::ostringstream text;
  root.print(text, "", pugi::format_raw);
  return text.str();
}

std::optional<SbdReport> parse_sbd_report(std::string_view text) {
  pugi::xml_document document;
  if (!document.load_buffer(text.data(), text.size())) return {};
  const pugi::xml_node root = document.child("sbd");
  SbdReport report{.needed_msgwait = Seconds(root.attribute("needed-msgwait").as_uint())};
  if (root.attribute("format").as_int() != kSbdReportFormat ||
      !read_named(root.attribute("reader"), kSbdReaders, report.reader) ||
      !read_named(root.attribute("survives"), kSbdSurvivals, report.survival))
    return {};
  for (const pugi::xml_node element : root.children("disk")) {
    SbdDisk disk{.path = element.attribute("path").value(),
                 .problem = element.attribute("problem").value(),
                 .uuid = element.attribute("uuid").value(),
                 .watchdog = Seconds(element.attribute("watchdog").as_uint()),
                 .msgwait = Seconds(element.attribute("msgwait").as_uint())};
    if (!read_named(element.attribute("state"), kSbdStates, disk.state)) return {};
    report.disks.push_back(std::move(disk));
  }
  return report;
}

std::optional<SbdReport> sbd_report_of(pugi::xml_node node_state) {
  for (const pugi::xml_node set : node_state.child("transient_attributes").children("instance_attributes")) {
    if (const pugi::xml_node pair = set.find_child_by_attribute("nvpair", "name", kSbdAttribute))
      return parse_sbd_report(pair.attribute("value").value());
  }
  return {};
}

}  // namespace systole::cib::fencing
