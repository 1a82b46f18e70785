// LoginDesk: logging in and out, and finding the session of a request. Safe from any thread.
#pragma once

#include "base/log.h"
#include "web/access/credentials.h"
#include "web/access/logins.h"
#include "web/access/throttle.h"
#include "web/console/workers.h"
#include "web/http/exchange.h"
#include "web/http/limits.h"
#include "web/http/quota.h"

namespace systole::web {

using Now = std::function<Time()>;

class LoginDesk {
 public:
  LoginDesk(CheckAccount check, LoginLifetime lifetime, Now now, Logger log);

  // Returns at once; the answer comes when the account has been checked.
  void log_in(const RequestHead& head, const std::string& body, const std::shared_ptr<Exchange>& exchange);
  Response log_out(const RequestHead& head, const Login& login);
  std::optional<Login> login_of(const RequestHead& head);  // Counts as using the session.
  std::optional<Account> account_of(const std::string& user) { return logins_.account_of(user); }
  Response describe(const Login& login) const;

  // In the background, ends the sessions of accounts that may no longer log in, or have a new password.
  void review_accounts();

 private:
  Response check(const RequestHead& head, const Credentials& credentials);

  const CheckAccount check_;
  const Now now_;
  const Logger log_;
  Logins logins_;
  Throttle throttle_;
  Quota checks_{limits::kLogins, limits::kLoginsPerAddress}, reviews_{2, 2};
  Workers reviewer_, checkers_;  // Last, so that they end first.
};

Response not_logged_in();
Response try_later(std::string_view what);  // 503, for a limit that is reached.

}  // namespace systole::web
