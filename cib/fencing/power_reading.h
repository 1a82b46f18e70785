// What is known, without its metadata, of the power state that a device reads. Pure.
#pragma once

#include <cstdint>

#include "cib/fencing/registry.h"

namespace systole::cib::fencing {

enum class PowerReading : std::uint8_t {
  kTrue,          // "Off" means that the machine has no power.
  kUnknown,       // The agent might read a suspended guest, or an answer that it does not understand, as off.
  kLosesGuests,   // It reads a guest as off that has migrated to another hypervisor.
  kNotOfThePower  // The state is that of a disk, a switch port or the device itself.
};
PowerReading power_reading(const Device& device);

// Whether the early power query may ask the device. pcmk_early_query decides, unless it reads no power.
bool allows_early_query(const Device& device);

}  // namespace systole::cib::fencing
