// Parts: the sets of top-level resources that constraints and containers tie together. What one part does
// shows in another only through the load on the nodes, and through the nodes' states.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "pengine/config/configuration.h"

namespace systole::pengine::engine {

class Parts {
 public:
  explicit Parts(const Configuration& config);

  std::size_t count() const { return count_; }
  // Of a configured resource, with or without an instance number.
  std::optional<std::size_t> find(std::string_view id) const;

 private:
  TextTable<std::size_t> by_id_;
  std::size_t count_ = 0;
};

}  // namespace systole::pengine::engine
