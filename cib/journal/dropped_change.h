// DroppedChange: a configuration change that was lost when partitions merged, with enough of the CIB to apply
// it again by a three-way merge.
#pragma once

#include <optional>
#include <string>

#include "base/time.h"
#include "cib/document.h"

namespace systole::cib {

struct DroppedChange {
  std::string id;   // change_id(): the same on every node.
  Version version;  // In the partition that lost.
  std::string author;
  WallTime when{};
  std::string summary;        // Names elements but no values, which may be passwords.
  std::string before, after;  // Each a <cib> with only the objects that changed.

  std::string to_xml() const;                                            // A <dropped-change> element.
  static std::optional<DroppedChange> from_xml(pugi::xml_node element);  // None unless it is one.
};

inline constexpr std::size_t kChangeIdLength = 10;
// Version numbers repeat after a merge, so the time is part of a change's identity.
std::string change_id(const Version& version, WallTime when);

}  // namespace systole::cib
