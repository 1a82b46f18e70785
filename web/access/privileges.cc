#include "web/access/privileges.h"

#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>

#include "base/os/process/user.h"

namespace systole::web {
namespace {

constexpr const char* kShadowFile = "/etc/shadow";

// In a namespace that an ordinary user has made, root is that user and can become nobody else.
bool is_real_root() {
  std::string setgroups;
  std::ifstream("/proc/self/setgroups") >> setgroups;
  return ::geteuid() == 0 && setgroups != "deny";
}

bool owns(const std::string& path) {
  struct stat status {};
  return ::stat(path.c_str(), &status) == 0 && status.st_uid == ::geteuid();
}

std::optional<gid_t> shadow_group() {
  struct stat status {};
  if (::stat(kShadowFile, &status) != 0 || (status.st_mode & S_IRGRP) == 0 || status.st_gid == 0) return {};
  return status.st_gid;
}

// Gives up all other capabilities. It is ambient, because on some systems pam_unix leaves the file to its
// program unix_chkpwd, whose set-user-ID bit has no effect here.
bool keep_only_reading() {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct data[2]{};
  data[0].effective = data[0].permitted = data[0].inheritable = CAP_TO_MASK(CAP_DAC_READ_SEARCH);
  return ::syscall(SYS_capset, &header, data) == 0 &&
         ::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_DAC_READ_SEARCH, 0, 0) == 0;
}

}  // namespace

Result<Privileges> Privileges::choose(const std::string& run_directory) {
  Privileges chosen;
  const auto user = find_user(kClusterUser);
  if (!is_real_root()) {
    if ((user && user->uid == ::geteuid()) || owns(run_directory)) return chosen;
    return fail(Errc::kDenied,
                "Start systole-web as root or {}: the daemon lets nobody else act for other users",
                kClusterUser);
  }
  const auto members = find_group(kClusterGroup);
  if (!user || !members)
    return fail(Errc::kInvalidConfig, "The user {} or the group {} does not exist; run: systemd-sysusers",
                kClusterUser, kClusterGroup);
  chosen.changes_ = true;
  chosen.uid_ = user->uid;
  chosen.gid_ = *members;
  chosen.shadow_ = shadow_group();
  chosen.shadow_needs_capability_ = !chosen.shadow_ && ::access(kShadowFile, R_OK) == 0 &&
                                    ::prctl(PR_CAPBSET_READ, CAP_DAC_READ_SEARCH, 0, 0, 0) == 1;
  return chosen;
}

Result<void> Privileges::become_server() const { return become(std::nullopt); }

Result<void> Privileges::become_login_helper() const {
  if (!shadow_needs_capability_) return become(shadow_);
  ::prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0);  // If this fails, so does keep_only_reading().
  if (auto changed = become(std::nullopt); !changed) return changed;
  if (keep_only_reading()) return {};
  return fail(Errc::kDenied, "The login helper cannot keep the right to read {}: {}", kShadowFile,
              std::strerror(errno));
}

bool Privileges::reads_local_passwords() const {
  return changes_ ? shadow_ || shadow_needs_capability_ : ::access(kShadowFile, R_OK) == 0;
}

// Leaving user id 0 clears the capabilities. Other processes of hacluster must not read this one's memory.
Result<void> Privileges::become(std::optional<gid_t> further_group) const {
  UserIds ids = UserIds::with_one_group(uid_, gid_);
  if (further_group) ids.groups->push_back(*further_group);
  const auto changed = changes_ ? become_user(ids) : StepResult<void>();
  if (!changed || ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || ::prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) != 0)
    return fail(Errc::kDenied, "Cannot become {}: {}", kClusterUser,
                std::strerror(changed ? errno : changed.error().number));
  return {};
}

}  // namespace systole::web
