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

}  // namespace systole
