// Reads a configuration from a file of either format, or from a resource's parameters.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "balancer/config/model.h"
#include "balancer/config/system.h"
#include "base/result.h"

namespace systole::balancer {

struct Loaded {
  Config config;
  std::vector<std::string> warnings;  // Each names its file and line.
  std::vector<std::string> files;     // All that were read; the main one first.
};

enum class Format { kLdirectord, kKeepalived };
Format detect_format(std::string_view text);

// Errors: kNotFound or kIo if the file cannot be read, kInvalidConfig if it is wrong.
Result<Loaded> load_file(const std::string& path, const System& system);

// Names as in parameter_table(). Errors: kInvalidArgument for a wrong parameter, and those of load_file().
using Parameters = std::map<std::string, std::string>;
Result<Loaded> load_parameters(const Parameters& parameters, const System& system);

}  // namespace systole::balancer
