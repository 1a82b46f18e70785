// ApiTokens: the tokens with which scripts act as an account. Each is a file that root writes and that holds
// only a digest. The file is read at each use, so a revocation holds at once. Safe from any thread.
#pragma once

#include <optional>
#include <string>
#include <vector>
#include "base/result.h"

namespace systole::web {

struct ApiToken {
  std::string name, user;
  std::int64_t created = 0;  // Unix seconds.
  std::string digest;
};

class ApiTokens {
 public:
  explicit ApiTokens(std::string directory) : directory_(std::move(directory)) {}

  // Returns what a client presents, which is not stored. Errors: kInvalidArgument for the name, kExists, kIo.
  Result<std::string> create(const std::string& name, const std::string& user, std::int64_t now) const;
  Result<void> revoke(const std::string& name) const;
  Result<std::vector<ApiToken>> list() const;

  std::optional<std::string> user_of(std::string_view presented) const;

 private:
  Result<std::string> path_of(std::string_view name) const;
  Result<ApiToken> read(std::string_view name) const;

  std::string directory_;
};

}  // namespace systole::web
