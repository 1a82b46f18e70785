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
  // Keeps the token from a later account of the same name. Tokens of release 0.2.0 have none.
  std::optional<unsigned> uid = {};
};

class ApiTokens {
 public:
  explicit ApiTokens(std::string directory) : directory_(std::move(directory)) {}

  // Returns what a client presents, which is not stored. Errors: kInvalidArgument for the name, kExists, kIo.
  Result<std::string> create(const std::string& name, const std::string& user, unsigned uid,
                             std::int64_t now) const;
  Result<void> revoke(const std::string& name) const;
  struct Listing {
    std::vector<ApiToken> tokens;
    std::vector<std::string> strays;  // Paths of the other files in the directory, which give no access.
  };
  Result<Listing> list() const;

  std::optional<ApiToken> find(std::string_view presented) const;

 private:
  Result<std::string> path_of(std::string_view name) const;
  Result<ApiToken> read(std::string_view name) const;

  std::string directory_;
};

}  // namespace systole::web
