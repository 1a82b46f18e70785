// LeftAlone: what it means for this node's start records that the cluster leaves a resource alone, because it
// is unmanaged or in maintenance. An administrator may then start it, or restart it with other parameters.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"
#include "controller/local/started.h"

namespace systole::controller {

class LeftAlone {
 public:
  LeftAlone(Started& started, std::string node) : started_(started), node_(std::move(node)) {}

  // The resources for whose failed stop this node was fenced, and those that are tied to them.
  std::set<std::string> suspects(const cib::Document& document, LocalTime now) const;
  // Until the next boot, this node does not vouch that what is left alone now is idle.
  void note(const cib::Document& document, LocalTime now);
  // A cleanup has erased the histories of these resources.
  void cleaned_up(const std::vector<std::string>& resources, const cib::Document& document, LocalTime now);
  // Whether the resource was cleaned up while it ran here and was left alone. It says so only once.
  bool take_refresh(const std::string& resource) { return refreshed_.erase(resource) > 0; }

 private:
  Started& started_;
  std::string node_;
  std::set<std::string> refreshed_;
};

}  // namespace systole::controller
