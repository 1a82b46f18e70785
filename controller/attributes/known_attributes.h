// KnownAttributes: the transient attributes that this daemon has seen, including those that were deleted
// since. Agents tell an attribute that has lost its value from one that nobody has set yet, and the CIB has
// no trace of either.
#pragma once

#include <map>
#include <set>
#include <string>

#include "cib/replica/replica.h"

namespace systole::controller {

class KnownAttributes {
 public:
  // After so many new names, those that are no longer in the CIB are forgotten.
  static constexpr std::size_t kMostNewNames = 10'000;

  explicit KnownAttributes(const cib::Document& document) { learn(document.root()); }

  void on_change(const cib::Change& change, const cib::Document& document);
  // The nodes that have had a value. It is empty if the attribute is unknown.
  std::set<std::string> nodes_of(const std::string& name) const;

 private:
  void learn(pugi::xml_node part);

  std::map<std::string, std::set<std::string>> nodes_;  // By name.
  std::size_t most_names_ = kMostNewNames;
};

}  // namespace systole::controller
