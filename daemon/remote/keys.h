// The keys of remote nodes. The members have one shared file, as in Pacemaker, and derive each node's key
// from it and the node's name. A remote node has only its own key.
#pragma once

#include <array>
#include <string>

#include "base/ports.h"

namespace systole::daemon {

using RemoteKey = std::array<std::uint8_t, 32>;

// /etc/pacemaker/authkey, or what PCMK_authkey_location says.
std::string remote_key_path();

class KeyFile {
 public:
  // kNotFound, kDenied, kIo; kParse if it is too short or damaged.
  static Result<KeyFile> read(Files& files, const std::string& path);
  static Result<KeyFile> parse(Bytes content);

  bool is_shared() const { return !shared_.empty(); }
  RemoteKey key_of(std::string_view node) const;  // A node's own file has one key, whatever the name.
  std::string own_file(std::string_view node) const;

 private:
  Bytes shared_;
  RemoteKey own_{};
};

}  // namespace systole::daemon
