#include "daemon/login.h"

#include <fstream>

#include "lrmd/invocation.h"

namespace systole::daemon {
namespace {

constexpr auto kNoLogin = static_cast<uid_t>(-1);

uid_t login_uid(const std::string& process) {
  uid_t uid = 0;
  return std::ifstream("/proc/" + process + "/loginuid") >> uid ? uid : kNoLogin;
}

}  // namespace

std::string login_of(const ipc::Peer& peer, const std::string& claimed) {
  constexpr std::size_t kLongestClaim = 64;
  // A daemon that was started from a login passes that on to its agents, for which it says nothing.
  if (const uid_t uid = login_uid(std::to_string(peer.pid)); uid != kNoLogin && uid != login_uid("self"))
    return ipc::identity_of(uid, {}).user;
  if (peer.uid != 0 || claimed.empty() || claimed == peer.user) return {};
  return lrmd::printable(claimed, kLongestClaim) + " (SUDO_USER)";
}

}  // namespace systole::daemon
