// LeftAlone: what it means for this node's start records that the cluster leaves a resource alone, because it
// is unmanaged or in maintenance. An administrator may then start it, or restart it with other parameters.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"
#include "controller/local/resource_records.h"

namespace systole::controller {

class LeftAlone {
 public:
  LeftAlone(ResourceRecords& records, std::string node) : records_(records), node_(std::move(node)) {}

  // The resources for whose failed stop this node was fenced, and those that are tied to them.
  std::set<std::string> suspects(const cib::Document& document, LocalTime now) const;
  // Until the next boot, this node does not vouch that what is left alone now is idle.
  void note(const cib::Document& document, LocalTime now);
  // A cleanup has erased the histories of these resources.
  void cleaned_up(const std::vector<std::string>& resources, const cib::Document& document, LocalTime now);

 private:
  ResourceRecords& records_;
  std::string node_;
};

}  // namespace systole::controller
