// LoginHelper: a process that checks accounts, so that the one that reads the network needs no access to
// /etc/shadow. It forks for each check: a PAM module that crashes, leaks or hangs affects that check alone.
#pragma once

#include "base/os/fd.h"
#include "base/time.h"
#include "web/access/credentials.h"

namespace systole::web {

class LoginHelper {
 public:
  // Call it before any thread exists or any secret is read. The helper runs `prepare` first, and ends with
  // this object. A check that takes longer than `patience` is killed.
  static Result<LoginHelper> start(const std::function<Result<void>()>& prepare, const CheckAccount& check,
                                   Seconds patience = Seconds(30));

  Result<Account> check(const Credentials& credentials) const;  // A CheckAccount; safe from any thread.
  bool alive() const;

 private:
  explicit LoginHelper(Fd control) : control_(std::move(control)) {}

  Fd control_;  // Carries one socket for each check.
};

}  // namespace systole::web
