#include "web/http/target.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include "base/text.h"

namespace systole::web {
namespace {

Result<std::string> percent_decoded(std::string_view text) {
  std::string plain;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '%') {
      plain += text[at] == '+' ? ' ' : text[at];
      continue;
    }
    const auto byte = leading_hex_byte(text.substr(at + 1));
    if (!byte)
      return fail(Errc::kInvalidArgument, "The query has a % that is not followed by two hexadecimal digits");
    plain += static_cast<char>(*byte);
    at += 2;
  }
  if (!is_plain_text(plain))
    return fail(Errc::kInvalidArgument, "The query must be UTF-8 text without control characters");
  return plain;
}

}  // namespace

Result<Target> parse_target(std::string_view target) {
  Target parsed{std::string(take_until(target, '?')), {}};
  if (!parsed.path.starts_with('/') || !is_plain_text(parsed.path))
    return fail(Errc::kInvalidArgument, "The request's target must be a path that begins with /");
  while (!target.empty()) {
    std::string_view pair = take_until(target, '&');
    if (pair.empty()) continue;
    const auto name = percent_decoded(take_until(pair, '='));
    const auto value = percent_decoded(pair);
    if (!name || !value) return fail(name ? value.error() : name.error());
    if (!parsed.query.emplace(*name, *value).second)
      return fail(Errc::kInvalidArgument, "The query parameter {} is given twice", *name);
  }
  return parsed;
}

std::string cookie_value(std::string_view header, std::string_view name) {
  while (!header.empty()) {
    std::string_view pair = take_until(header, ';');
    while (pair.starts_with(' ')) pair.remove_prefix(1);
    if (take_until(pair, '=') == name) return std::string(pair);
  }
  return {};
}

bool is_plain_text(std::string_view text) {
  if (std::any_of(text.begin(), text.end(), [](unsigned char c) { return c < 0x20 || c == 0x7f; }))
    return false;
  try {
    (void)nlohmann::json(text).dump();  // Validates UTF-8.
    return true;
  } catch (const nlohmann::json::type_error&) {
    return false;
  }
}

}  // namespace systole::web
