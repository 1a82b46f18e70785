#include "stonith/sbd/boot_record.h"

#include "base/text.h"

namespace systole::stonith::sbd {
namespace {

constexpr std::string_view kRecordHeading = "systole-sbd 1\n", kUnprovenLabel = "unproven ";

}  // namespace

std::string boot_record_text(const BootRecord& record) {
  std::string text = std::string(kRecordHeading) + (record.armed ? "armed\n" : "disarmed\n");
  for (const std::string& disk : record.unproven) text += std::string(kUnprovenLabel) + disk + "\n";
  return text;
}

BootRecord parse_boot_record(std::string_view text, const std::set<std::string>& disks) {
  BootRecord record;
  for (const std::string& line : split(text, "\n")) {
    record.armed |= line == "armed";
    if (line.starts_with(kUnprovenLabel)) record.unproven.insert(line.substr(kUnprovenLabel.size()));
  }
  return boot_record_text(record) == text ? record : BootRecord{true, disks};
}

}  // namespace systole::stonith::sbd
