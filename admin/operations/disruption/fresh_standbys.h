// Brings the knowledge of standbys and replicas up to date for the check before a disruption.
#pragma once

#include "admin/findings/standby/examination.h"
#include "pengine/analysis/standby/arrivals.h"

namespace systole::crm {

// A resource that the change defines differently has not been examined as it will be.
void forget_redefined(pengine::Memory& memory, const cib::Document& before, const cib::Document& after);

// Has the members examine themselves for those that arrive, and puts the results into `memory`. Returns the
// nodes with arrivals that could not be examined.
std::vector<cli::Examination::Failure> examine_for(cli::Session& session, const pengine::Arrivals& arrivals,
                                                   pengine::Memory& memory);

// Whether a prediction with the one could differ from that with the other.
bool predicts_otherwise(const pengine::Memory& one, const pengine::Memory& other);

}  // namespace systole::crm
