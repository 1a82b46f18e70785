#include "base/os/process/user.h"

#include <pwd.h>

namespace systole {
namespace {

// An entry of the user or group database, with the memory that its strings point into.
template <typename Entry>
struct DatabaseEntry {
  Entry entry{};
  std::vector<char> strings = std::vector<char>(1024);

  template <typename Lookup, typename Key>
  bool find(Lookup lookup, Key key) {
    Entry* found = nullptr;
    while (lookup(key, &entry, strings.data(), strings.size(), &found) == ERANGE)
      strings.resize(2 * strings.size());
    return found != nullptr;
  }
};

template <typename Lookup, typename Key>
std::optional<User> user_by(Lookup lookup, Key key) {
  DatabaseEntry<passwd> found;
  if (!found.find(lookup, key)) return std::nullopt;
  const auto text = [](const char* field) { return field != nullptr ? field : ""; };
  const passwd& user = found.entry;
  return User{user.pw_name, text(user.pw_dir), user.pw_uid, user.pw_gid, text(user.pw_shell)};
}

}  // namespace

std::optional<User> find_user(const std::string& name) { return user_by(::getpwnam_r, name.c_str()); }
std::optional<User> find_user(uid_t uid) { return user_by(::getpwuid_r, uid); }

std::optional<gid_t> find_group(const std::string& name) {
  DatabaseEntry<group> found;
  if (!found.find(::getgrnam_r, name.c_str())) return std::nullopt;
  return found.entry.gr_gid;
}

std::vector<gid_t> member_groups(const User& user, gid_t primary) {
  std::vector<gid_t> groups{primary};
  for (bool complete = false; !complete;) {
    int count = static_cast<int>(groups.size());
    complete = ::getgrouplist(user.name.c_str(), primary, groups.data(), &count) >= 0;
    groups.resize(static_cast<std::size_t>(count), primary);
  }
  return groups;
}

bool act_as_user(const User& user) {
  return ::seteuid(0) == 0 && ::initgroups(user.name.c_str(), user.gid) == 0 && ::setegid(user.gid) == 0 &&
         ::seteuid(user.uid) == 0;
}

}  // namespace systole
