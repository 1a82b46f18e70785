// ClusterProperties: the cluster properties in effect, as scheduler, controller and tools read them. Pure.
//
// The set cib-bootstrap-options comes first, then the others by score; a set counts while its rule holds.
// Names, aliases and defaults are those of cib/document/options.h.
#pragma once

#include <optional>
#include <pugixml.hpp>
#include <string_view>

#include "base/local_time.h"
#include "cib/rules/attribute_map.h"

namespace systole::cib {

class ClusterProperties {
 public:
  // `cib` is the root element. `next_change`, if given, is lowered to the time at which a rule changes.
  ClusterProperties(pugi::xml_node cib, LocalTime now, std::optional<WallTime>* next_change = nullptr);

  // What is set under `name` or one of its aliases; nothing if that is empty. Views live as long as *this.
  std::optional<std::string_view> configured(std::string_view name) const;
  // The same, or the default; empty when there is neither.
  std::string_view text(std::string_view name) const;
  // These give the default also for a value that is not of their type.
  bool flag(std::string_view name) const;
  Milliseconds duration(std::string_view name) const;  // Never negative.

  const rules::AttributeMap& all() const { return values_; }  // Under the names that the CIB has.

 private:
  rules::AttributeMap values_;
};

}  // namespace systole::cib
