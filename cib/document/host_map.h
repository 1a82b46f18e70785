// The value of pcmk_host_map: NODE:PORT or NODE=PORT, separated by semicolons or white space. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace systole::cib {

struct HostMap {
  std::map<std::string, std::string> ports;  // By node.
  std::string bad_entry;                     // One that lacks its node or its port; empty if there is none.
};

// A backslash protects a separator or another backslash, but no line break: a port reaches the agent as one
// line. Before anything else it is part of the name.
HostMap parse_host_map(std::string_view text);

}  // namespace systole::cib
