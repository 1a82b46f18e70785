// The one earlier release whose members can be in a cluster with this one's (membership/levels.h), and what
// an administrator is told about members that are older.
#pragma once

namespace systole {

inline constexpr const char* kPreviousRelease = "0.4.0";
inline constexpr const char* kHowToUpgrade =
    "upgrade all nodes to 0.4.0 first, or stop all nodes and upgrade them together";
// The advice when an older daemon is kept out. kHowToUpgrade follows it.
inline constexpr const char* kIfKeptOut =
    "If the services run on upgraded nodes, stop that daemon and upgrade it. If they run on older nodes, ";

}  // namespace systole
