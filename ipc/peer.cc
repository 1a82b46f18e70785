#include "ipc/peer.h"

#include <grp.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>
#include <set>

namespace systole::ipc {
namespace {

using File = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;
constexpr std::size_t kNames = 1024;
constexpr std::size_t kGroups = 4096;

// Calls `found(entry)` for each line of /etc/passwd until it says true.
template <typename F>
void each_account(F found) {
  const File file(std::fopen("/etc/passwd", "re"), &std::fclose);
  if (!file) return;
  passwd entry{};
  passwd* result = nullptr;
  char buffer[4096];
  while (::fgetpwent_r(file.get(), &entry, buffer, sizeof buffer, &result) == 0 && result != nullptr) {
    if (found(*result)) return;
  }
}

std::optional<gid_t> find_group(const char* name) {
  const File file(std::fopen("/etc/group", "re"), &std::fclose);
  if (!file) return {};
  group entry{};
  group* result = nullptr;
  std::vector<char> buffer(1U << 16);
  while (::fgetgrent_r(file.get(), &entry, buffer.data(), buffer.size(), &result) == 0 && result != nullptr) {
    if (std::strcmp(result->gr_name, name) == 0) return result->gr_gid;
  }
  return {};
}

// The groups with one of these ids, and those that list `member`.
std::vector<std::string> group_names(const std::set<gid_t>& ids, const std::string& member) {
  std::vector<std::string> names;
  std::set<gid_t> unnamed = ids;
  const File file(std::fopen("/etc/group", "re"), &std::fclose);
  std::vector<char> buffer(1U << 16);
  while (file) {
    group entry{};
    group* result = nullptr;
    const int error = ::fgetgrent_r(file.get(), &entry, buffer.data(), buffer.size(), &result);
    if (error == ERANGE) {  // The same line is read again.
      buffer.resize(buffer.size() * 2);
      continue;
    }
    if (error != 0) break;
    bool belongs = ids.contains(entry.gr_gid);
    for (char** name = entry.gr_mem; *name != nullptr; ++name) belongs = belongs || member == *name;
    if (belongs) names.emplace_back(entry.gr_name);
    unnamed.erase(entry.gr_gid);
  }
  for (const gid_t id : unnamed) names.push_back(fmt::format("gid {}", id));
  return names;
}

std::string account_name(uid_t uid) {
  std::string name = uid == 0 ? "root" : fmt::format("uid {}", uid);
  if (uid != 0) {
    each_account([&](const passwd& p) {
      if (p.pw_uid == uid) name = p.pw_name;
      return p.pw_uid == uid;
    });
  }
  return name;
}

Peer with_group_names(Peer peer) {
  if (peer.unrestricted) return peer;
  std::set<gid_t> ids(peer.groups.begin(), peer.groups.end());
  ids.insert(peer.gid);
  peer.group_names = group_names(ids, peer.user);
  return peer;
}

}  // namespace

Identity identity_of(uid_t uid, const std::vector<gid_t>& groups) {
  const std::string name = account_name(uid);
  return {name, group_names({groups.begin(), groups.end()}, name)};
}

std::vector<std::string> groups_of(const std::string& user) {
  std::set<gid_t> primary;
  each_account([&](const passwd& p) {
    if (user == p.pw_name) primary.insert(p.pw_gid);
    return !primary.empty();
  });
  return group_names(primary, user);
}

Access::Access() : own_(::geteuid()), haclient_(find_group("haclient")) {
  each_account([this](const passwd& p) {
    if (std::strcmp(p.pw_name, "hacluster") != 0) return false;
    hacluster_ = p.pw_uid;
    return true;
  });
}

const std::string& Access::name_of(uid_t uid) {
  if (const auto known = names_.find(uid); known != names_.end()) return known->second;

  if (names_.size() >= kNames) names_.clear();
  return names_.emplace(uid, account_name(uid)).first->second;
}

Result<Peer> Access::peer_of(int socket) {
  ucred credentials{};
  socklen_t size = sizeof credentials;
  if (::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &credentials, &size) != 0) {
    return fail(Errc::kIo, "cannot identify the local API's client: {}", std::strerror(errno));
  }
  // ACLs go by name, and the id may belong to another account by now.
  if (credentials.uid != own_) names_.erase(credentials.uid);
  Peer peer{credentials.uid, credentials.gid, credentials.pid, {}, name_of(credentials.uid)};
  peer.unrestricted = peer.uid == 0 || peer.uid == own_ || peer.uid == hacluster_;
#ifdef SO_PEERGROUPS
  peer.groups.resize(64);
  for (;;) {
    size = static_cast<socklen_t>(peer.groups.size() * sizeof(gid_t));
    if (::getsockopt(socket, SOL_SOCKET, SO_PEERGROUPS, peer.groups.data(), &size) == 0) {
      peer.groups.resize(size / sizeof(gid_t));
      return with_group_names(std::move(peer));
    }
    if (errno != ERANGE || peer.groups.size() >= kGroups) break;
    peer.groups.resize(peer.groups.size() * 4);
  }
  peer.groups.clear();
#endif
  return with_group_names(std::move(peer));
}

bool Access::allowed(const Peer& peer) const {
  if (peer.unrestricted) return true;
  if (!haclient_) return false;
  return peer.gid == *haclient_ ||
         std::find(peer.groups.begin(), peer.groups.end(), *haclient_) != peer.groups.end();
}

}  // namespace systole::ipc
