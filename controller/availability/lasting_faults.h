// The faults in the record that have not ended, as pengine::Memory describes them. Pure.
#pragma once

#include "controller/availability/catalog.h"
#include "controller/availability/record.h"

namespace systole::ipc {
class Memory;  // ipc/systole.pb.h
}

namespace systole::controller::availability {

constexpr std::int64_t kDoublingKeptMs = 24 * 3'600'000;

void add_downtimes(const Record& record, const Catalog& catalog, ipc::Memory& memory);
// `now` is record time.
void add_doublings(const Record& record, const Catalog& catalog, std::int64_t now, ipc::Memory& memory);

}  // namespace systole::controller::availability
