// Catalog: what the availability record needs to know of the configured resources. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"

namespace systole::controller::availability {

struct Item {
  std::string id, parent;
  std::string kind;                  // primitive, group, clone, promotable, bundle
  std::vector<std::string> members;  // Of a container.
  std::string family;                // The same for all that containers, orders and colocations connect.
  bool cloned = false;               // It may run on several nodes, or is in a container that may.
  bool needs_promotion = false;      // Only a promoted instance provides the service.
  bool has_one_primary = false;      // At most one instance may be promoted.
  bool fence_device = false;         // It is one, or a container that holds nothing else.
  bool disabled = false, maintenance = false;

  bool has_one_place() const { return !cloned || needs_promotion; }
};

class Catalog {
 public:
  Catalog() = default;
  // Reads the whole configuration.
  explicit Catalog(const cib::Document& document, LocalTime now = {});

  bool has_rules() const { return has_rules_; }  // So the same configuration may read otherwise later.
  // The members of an imported keepalived pair have no fencing, and both run its addresses in a split.
  bool replaces_vrrp() const { return replaces_vrrp_; }

  const std::vector<Item>& items() const { return items_; }  // Each container before its members.
  // The primitives of ocf:systole:PostgreSQL in promotable clones.
  const std::set<std::string>& databases() const { return databases_; }
  const Item* find(const std::string& id) const;
  // The primitive or bundle that an <lrm_resource> is an instance of: "web" for "web:1". Null if none.
  const Item* owner_of(const std::string& history_id) const;

 private:
  class Reader;
  std::vector<Item> items_;
  std::map<std::string, std::size_t> index_;
  std::set<std::string> databases_;
  bool has_rules_ = false, replaces_vrrp_ = false;
};

}  // namespace systole::controller::availability
