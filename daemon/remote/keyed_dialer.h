// KeyedDialer: connects with the member's shared key, and during a rotation also with the next or the old
// one. A node has only one key, so this is what lets the nodes change theirs one at a time.
#pragma once

#include "daemon/remote/tls_links.h"

namespace systole::daemon {

class KeyedDialer : public controller::Dialer {
 public:
  KeyedDialer(AsioRuntime& runtime, Files& files, std::string key_path)
      : runtime_(runtime), files_(files), key_path_(std::move(key_path)) {}

  std::unique_ptr<controller::Link> dial(const controller::RemoteAddress& address,
                                         controller::Link::Events events) override;
  Result<void> check_key() const override;
  Result<controller::SharedKeys> keys() const override;

 private:
  AsioRuntime& runtime_;
  Files& files_;
  std::string key_path_;
};

}  // namespace systole::daemon
