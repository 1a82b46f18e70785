// systole-alert [--keep-user] UID GID PROGRAM [ARGUMENT...]: gives up root and executes an alert agent or the
// health check. Standard input has its environment, each NAME=VALUE ended by a zero byte. See
// unprivileged_processes.h.
#include <linux/securebits.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

#include "base/os/process/child.h"
#include "base/text.h"
#include "base/version_option.h"

namespace {

constexpr int kCannotRun = 127;
constexpr int kNice = 5;  // Resource agents come first.
constexpr uid_t kNobody = 65534;

[[noreturn]] void give_up(const char* what, int error) {
  std::fprintf(stderr, "%s: %s\n", what, std::strerror(error));
  std::_Exit(kCannotRun);
}

// False: the ids do not exist in this user namespace.
bool become(uid_t uid, gid_t gid) {
  using enum systole::StepError::Step;
  const auto account = systole::find_user(uid);
  const std::vector<gid_t> none;
  auto changed = systole::become_user({uid, gid, account ? systole::member_groups(*account, gid) : none});
  const auto refused = [&](systole::StepError::Step step) {
    return !changed && changed.error().step == step;
  };
  // A user namespace may lack one of the groups, or forbid setgroups() altogether.
  if (refused(kGroups)) changed = systole::become_user({uid, gid, none});
  if (refused(kGroups) && changed.error().number == EPERM) changed = systole::become_user({uid, gid});
  if (refused(kGroup) && changed.error().number == EINVAL) return false;
  if (changed) return true;
  give_up(refused(kGroups)  ? "cannot change the supplementary groups"
          : refused(kGroup) ? "cannot change the group"
                            : "cannot change the user",
          changed.error().number);
}

void drop_root(uid_t uid, gid_t gid, bool keep_user) {
  if (uid != 0) {
    if (!become(uid, gid)) give_up("cannot change the group", EINVAL);
    return;
  }
  if (keep_user) {
    // The user id 0 then gives the program no capabilities.
    if (::prctl(PR_SET_SECUREBITS, SECBIT_NOROOT | SECBIT_NOROOT_LOCKED) != 0)
      give_up("cannot drop the capabilities", errno);
    return;
  }
  // The daemon itself is root. In a namespace of one user there is nobody else to become.
  const auto account = systole::find_user("hacluster");
  if (!account || !become(account->uid, account->gid)) become(kNobody, kNobody);
}

// The account's variables replace those that the daemon inherited from root.
std::vector<std::string> read_environment() {
  std::vector<std::string> variables(1);
  for (int c = std::getchar(); c != EOF; c = std::getchar()) {
    if (c == '\0')
      variables.emplace_back();
    else
      variables.back() += static_cast<char>(c);
  }
  variables.pop_back();
  const auto account = systole::find_user(::geteuid());
  if (!account) return variables;
  for (const auto& [name, value] : {std::pair("HOME=", account->home), std::pair("USER=", account->name),
                                    std::pair("LOGNAME=", account->name)}) {
    std::erase_if(variables,
                  [prefix = name](const std::string& variable) { return variable.starts_with(prefix); });
    variables.push_back(std::string(name) + value);
  }
  return variables;
}

}  // namespace

int main(int argc, char** argv) {
  if (systole::answered_version(argc, argv)) return 0;
  const bool keep_user = argc > 1 && std::strcmp(argv[1], "--keep-user") == 0;
  if (keep_user) {
    --argc;
    ++argv;
  }
  const auto uid = systole::number_from<uid_t>(argc < 4 ? "" : argv[1]);
  const auto gid = systole::number_from<gid_t>(argc < 4 ? "" : argv[2]);
  if (!uid || !gid) {
    std::fputs(
        "Usage: systole-alert [--keep-user] UID GID PROGRAM [ARGUMENT...]\nsystoled runs alert agents with "
        "it.\n",
        stderr);
    return 64;
  }
  if (::geteuid() == 0) drop_root(*uid, *gid, keep_user);
  ::setpriority(PRIO_PROCESS, 0, kNice);
  const auto error = systole::replace_process({.words = std::vector<std::string>(argv + 3, argv + argc),
                                               .environment = read_environment(),
                                               .file = argv[3]});
  give_up("it cannot be executed by the cluster's user", error.number);
}
