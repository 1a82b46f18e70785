// Liveness: the base of checkers that ask, while faults still come and go, for what must happen in a part of
// the cluster that has quorum and has been well for a while.
#pragma once

#include <string>

#include "sim/checks/checkers.h"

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
  // Each remote node on which something runs is connected to a member of that view.
  bool are_remotes_well(const Cluster::Machine& dc) const;
  static bool in_maintenance(const Cluster::Machine& dc);
  // And is not to be stopped.
  static bool is_configured(const std::string& top, const Cluster::Machine& dc);
  // Whether the node is neither in standby, nor leaving, nor one that the workload bans the service from or
  // that the status names as kept free of it after failed stops.
  bool may_run_on(const std::string& service, const Cluster::Machine& m, const cib::Document& document) const;

 private:
  void watch();
  bool is_well(const Cluster::Machine& dc);

  static constexpr Seconds kLook{5};
  static constexpr Seconds kFencing{240};  // Until a device that was bad is asked again: it may have hung.
  Time troubled_{}, unfenced_{-kFencing};
};

}  // namespace systole::sim
