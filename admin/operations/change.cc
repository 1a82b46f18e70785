#include "admin/operations/change.h"

#include "admin/operations/restart.h"

namespace systole::crm {

Result<void> send_orders(cli::Session& session, const std::vector<Order>& orders) {
  for (const Order& order : orders) {
    Result<void> sent;
    if (const auto* attribute = std::get_if<TransientAttribute>(&order))
      sent = attribute->value ? session.set_attribute(attribute->node, attribute->name, *attribute->value)
                              : session.delete_attribute(attribute->node, attribute->name);
    else if (const auto* cleanup = std::get_if<cli::Cleanup>(&order))
      sent = session.cleanup(*cleanup);
    else if (const auto* off = std::get_if<ConfirmOff>(&order))
      sent = session.confirm_off(off->node);
    else if (std::holds_alternative<StopWaiting>(order))
      sent = session.cancel_wait_for_all();
    else if (const auto* expected = std::get_if<ExpectVotes>(&order))
      sent = session.set_expected_votes(expected->votes);
    else if (const auto* dismissal = std::get_if<Dismiss>(&order))
      sent = session.dropped_changes({dismissal->id}).transform([](const auto&) {});
    else if (const auto* restart = std::get_if<Restart>(&order))
      sent = restart_and_watch(session, *restart);
    else if (const auto* rest = std::get_if<AfterStop>(&order))
      sent = rest->carry_out(session);
    else
      sent = session.fence(std::get<Fence>(order).node, "reboot", {}).transform([](const auto&) {});
    if (!sent) return sent;
  }
  return {};
}

}  // namespace systole::crm
