// How many seeds a test of the simulated ring runs.
#pragma once

#include <cstdint>
#include <cstdlib>

namespace systole::sim {

// Sanitizers make the ring twenty times as slow. The default parts of ./dev test set SYSTOLE_FEW_SEEDS, and
// its part "unit-long" runs `all`.
inline std::uint64_t seed_count([[maybe_unused]] std::uint64_t all, [[maybe_unused]] std::uint64_t few,
                                [[maybe_unused]] std::uint64_t sanitized) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  return sanitized;
#else
  return std::getenv("SYSTOLE_FEW_SEEDS") != nullptr ? few : all;
#endif
}

}  // namespace systole::sim
