// A change that an explanation suggests, as a phrase and as a command.
#include "base/shell_quoted.h"
#include "base/text.h"
#include "report/explain_text.h"

namespace systole::report {
namespace {

using pengine::Change;
using Fix = pengine::FailedOperation::Fix;

std::string cleanup_text(const Change& change) {
  const std::string where = change.node.empty() ? "" : " on " + change.node;
  if (change.by_itself)
    return fmt::format("the cause of the failures of {}{} passes, which clears them without a cleanup",
                       change.id, where);
  switch (change.fix) {
    case Fix::kParameters:
      return fmt::format("the parameters of {} are fixed and then its failures{} are cleaned up", change.id,
                         where);
    case Fix::kInstallation:
      return fmt::format("what {} needs is installed or repaired{} and then its failures are cleaned up",
                         change.id, where);
    case Fix::kPrivileges:
      return fmt::format("{} gets the privileges it needs{} and then its failures are cleaned up", change.id,
                         where);
    case Fix::kNothing:
      break;
  }
  return fmt::format("the failures of {}{} are repaired and cleaned up", change.id, where);
}

std::string cleanup_command(const Change& change) {
  if (change.by_itself) return {};
  const std::string edit =
      change.fix == Fix::kParameters ? fmt::format("crm configure edit {}; ", shell_quoted(change.id)) : "";
  return fmt::format("{}crm resource cleanup {}{}", edit, shell_quoted(change.id),
                     change.node.empty() ? "" : " " + shell_quoted(change.node));
}

}  // namespace

std::string change_text(const Change& change) {
  using Kind = Change::Kind;
  switch (change.kind) {
    case Kind::kRemoveConstraint:
      return fmt::format("constraint {} is removed", change.id);
    case Kind::kPrefer:
      return fmt::format("a location constraint gives {} a score of {} on {}", change.id, change.value,
                         change.node);
    case Kind::kStickiness:
      return fmt::format("the stickiness of {} is {}", change.id, change.value);
    case Kind::kCleanup:
      return cleanup_text(change);
    case Kind::kNodeOnline:
      return fmt::format("{} is taken out of standby", change.node);
    case Kind::kNodeReady:
      return fmt::format("{} is taken out of maintenance", change.node);
    case Kind::kNodeUp:
      return fmt::format("{} joins the cluster", change.node);
    case Kind::kStart:
      return fmt::format("{} is to be started (target-role)", change.id);
    case Kind::kManage:
      return fmt::format("{} is managed", change.id);
    case Kind::kTicket:
      return fmt::format("ticket {} is granted", change.id);
    case Kind::kCapacity:
      return fmt::format("{} has a capacity of {}", change.node, change.value);
    case Kind::kHealthy:
      return fmt::format("{} is healthy", change.node);
    case Kind::kQuorum:
      return "the partition has quorum";
    case Kind::kProperty:
      return fmt::format("the property {} is {}", change.id, change.value);
    case Kind::kFencing:
      return "a fencing device is configured";
    case Kind::kRepairTracked:
      return fmt::format("what {} checks is repaired on {}", change.id, change.node);
    case Kind::kTrackerPasses:
      return fmt::format("{} finds no fault on {}", change.id, change.node);
    case Kind::kRepairInterface:
      return fmt::format("the interfaces that {} watches are up on {}", change.id, change.node);
    case Kind::kListened:
      return fmt::format("{} has finished listening on {}", change.id, change.node);
  }
  return "";
}

std::string change_command(const Change& change) {
  using Kind = Change::Kind;
  switch (change.kind) {
    case Kind::kRemoveConstraint:
      return "crm configure delete " + shell_quoted(change.id);
    case Kind::kPrefer:
      return fmt::format(
          "crm configure location {} {} {}: {}", shell_quoted(preference_id(change)), shell_quoted(change.id),
          change.value == "INFINITY" ? "inf" : shell_quoted(change.value), shell_quoted(change.node));
    case Kind::kStickiness:
      return fmt::format("crm resource meta {} set resource-stickiness {}", shell_quoted(change.id),
                         shell_quoted(change.value));
    case Kind::kCleanup:
      return cleanup_command(change);
    case Kind::kNodeOnline:
      return "crm node online " + shell_quoted(change.node);
    case Kind::kNodeReady:
      return "crm node ready " + shell_quoted(change.node);
    case Kind::kStart:
      return "crm resource start " + shell_quoted(change.id);
    case Kind::kManage:
      return "crm resource manage " + shell_quoted(change.id);
    case Kind::kTicket:
      return fmt::format("crm_ticket --ticket {} --grant", shell_quoted(change.id));
    case Kind::kCapacity: {
      std::string text;
      for (std::string_view rest = change.value; !rest.empty();) {
        const std::string_view word = take_until(rest, ' ');
        const std::size_t equals = word.find('=');
        text += fmt::format("{}crm node utilization {} set {} {}", text.empty() ? "" : "; ",
                            shell_quoted(change.node), shell_quoted(word.substr(0, equals)),
                            equals == std::string::npos ? "" : shell_quoted(word.substr(equals + 1)));
      }
      return text;
    }
    case Kind::kProperty:
      return fmt::format("crm configure property {}={}", shell_quoted(change.id), shell_quoted(change.value));
    case Kind::kHealthy:
    case Kind::kNodeUp:
    case Kind::kQuorum:
    case Kind::kFencing:
    case Kind::kRepairTracked:
    case Kind::kTrackerPasses:
    case Kind::kRepairInterface:
    case Kind::kListened:
      return "";
  }
  return "";
}

}  // namespace systole::report
