// The commands that make a promotable clone of Redis give it the options that protect its replicas. Pure.
#pragma once

#include "admin/edit/configuration.h"
#include "admin/edit/redis_clones.h"

namespace systole::crm {

// Made before an edit, and asked after it.
class RedisOptions {
 public:
  explicit RedisOptions(const Configuration& before) : before_(redis_clones(before.cib())) {}

  // Writes what a new clone lacks, and returns a remark for each. A clone that lacked them before stays as it
  // is. One that has just lost them gets them back only `from_file`, because a file never had them.
  Notes add_to(const Configuration& after, bool from_file = false) const;

 private:
  RedisClones before_;
};

}  // namespace systole::crm
