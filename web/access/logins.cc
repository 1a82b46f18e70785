#include "web/access/logins.h"

#include <algorithm>

#include "web/access/secret.h"

namespace systole::web {

std::pair<std::string, Login> Logins::begin(const Account& account, const std::string& address, Time now) {
  const std::string id = random_secret();
  const Login login{account, address, random_secret(), now + lifetime_.absolute, now};
  const std::lock_guard lock(mutex_);
  drop_expired(now);
  make_room_for(account.name);
  by_digest_.emplace(digest_of(id), login);
  return {id, login};
}

std::optional<Login> Logins::use(const std::string& id, Time now) {
  const std::lock_guard lock(mutex_);
  const auto found = by_digest_.find(digest_of(id));
  if (found == by_digest_.end() || expired(found->second, now)) return {};
  found->second.used = now;
  return found->second;
}

void Logins::end(const std::string& id) {
  const std::lock_guard lock(mutex_);
  by_digest_.erase(digest_of(id));
}

void Logins::end_all_of(const std::string& user) {
  const std::lock_guard lock(mutex_);
  std::erase_if(by_digest_, [&](const auto& entry) { return entry.second.account.name == user; });
}

bool Logins::update(const Account& account) {
  const std::lock_guard lock(mutex_);
  for (auto& [digest, login] : by_digest_)
    if (login.account.name == account.name) login.account.identity = account.identity;
  return std::erase_if(by_digest_, [&](const auto& entry) {
           return entry.second.account.name == account.name && entry.second.account.stamp != account.stamp;
         }) > 0;
}

std::optional<Account> Logins::account_of(const std::string& user) {
  const std::lock_guard lock(mutex_);
  for (const auto& [digest, login] : by_digest_)
    if (login.account.name == user) return login.account;
  return std::nullopt;
}

std::map<std::string, std::string> Logins::users(Time now) {
  const std::lock_guard lock(mutex_);
  drop_expired(now);
  std::map<std::string, std::string> names;
  for (const auto& entry : by_digest_) names.emplace(entry.second.account.name, entry.second.address);
  return names;
}

bool Logins::expired(const Login& login, Time now) const {
  return now >= login.ends || now >= login.used + lifetime_.idle;
}

void Logins::drop_expired(Time now) {
  std::erase_if(by_digest_, [&](const auto& entry) { return expired(entry.second, now); });
}

void Logins::make_room_for(const std::string& user) {
  const auto own = std::count_if(by_digest_.begin(), by_digest_.end(),
                                 [&](const auto& entry) { return entry.second.account.name == user; });
  const bool at_own_limit = static_cast<std::size_t>(own) >= kMostPerUser;
  if (!at_own_limit && by_digest_.size() < kMost) return;
  const auto rank = [&](const Login& login) {
    return std::pair(at_own_limit && login.account.name != user, login.used);
  };
  by_digest_.erase(std::min_element(by_digest_.begin(), by_digest_.end(), [&](const auto& a, const auto& b) {
    return rank(a.second) < rank(b.second);
  }));
}

}  // namespace systole::web
