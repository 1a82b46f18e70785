// The failed actions and the fencings that a cluster has on record, and what it is asked to run, to tell
// later what is new.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "admin/session/session.h"
#include "base/local_time.h"
#include "cib/reading/restarts.h"
#include "report/status/cluster_view.h"

namespace systole::crm {

std::string failure_sentence(const cli::OperationView& op);  // "start of web on n2 failed: error"

struct RecordedFailures {
  // Each has a sentence, under a key that differs if the same thing happens again.
  std::map<std::string, std::string> failures;
  // The primitives, clones and bundles that are not stopped on purpose, and whether each runs anywhere.
  std::map<std::string, bool> wanted;
  // The resources, containers and tags with a part that is blocked, or is wanted and does not work. A part
  // whose promotion has failed needs a primary.
  std::set<std::string> down;
  std::vector<cib::restarts::Rollout> rollouts;
};

Result<RecordedFailures> recorded_failures(cli::Session& session, LocalTime now);

// A sentence for each new failure, and for each resource that has become wanted and does not run.
std::vector<std::string> new_failures(const RecordedFailures& before, const RecordedFailures& after);

// Those of `named` that are down after a new failure, which may be that of a resource that they need.
std::vector<std::string> left_failed(const RecordedFailures& before, const RecordedFailures& after,
                                     const std::set<std::string>& named);

}  // namespace systole::crm
