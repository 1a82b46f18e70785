// DeviceTimes: how long the devices took when they last fenced each node. Members exchange them and keep
// them on disk, so a node learns after its reboot how long its own fencing took. Pure.
#pragma once

#include "stonith/messages.h"

namespace systole::stonith {

class DeviceTimes {
 public:
  // Of each node. A node that was off already makes a device look fast, so one measurement is not enough.
  static constexpr std::size_t kKept = 3;

  const std::vector<Timing>& entries() const { return entries_; }  // Newest first.
  // The longest of those that were measured with a level of `plan`.
  std::optional<Milliseconds> longest(const std::string& target, const Plan& plan) const;

  bool merge(const std::vector<Timing>& timings);  // Whether anything was new.

  std::string text() const;
  // Errors: kParse; kUnsupported for the format of a later release.
  Result<void> load(std::string_view text);

 private:
  std::vector<Timing> entries_;
};

}  // namespace systole::stonith
