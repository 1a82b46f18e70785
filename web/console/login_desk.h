// LoginDesk: logging in and out, and finding the session of a request. Safe from any thread.
#pragma once

#include "base/log.h"
#include "web/access/credentials.h"
#include "web/access/logins.h"
#include "web/access/throttle.h"
#include "web/console/workers.h"
#include "web/http/exchange.h"

namespace systole::web {

using Now = std::function<Time()>;

class LoginDesk {
 public:
  LoginDesk(CheckAccount check, LoginLifetime lifetime, Now now, Logger log);

  // Returns at once; the answer comes when the account has been checked.
  void log_in(const RequestHead& head, const std::string& body, const std::shared_ptr<Exchange>& exchange);
  Response log_out(const RequestHead& head, const Login& login);
  std::optional<Login> login_of(const RequestHead& head);  // Counts as using the session.
  Response describe(const Login& login) const;

  // In the background, ends the sessions of accounts that have expired, were deleted or have left haclient.
  void review_accounts();

 private:
  Response check(const RequestHead& head, const Credentials& credentials);

  const CheckAccount check_;
  const Now now_;
  const Logger log_;
  Logins logins_;
  Throttle throttle_;
  Workers reviewer_, checkers_;  // Last, so that they end first.
};

Response not_logged_in();
Response try_later(std::string_view what);  // 503, for a limit that is reached.

}  // namespace systole::web
