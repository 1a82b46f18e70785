// The outlet tables of PDU families. An outlet's number is the last part of its OID in each column.
#pragma once

#include "agents/fence/pdu/snmp.h"

namespace systole::fence::pdu {

struct Model {
  std::string id;
  Oid state, control, names;  // Columns. `names` may be empty.
  long state_on = 1, state_off = 2, control_on = 1, control_off = 2;
};

// In the order in which they are probed.
const std::vector<Model>& known_models();
// The candidates that the options leave: all, the one in `model`, or the one that state_oid and others
// describe.
Result<std::vector<Model>> model_options(const Options& options);

}  // namespace systole::fence::pdu
