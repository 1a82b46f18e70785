// For tests of two nodes that have lost each other: when does a node give its order?
#pragma once

#include "stonith/testing/test_cluster.h"

namespace systole::stonith {

// When the device got orders from `node`, counted from its first request. It asks again after each failure.
inline std::vector<Duration> order_times(TestCluster& c, unsigned node, Milliseconds delay, Duration span) {
  Request request = c.request(fmt::format("n{}", 3 - node));
  request.delay = delay;
  const Time began = c.time.now();
  c.fence(node, request);
  std::vector<Duration> times;
  while (c.time.now() - began < span) {
    c.time.run(Milliseconds(250));
    times.resize(c.plant.calls.size(), c.time.now() - began);
    if (c.answers.empty()) continue;
    if (c.answers.back().succeeded) break;
    c.answers.clear();
    c.fence(node, request);
  }
  return times;
}

inline Duration first_order(TestCluster& c, unsigned node, Milliseconds delay = {}) {
  c.view({node});
  return std::chrono::floor<Seconds>(order_times(c, node, delay, Seconds(200)).at(0));
}

}  // namespace systole::stonith
