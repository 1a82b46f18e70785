// Peer: who is at the other end of a local connection, as the kernel says, and whether they may use the API.
#pragma once

#include <sys/types.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"

namespace systole::ipc {

struct Peer {
  uid_t uid = 0;
  gid_t gid = 0;
  pid_t pid = 0;
  std::vector<gid_t> groups;  // Supplementary.
  std::string user;           // Name, or "uid N" where /etc/passwd knows none.
  bool unrestricted = false;  // Root, hacluster or the daemon's own user: ACLs are for the others.
  // Of `gid` and `groups`; "gid N" where /etc/group knows none. Empty for an unrestricted peer.
  std::vector<std::string> group_names = {};
};

// The names under which ACLs know an account, as in Peer.
struct Identity {
  std::string user;
  std::vector<std::string> groups = {};
};
Identity identity_of(uid_t uid, const std::vector<gid_t>& groups);

// The names of the groups that /etc/passwd and /etc/group give this user.
std::vector<std::string> groups_of(const std::string& user);

// Root, hacluster, members of haclient and the daemon's own user may connect; others may not.
// Accounts are taken from /etc/passwd and /etc/group alone: a directory service that does not answer must not
// hold up the cluster.
class Access {
 public:
  Access();  // Reads the accounts.
  // Error: kIo when the kernel does not say (the peer is gone).
  Result<Peer> peer_of(int socket);
  bool allowed(const Peer& peer) const;  // To connect.
  std::optional<gid_t> haclient() const { return haclient_; }

 private:
  const std::string& name_of(uid_t uid);

  uid_t own_;
  std::optional<uid_t> hacluster_;
  std::optional<gid_t> haclient_;
  std::map<uid_t, std::string> names_;  // Bounded; what was looked up.
};

}  // namespace systole::ipc
