// Watch: compares the cluster with how it was before, on behalf of one node's job. What it must not forget is
// in the job, so it outlasts a restart of the worker, a cleanup and a failure-timeout.
#pragma once

#include <optional>
#include <vector>

#include "admin/operations/roll/roll_proof.h"
#include "admin/operations/roll/roll_retreat.h"
#include "admin/operations/roll/roll_step.h"
#include "cli/crm/planned/roll_job.h"

namespace systole::crm::roll {

class Watch {
 public:
  explicit Watch(Job& job) : job_(job) {}

  // At each look, also before the node's turn. The first call must see an idle cluster.
  Result<void> note_failures(cli::Session& session, const cib::Document& document,
                             const pengine::ClusterStatus& status, const Record& record, bool is_own_turn);
  // Fills in the objections, and what is new, missing or unproven. `seen` was gathered without a tolerance.
  void judge(const cli::Readiness& seen, const pengine::ClusterStatus& status, Facts& facts);
  // At the node's own turn.
  Setback setback(const Record& record) const;
  // Of the proofs that judge() has last missed, those that are due.
  Result<void> demand_monitors(cli::Session& session, std::uint64_t now) const;

 private:
  bool awaits_repair(const Record& record, const std::string& node, bool is_own_turn) const;
  void note_excused(const cib::Document& document, LocalTime now);
  void note_strays(const cib::Document& document, const pengine::ClusterStatus& status, const Record& record);

  Job& job_;
  std::vector<Proof> open_;
};

// The identities of the findings about resources that a bad update may explain.
std::vector<std::string> damage_among(const cli::Findings& objections);

}  // namespace systole::crm::roll
