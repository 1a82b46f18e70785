// run_seed(): one simulated cluster from its first boot through its faults to rest, and what was found.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/time.h"
#include "sim/workload.h"

namespace systole::sim {

struct Bench;
class Checker;

struct SeedOptions {
  Profile profile = Profile::kMixed;
  std::string scenario;  // Empty: random faults.
  Drop drop;
  std::function<void(Time, std::string_view)> trace;  // Every line; empty: none.
  std::string alerts;  // That section of the initial configuration; empty: none.
  std::function<std::unique_ptr<Checker>(Bench&)> checker;  // One more, which looks last.
};
struct SeedResult {
  std::string violation;  // "NAME: what"; empty: nothing found.
  std::uint64_t digest = 0;
  std::uint64_t events = 0;
  unsigned nodes = 0;
  Duration simulated{}, rested{};  // Of virtual time; of it, the ring's rest.
  std::string summary;
  // The scheduler's input if the cluster never rests, because every new plan moves something; else empty.
  std::string restless_input;
  // Name of the checker.
  std::string checker() const { return violation.substr(0, violation.find(':')); }
};

SeedResult run_seed(std::uint64_t seed, const SeedOptions& options = {});

}  // namespace systole::sim
