// SecretFiles: the secrets of this node, laid out as Pacemaker's cibsecret does. DIRECTORY/RESOURCE/PARAMETER
// has the value and a line feed, PARAMETER.sign the value's MD5 sum. Files have mode 0600, directories 0700.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/result.h"

namespace systole::cli {

struct SecretName {
  std::string resource, parameter;
};
// kInvalidArgument unless both are plain file names.
Result<void> check_secret_name(const SecretName& name);
std::string secret_digest(const std::string& value);

class SecretFiles {
 public:
  explicit SecretFiles(std::string directory) : directory_(std::move(directory)) {}

  // Errors: kNotFound; kDenied; kCorrupt if the value does not match its sum.
  Result<std::string> read(const SecretName& name) const;
  Result<void> write(const SecretName& name, const std::string& value) const;
  Result<void> remove(const SecretName& name) const;
  Result<std::vector<SecretName>> list() const;

 private:
  std::string path(const SecretName& name) const {
    return directory_ + "/" + name.resource + "/" + name.parameter;
  }
  Result<void> check_access() const;

  std::string directory_;
};

}  // namespace systole::cli
