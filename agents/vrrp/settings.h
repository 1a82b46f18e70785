// The parameters of vrrp-notify that its keeper needs. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace systole::agents::vrrp {

// NAME=VALUE, as an action has it.
using Environment = std::vector<std::string>;

// Empty if it is not set.
std::string variable_in(const Environment& environment, std::string_view name);

struct Settings {
  std::string name;
  Duration interval = Seconds(1), skew_unit = Seconds(1);
  int missed_adverts = 3, priority = 100;
  std::vector<std::string> interfaces, fault_attributes;
  // Nothing: the attribute is a tracked file's, and holds its own share.
  std::map<std::string, std::optional<int>> weights;
};

// Error: kInvalidConfig, naming the parameter.
Result<Settings> settings_in(const Environment& environment);

}  // namespace systole::agents::vrrp
