// Liveness: the base of checkers that ask, while faults still come and go, for what must happen in a part of
// the cluster that has quorum and has been well for a while.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/checks/checkers.h"
#include "sim/checks/waits.h"

namespace systole::sim {

class Liveness : public Checker {
 public:
  explicit Liveness(Bench& bench);
  void on_view(Cluster::Machine& m, const membership::View& view) override;
  void on_quorum(Cluster::Machine& m) override;

 protected:
  virtual void look(const Cluster::Machine& dc) = 0;  // Every few seconds, while a view has quorum.

  const Cluster::Machine* quorate_dc();  // Null: no view has quorum.
  // Whether that view has not changed for so long, nothing has ailed its members, and fencing devices work.
  bool is_well_for(Duration time) const;
  // Whether a remote node that counts as connected, or on which something runs, is out of touch with that
  // view, and its timeouts have not passed yet.
  bool awaits_remote();
  // Whether the DC says that it waits for its turn to fence, and that turn need not have come yet.
  bool awaits_turn();
  static bool in_maintenance(const Cluster::Machine& dc);
  // And is not to be stopped.
  static bool is_configured(const std::string& top, const Cluster::Machine& dc);
  bool keeps_failing(const std::string& top) const;  // One of its services has a ServiceFault on some node.
  // Whether a fail count or last failure is that of starts which have failed by their health checks.
  static bool counts_checks(std::string_view attribute);
  // Whether the node is neither in standby, nor leaving, nor one that the workload bans the service from or
  // that the status names as kept free of it after failed stops. A guest that is left off runs on none.
  bool may_run_on(const std::string& service, const Cluster::Machine& m, const cib::Document& document) const;

 private:
  void watch();
  bool is_well(const Cluster::Machine& dc);
  void note_waits(const Cluster::Machine& dc);
  bool is_out_of_touch(const std::string& name, const Cluster::Machine& dc) const;
  // A wait begins anew after any trouble, and after a fencing that the DC has asked for.
  bool is_within(Time since, Duration longest) const;
  const LongestWaits& waits();

  static constexpr Seconds kLook{5};
  static constexpr Seconds kFencing{240};  // Until a device that was bad is asked again: it may have hung.
  Time troubled_{}, unfenced_{-kFencing}, fencing_{};
  std::map<std::string, Time> out_of_touch_;  // By remote node: since when.
  std::optional<Time> without_turn_;          // Since when.
  std::optional<LongestWaits> waits_;         // Read when they are first needed.
};

}  // namespace systole::sim
