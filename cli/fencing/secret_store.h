// SecretStore: what `cibsecret --local` does, as root, so that the daemons can keep their secrets and their
// key for remote nodes alike. controller/secrets/store.h is the daemon's side.
//
// Two hidden directories lie among the secrets. .replaced/RESOURCE/PARAMETER has a secret's history
// (lrmd::SecretCopy::replaced), and .set-aside/RESOURCE/PARAMETER a file that had to give way.
#pragma once

#include "admin/session/secret_files.h"
#include "lrmd/secret_copies.h"

namespace systole::cli {

class SecretStore {
 public:
  struct Key {
    std::string path;
    unsigned group = 0;  // It may read the key.
  };
  SecretStore(const std::string& directory, std::string cluster, Key key)
      : files_(directory), directory_(directory), cluster_(std::move(cluster)), key_(std::move(key)) {}

  // Names are those of lrmd::SecretCopies.
  Result<lrmd::SecretCopies> list() const;
  Result<std::string> read(const std::string& name) const;
  // Sets the value, or deletes it, and enters the former one into the history. False: it was so already.
  Result<bool> change(const SecretName& name, const std::optional<std::string>& value) const;
  // Stores another member's value and history. With `keep`, returns where the former file is now.
  Result<std::string> take(const std::string& name, const lrmd::SecretCopy& right, const std::string& value,
                           bool keep) const;
  Result<void> store_history(const std::string& name, const lrmd::SecretCopy::History& history) const;

  static SecretName secret_named(const std::string& name);

 private:
  std::string path_of(const std::string& name) const;
  lrmd::SecretCopy copy_of(const std::string& name) const;
  lrmd::SecretCopy::History history_of(const std::string& name) const;
  Result<std::string> hidden_path(const char* directory, const std::string& name) const;
  Result<std::string> set_aside(const std::string& name) const;
  Result<void> write_key(const std::string& content) const;

  SecretFiles files_;
  std::string directory_, cluster_;
  Key key_;
};

}  // namespace systole::cli
