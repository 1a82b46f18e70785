// What is asked about an account, and by which function.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "base/result.h"
#include "ipc/peer.h"

namespace systole::web {

struct Credentials {
  std::string user;
  std::optional<std::string> password;  // None: is this user, who has logged in, still allowed to?
  std::string address = {};
};

struct Account {
  std::string name;  // As the system spells it.
  std::string stamp =
      {};  // Changes with the password, and when that is locked. It tells nothing of the password.
  ipc::Identity identity = {};
  unsigned uid = 0;
};

// Blocks. Error: kDenied with the reason, which is for
// the log only; anything else if the check could not be made.
using CheckAccount = std::function<Result<Account>(const Credentials& credentials)>;

}  // namespace systole::web
