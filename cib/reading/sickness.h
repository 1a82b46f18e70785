// Sickness: what keeps a member from storing or executing, as that member observes and publishes it. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace systole::cib {

inline constexpr const char* kSickAttribute = "#sick";  // Transient. A node that is well does not have it.

struct Sickness {
  enum class Disk : std::uint8_t { kWorks, kFails, kHangs };

  Disk disk = Disk::kWorks;  // That of the journal.
  std::string error = {};    // With kFails.
  bool executor_silent = false;
  bool operator==(const Sickness&) const = default;

  explicit operator bool() const { return disk != Disk::kWorks || executor_silent; }
  std::string cause() const;  // Such as "its disk does not answer".

  std::string text() const;                     // The attribute's value. Empty if the node is well.
  static Sickness from(std::string_view text);  // What cannot be read counts as well.
};

}  // namespace systole::cib
