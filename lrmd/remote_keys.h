// The keys of remote nodes. The members have one shared file, as in Pacemaker, and derive each node's key
// from it and the node's name. A remote node has only its own key.
#pragma once

#include <array>
#include <string>

#include "base/directories.h"
#include "base/ports.h"

namespace systole::lrmd {

using RemoteKey = std::array<std::uint8_t, 32>;

inline constexpr const char* kRemoteKeyPath = SYSTOLE_SYSCONFDIR "/pacemaker/authkey";
std::string remote_key_path();  // That, or what PCMK_authkey_location says.
// During a rotation a member also accepts the keys in the files that have these endings after that path.
inline constexpr const char *kNextKeyEnding = ".next", *kOldKeyEnding = ".old";

class KeyFile {
 public:
  // kNotFound, kDenied, kIo; kParse if it is too short or damaged.
  static Result<KeyFile> read(Files& files, const std::string& path);
  static Result<KeyFile> parse(Bytes content);

  bool is_shared() const { return !shared_.empty(); }
  RemoteKey key_of(std::string_view node) const;  // A node's own file has one key, whatever the name.
  std::string own_file(std::string_view node) const;
  // Tells shared keys apart, and is never 0. A guess of a weak key could be checked against it, so it is for
  // the members' daemons only.
  std::uint64_t fingerprint() const;
  // What the keys of bundles' replicas on this node are derived from. A remote node can do that too.
  KeyFile for_replicas_on(std::string_view host) const;

 private:
  Bytes shared_;
  RemoteKey own_{};
};

}  // namespace systole::lrmd
