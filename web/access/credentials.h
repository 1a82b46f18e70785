// What is asked about an account, and by which function.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "base/result.h"

namespace systole::web {

struct Credentials {
  std::string user;
  std::optional<std::string> password;  // None: is this user, who has logged in, still allowed to?
  std::string address = {};
};

// Blocks. Returns the account's name as the system spells it. Error: kDenied with the reason, which is for
// the log only; anything else if the check could not be made.
using CheckAccount = std::function<Result<std::string>(const Credentials& credentials)>;

}  // namespace systole::web
