// The text of a request: its target and its cookies.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/text.h"

namespace systole::web {

struct Target {
  std::string path;  // As it was sent: routes match it exactly.
  std::map<std::string, std::string> query;
};

// Error: kInvalidArgument for a bad escape, a repeated parameter, or one that is not plain text.
Result<Target> parse_target(std::string_view target);

// The value of a cookie in a Cookie header; empty if there is none of that name.
std::string cookie_value(std::string_view header, std::string_view name);

bool is_plain_text(std::string_view text);  // Valid UTF-8 without control characters.

}  // namespace systole::web
