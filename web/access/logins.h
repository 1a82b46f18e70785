// Logins: the sessions of the users who are logged in. They are kept in memory only. Safe from any thread.
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "base/time.h"
#include "web/access/credentials.h"

namespace systole::web {

struct Login {
  Account account;
  std::string address, csrf;
  Time ends = {};  // Even if it is in use.
  Time used = {};
};

struct LoginLifetime {
  Seconds idle{30 * 60};
  Seconds absolute{8 * 3600};
};

class Logins {
 public:
  static constexpr std::size_t kMost = 2000, kMostPerUser = 100;

  explicit Logins(LoginLifetime lifetime) : lifetime_(lifetime) {}

  // Returns the new session and its id, for the cookie. At a limit it replaces the one used longest ago.
  std::pair<std::string, Login> begin(const Account& account, const std::string& address, Time now);
  // The session, if it has not ended. This counts as using it.
  std::optional<Login> use(const std::string& id, Time now);
  void end(const std::string& id);
  void end_all_of(const std::string& user);
  // Takes over the account's groups, and ends the sessions that began with another password. True if one
  // ended.
  bool update(const Account& account);
  std::optional<Account> account_of(const std::string& user);  // Nothing: the user has no session.
  std::map<std::string, std::string> users(Time now);  // Each with an address that it logged in from.

 private:
  bool expired(const Login& login, Time now) const;
  void drop_expired(Time now);
  void make_room_for(const std::string& user);

  const LoginLifetime lifetime_;
  std::mutex mutex_;
  std::map<std::string, Login> by_digest_;
};

}  // namespace systole::web
