// How a fuzz target plays its input: one operation after another on a new Bench, which reads each from the
// input itself. What is under way at the end comes to rest, where it has a rest().
#pragma once

#include "membership/codec.h"

namespace systole::sim {

template <typename Bench>
int play(const std::uint8_t* data, std::size_t size) {
  if (size > 4096) return 0;
  Bench bench;
  membership::Reader input(ByteView(data, size));
  while (!input.done() && input.ok()) bench.operate(input);
  if constexpr (requires { bench.rest(); }) bench.rest();
  return 0;
}

}  // namespace systole::sim
