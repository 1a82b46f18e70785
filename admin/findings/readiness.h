// Why the cluster is not ready to be disturbed on purpose. A roll, a drill and the Ansible role ask this.
// Every finding here is an objection, whatever its grade.
#pragma once

#include "admin/findings/health.h"
#include "pengine/analysis/whatif.h"

namespace systole::cli {

// What a person has accepted.
struct Tolerance {
  std::vector<std::string> may_stop = {};  // Resources. A container stands for all that is in it.
  std::vector<Finding::Kind> ignored = {};

  bool lets_stop(const cib::Document& document, const std::string& resource) const;
  void drop_accepted(const cib::Document& document, Findings& findings) const;
};

// The running cluster as it is at one moment.
struct Readiness {
  ClusterInfo info;  // With the ring.
  cib::Document document = cib::Document::empty();
  Findings objections = {};
};
// Objects to what health finds wrong, to maintenance, to a roll or a drill, to a transition that is under
// way, and to replicas or DRBD devices of this host that are not in sync. It waits up to a second for the
// cluster to become idle.
Result<Readiness> gather_readiness(const Context& context, Session& session, const Tolerance& tolerance);

// Those of the findings of health that are objections, and the replicas that do not stream. Pure.
Findings objections_of(Findings health, const cib::Document& document, LocalTime now);

// The objection usually ends by itself, although that can take long.
bool passes_by_itself(const Finding& objection);

}  // namespace systole::cli
