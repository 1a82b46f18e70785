// Which parameters hold a secret. The log, the support report and the console all use this rule.
#pragma once

#include "base/text.h"

namespace systole {

inline bool is_secret_name(std::string_view name) {
  const std::string lower = lower_case(name);
  for (const std::string_view part :
       {"passw", "passphrase", "pwd", "secret", "token", "community", "credential"})
    if (lower.find(part) != std::string::npos) return true;
  return lower.ends_with("key") || lower.ends_with("pass") || lower.ends_with("pw") || lower.ends_with("_kg");
}

// `parameters` are pairs of a name and a value.
template <typename Parameters>
std::string without_secrets(std::string text, const Parameters& parameters) {
  // Shorter values would match all over the text.
  constexpr std::size_t kShortestSecret = 4;
  constexpr std::string_view kHidden = "***";
  for (const auto& [name, value] : parameters) {
    if (value.size() < kShortestSecret || !is_secret_name(name)) continue;
    for (auto at = text.find(value); at != std::string::npos; at = text.find(value, at + kHidden.size()))
      text.replace(at, value.size(), kHidden);
  }
  return text;
}

}  // namespace systole
