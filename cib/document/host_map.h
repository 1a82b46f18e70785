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

// A backslash protects the next character, except a line break: a port reaches the agent as one line.
HostMap parse_host_map(std::string_view text);

}  // namespace systole::cib
