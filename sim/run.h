// Run: one cluster in a world of its own with all checkers, from its boot through its faults to rest.
#pragma once

#include "sim/checks/checkers.h"
#include "sim/faults/faults.h"
#include "sim/run_seed.h"

namespace systole::sim {

class Run {
 public:
  using Adjust = std::function<void(ClusterShape&)>;
  using Allows = decltype(Injector::Administration::allows);

  // The world's time is `begin` when the cluster is made. A trace counts from there.
  Run(std::uint64_t seed, const SeedOptions& options, Workload workload, Time begin = {},
      const Adjust& adjust = {});
  ~Run();
  Run(const Run&) = delete;
  Run& operator=(const Run&) = delete;

  Cluster& cluster() { return *cluster_; }
  Checkers& checkers() { return checkers_; }
  Workload& workload() { return workload_; }  // Its faults and its number of nodes may change until go().

  void go(Allows allows = {});  // Brings the faults about, ends them, and judges the cluster at rest.
  SeedResult result();

 private:
  std::unique_ptr<Cluster> start(std::uint64_t seed, const SeedOptions& options, const Adjust& adjust);
  void look_for_secrets(std::string_view line);
  bool settle(Duration bound);
  void rest();

  World world_;
  Workload workload_;
  Time begin_;
  bool secret_seen_ = false, planned_anew_ = false;
  std::string restless_input_;
  Time looked_at_{};  // Before that, what died while its monitor lied may not have been found.
  std::unique_ptr<Cluster> cluster_;
  Checkers checkers_;
  std::optional<Injector> injector_;
};

}  // namespace systole::sim
