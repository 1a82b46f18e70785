// What the fencing devices say about nodes that a person takes to be off.
#pragma once

#include "admin/operations/disruption/disruption.h"

namespace systole::ipc {
class FenceCheck;
}  // namespace systole::ipc

namespace systole::crm {

// One for each device. "On" from one member outweighs "off" from another. Pure.
std::vector<PowerReading> readings_of(const ipc::FenceCheck& check);

// Asks the devices, and adds their answers to the assessment. A node that is on is a harm.
void read_power(cli::Session& session, const std::vector<ConfirmOff>& nodes, Assessment& assessment);

}  // namespace systole::crm
