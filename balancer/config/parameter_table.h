// The parameters of an ocf:systole:LVS resource. The agent prints its metadata from this table.
#pragma once

#include <span>
#include <string_view>

namespace systole::balancer {

inline constexpr const char* kDefaultConfigFile = "/etc/ha.d/ldirectord.cf";

// None is required, and a running director takes a change of any of them by reload.
struct Parameter {
  std::string_view name;
  std::string_view type;           // OCF's: string, integer or boolean.
  std::string_view default_value;  // Empty: none.
  std::string_view summary;
  std::string_view description;
  bool with_file = false;  // It may be combined with configfile.
};

std::span<const Parameter> parameter_table();

}  // namespace systole::balancer
