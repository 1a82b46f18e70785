// A Redis primary that crashes and is restarted in place has only what was on its disk, and its replicas then
// discard their newer data. Two meta attributes make a replica take over instead. Pure.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <vector>

namespace systole::crm {

// A promotable clone of ocf:heartbeat:redis that may have replicas.
struct RedisClone {
  struct Option {
    std::string name, value;
    bool operator==(const Option&) const = default;
  };
  std::string id, primitive;
  std::vector<Option> present;  // The two options as they apply to the primitive. A value may be empty.
  // A value on the clone or inside it is a person's decision. One in rsc_defaults counts only if it protects.
  std::vector<Option> lacking = {};
  // The first server that has crashed is free again first, and would be promoted before those with newer
  // data.
  bool promotes_old_data = false;

  bool lacks_threshold() const;
  std::string lacking_text() const;  // "migration-threshold=1 failure-timeout=60s"
};
using RedisClones = std::vector<RedisClone>;

RedisClones redis_clones(pugi::xml_node cib);

}  // namespace systole::crm
