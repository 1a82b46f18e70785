#include "cli/crm/commands/move.h"

#include <algorithm>
#include <ctime>

#include "admin/edit/agents.h"
#include "admin/language/xml.h"
#include "admin/operations/standstill.h"
#include "base/text.h"
#include "cib/document/nearest.h"
#include "cib/document/values.h"

namespace systole::crm {
namespace {

// RSC [NODE] [LIFETIME] [force] [--may-stop]: a node is recognised by its name, a lifetime by its form.
Result<Move> parse_move(const Words& args, const Configuration& configuration, bool ban) {
  Move request{args[0], {}, {}, false};
  if (!configuration.find_resource(request.resource))
    return fail(Errc::kNotFound, "{}", configuration.missing("resource", request.resource));
  for (std::size_t i = 1; i < args.size(); ++i) {
    if (args[i] == "force" || args[i] == "-f") {
      request.force = true;
    } else if (args[i] == "--may-stop" && !ban) {
      request.may_stop = true;
    } else if (request.node.empty() && configuration.find_node(args[i])) {
      request.node = object_id(configuration.find_node(args[i]));
    } else if (auto lifetime = parse_lifetime(args[i]); lifetime && !request.lifetime) {
      request.lifetime = *lifetime;
    } else {
      Words nodes;
      for (const auto node : configuration.section("nodes").children("node"))
        nodes.push_back(object_id(node));
      return fail(Errc::kInvalidArgument,
                  "'{}' is neither a node of this cluster nor a lifetime (PT1H, P30D, 30min; dates are not "
                  "offered){}",
                  args[i], cib::did_you_mean(args[i], nodes));
    }
  }
  return request;
}

bool move_or_ban(Shell& shell, const Invocation& call, bool ban) {
  if (call.args.empty() || call.args.size() > 5) return shell.usage(call);
  auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  auto change = parse_move(call.args, Configuration(document->root()), ban).and_then([&](const Move& move) {
    const Operation operation =
        ban ? Operation(Ban{move.resource, move.node, move.lifetime}) : Operation(move);
    auto prepared = prepare(shell, std::move(*document), operation);
    if (prepared) warn_of_standstills(shell, operation, *prepared);
    return prepared;
  });
  return change ? shell.carry_out(*change) && shell.settle() : shell.error(change.error());
}

}  // namespace

bool run_move(Shell& shell, const Invocation& call) { return move_or_ban(shell, call, false); }
bool run_ban(Shell& shell, const Invocation& call) { return move_or_ban(shell, call, true); }

bool run_clear(Shell& shell, const Invocation& call) {
  if (call.args.empty() || call.args.size() > 2) return shell.usage(call);
  return shell.perform(ClearMoves{call.args[0], call.args.size() == 2 ? call.args[1] : ""}) && shell.settle();
}

}  // namespace systole::crm
