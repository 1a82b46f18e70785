// BootRecord: what a daemon that has armed the watchdog for its slots leaves below /run for its successors.
// That the file exists means that the slots must not be cleared any more. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace systole::stonith::sbd {

struct BootRecord {
  bool armed = false;              // The watchdog may be running.
  std::set<std::string> unproven;  // Disks that may have been cleared since the node joined.
  bool operator==(const BootRecord&) const = default;
};

std::string boot_record_text(const BootRecord& record);
// A text that is damaged or newer gives the most cautious record: armed, with all `disks` unproven.
BootRecord parse_boot_record(std::string_view text, const std::set<std::string>& disks);

}  // namespace systole::stonith::sbd
