// History updates on their way from a remote node to the member that records them. Pure.
#pragma once

#include "base/result.h"
#include "controller/records/results.h"
#include "controller/remote.pb.h"

namespace systole::controller {

wire::Update to_wire(const HistoryUpdate& update);
// As an update of `node`, whatever it says. kParse: something in it could not stand in a CIB.
Result<HistoryUpdate> from_wire(const wire::Update& update, const std::string& node);

}  // namespace systole::controller
