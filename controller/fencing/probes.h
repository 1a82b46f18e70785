// What watchdog fencing and shared-disk fencing have in common: their messages, and when a node may publish
// what it promises.
#pragma once

#include <string>

#include "cib/replica/replica.h"
#include "controller/bus.h"
#include "controller/messages.pb.h"

namespace systole::controller {

// To all members, safely. A probe that cannot be sent is one that does not return, and an order that is lost
// ends in a timeout.
void send_watchdog_message(Bus& bus, wire::Watchdog::Kind kind, const NodeLife& life, Time now,
                           bool off = false, bool test = false);
// Tells the other members that this daemon ends in good order.
void say_farewell(Bus& bus, const membership::View& view, const NodeLife& self);
// From then on every member's CIB knows this incarnation, and none counts on the promise of an earlier one.
bool has_joined(const cib::Replica& replica, const std::string& name, const NodeLife& self);

}  // namespace systole::controller
