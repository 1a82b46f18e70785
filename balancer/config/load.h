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

// Something wrong in a file that the original program runs all the same, as this one does.
struct Mistake {
  std::string place;  // "FILE:LINE"
  std::string text;
  std::string kind = text;  // Equal for the same habit with another value, such as a unit after a number.
};

struct Loaded {
  Config config;
  std::vector<std::string> warnings;  // Each names its file and line.
  std::vector<std::string> files;     // All that were read; the main one first.
  std::vector<Mistake> mistakes;      // Each is among the warnings too.
  // How a verdict may differ from the original program's, and the first "FILE:LINE" that can meet it.
  std::map<std::string, std::string> differences;

  void tolerate(Mistake mistake, std::string_view consequence);
};

// A mistake may cost a service, so a reload must not bring a new one. Error: kInvalidConfig.
Result<void> without_new_mistakes(const Loaded& running, const Loaded& next);

enum class Format { kLdirectord, kKeepalived };
Format detect_format(std::string_view text);

// Errors: kNotFound or kIo if the file cannot be read, kInvalidConfig if it is wrong.
Result<Loaded> load_file(const std::string& path, const System& system);

// Names as in parameter_table(). Errors: kInvalidArgument for a wrong parameter, and those of load_file().
using Parameters = std::map<std::string, std::string>;
Result<Loaded> load_parameters(const Parameters& parameters, const System& system);
// `config` with the drained servers that `parameters` name, whatever else is wrong with them.
Result<Config> with_drains(Config config, const Parameters& parameters);
// Whether they differ in nothing but `drain` and `evict`, whose lists are valid in both.
bool only_drains_differ(Parameters before, Parameters after);

}  // namespace systole::balancer
