// The agent is started as root, but works as the database's owner, who can put any link into its directories.
#pragma once

#include <sys/types.h>

#include <string>

#include "base/os/process/user.h"
#include "base/result.h"

namespace systole::agents::postgresql {

using Owner = User;

Result<Owner> find_owner(const std::string& name);  // kNotFound
Result<void> act_as(const Owner& owner);            // From now on, except within an AsRoot.

// For the cluster's socket and tools, and for the agent's own files.
class AsRoot {
 public:
  AsRoot();
  ~AsRoot();
  AsRoot(const AsRoot&) = delete;
  AsRoot& operator=(const AsRoot&) = delete;

 private:
  uid_t before_;
};

}  // namespace systole::agents::postgresql
