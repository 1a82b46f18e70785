// Parameters that cannot be passed to a resource agent, because of the limits of execve(2). Pure.
#pragma once

#include <string>
#include <vector>

#include "cib/document.h"

namespace systole::cib {

// Of one "NAME=VALUE" in an environment, with its zero byte: Linux's MAX_ARG_STRLEN.
inline constexpr std::size_t kMaxAgentVariable = std::size_t{128} << 10;
// Of all of them: the 2 MiB that Linux allows with the usual stack limit, less room for our own variables.
inline constexpr std::size_t kMaxAgentEnvironment = (std::size_t{2048} - 64) << 10;

bool is_passable_name(std::string_view name);  // As that of an environment variable.

struct Unpassable {
  std::string resource;
  std::string parameter;  // Empty: all of them together.
  std::string message;
};

// Rules are not evaluated: of a parameter that several sets give, the longest value counts.
std::vector<Unpassable> unpassable_parameters(const Document& document);

// kInvalidConfig if a parameter of `after` cannot be passed, unless that was so in `before` already.
Result<void> refuse_new_unpassable(const Document& before, const Document& after);

}  // namespace systole::cib
