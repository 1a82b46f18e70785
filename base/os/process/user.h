// Looking up a user, and becoming one. The lookups may be called from any thread.
#pragma once

#include <grp.h>
#include <sys/types.h>
#include <unistd.h>

#include <optional>
#include <string>
#include <vector>

#include "base/os/process/step_error.h"

namespace systole {

struct User {
  std::string name, home;
  uid_t uid = 0;
  gid_t gid = 0;
  std::string shell = {};
};

std::optional<User> find_user(const std::string& name);
std::optional<User> find_user(uid_t uid);
std::optional<gid_t> find_group(const std::string& name);
// `primary`, and the groups that list the user as a member.
std::vector<gid_t> member_groups(const User& user, gid_t primary);

struct UserIds {
  uid_t uid = 0;
  gid_t gid = 0;
  std::optional<std::vector<gid_t>> groups;  // The supplementary ones. Nothing: they stay as they are.

  static UserIds with_one_group(uid_t user, gid_t group) { return {user, group, std::vector{group}}; }
};

// Changes the real, effective and saved ids, so there is no way back. It neither allocates nor looks anything
// up. It is inline so that systole-execd, which is linked statically, does without user.cc.
[[nodiscard]] inline StepResult<void> become_user(const UserIds& ids) {
  using enum StepError::Step;
  if (ids.groups && ::setgroups(ids.groups->size(), ids.groups->data()) != 0) return failed_at(kGroups);
  if (::setresgid(ids.gid, ids.gid, ids.gid) != 0) return failed_at(kGroup);
  if (::setresuid(ids.uid, ids.uid, ids.uid) != 0) return failed_at(kUser);
  return {};
}

// Takes the user's groups and effective ids. The real user must be root, and stays so.
[[nodiscard]] bool act_as_user(const User& user);

}  // namespace systole
