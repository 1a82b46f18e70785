#include "controller/fencing/probes.h"

#include "controller/records/node_states.h"
#include "controller/records/properties.h"

namespace systole::controller {
namespace {

Bytes watchdog_bytes(wire::Watchdog::Kind kind, const NodeLife& life, Time now, bool off, bool test) {
  wire::Message message;
  wire::Watchdog& body = *message.mutable_watchdog();
  body.set_kind(kind);
  body.set_node(raw(life.node));
  body.set_incarnation(raw(life.incarnation));
  body.set_sent_ms(to_ms(now - Time{}));
  body.set_off(off);
  body.set_test(test);
  const std::string bytes = message.SerializeAsString();
  return {bytes.begin(), bytes.end()};
}

}  // namespace

void send_watchdog_message(Bus& bus, wire::Watchdog::Kind kind, const NodeLife& life, Time now, bool off,
                           bool test) {
  (void)bus.multicast(Channel::kController, watchdog_bytes(kind, life, now, off, test),
                      membership::Delivery::kSafe);
}

void say_farewell(Bus& bus, const membership::View& view, const NodeLife& self) {
  for (const NodeLife& member : view.members)
    if (member != self)
      bus.tell(Channel::kController, member.node,
               watchdog_bytes(wire::Watchdog::FAREWELL, self, {}, false, false));
}

bool has_joined(const cib::Replica& replica, const std::string& name, const NodeLife& self) {
  const cib::Document& document = replica.document();
  return replica.synced() && known_life(document, name) == self &&
         std::string_view(node_state(document, self.node).attribute("join").value()) == "member";
}

}  // namespace systole::controller
