// The answer to an availability request: outages and sums for a period. Pure.
#pragma once

#include <optional>

#include "base/result.h"
#include "controller/availability/catalog.h"
#include "controller/availability/record.h"

namespace systole::ipc {
class Availability;  // ipc/systole.pb.h
class AvailabilityRequest;
}  // namespace systole::ipc

namespace systole::controller::availability {

// `present` ends now. It begins where the recorder has yet to vouch for the time; it is empty without one.
// Errors: kNotFound for a resource that is neither configured nor recorded; kInvalidArgument for the period.
Result<ipc::Availability> summarize(const Record& record, const Catalog& catalog, const Span& present,
                                    const ipc::AvailabilityRequest& request);

}  // namespace systole::controller::availability
