// Has a resource's definition changed since an operation ran? The history has digests of its parameters.
#pragma once

#include <map>
#include <string>

#include "pengine/observed/history.h"
#include "pengine/observed/observed.h"

namespace systole::pengine::engine {

class ChangeDetector {
 public:
  explicit ChangeDetector(const Configuration& config) : config_(config) {}

  // `host`: of a bundle's connection, where its container runs.
  Change change(ResourceId resource, NodeId node, const Entry& entry, NodeId host = {});

 private:
  const std::string& digest_of(const AttributeMap& parameters);
  bool only_masked_differ(ResourceId resource, const Entry& entry, AttributeMap parameters);

  const Configuration& config_;
  TextTable<std::string> digests_;  // Most operations have the same few parameters, or none.
  std::string key_;
};

// The devices with which the node has been unfenced and whose parameters are different now.
std::vector<ResourceId> stale_unfencing(const Configuration& config, NodeId node);

}  // namespace systole::pengine::engine
