#include "cli/crm/commands/test_alert.h"

#include "cli/crm/shell.h"
#include "ipc/systole.pb.h"
#include "report/format/output.h"

namespace systole::crm {

bool run_test_alert(Shell& shell, const Invocation& call) {
  constexpr std::chrono::minutes kLongestTest{10};  // Each call ends at its alert's own timeout.
  Words args = call.args;
  ipc::Request request;
  request.mutable_test_alert()->set_all_members(std::erase(args, "--all") > 0);
  if (args.size() > 1 || (!args.empty() && (args[0].empty() || args[0].starts_with('-'))))
    return shell.usage(call);
  if (!args.empty()) request.mutable_test_alert()->set_alert(cli::printable(args[0]));
  auto session = shell.context().cluster();
  if (!session) return shell.error(session.error());
  const auto response = (*session)->ask_daemon(request, kLongestTest);
  if (!response) return shell.error(response.error());

  bool good = true;
  const auto print = [&](bool succeeded, const std::string& node, const std::string& text) {
    good = good && succeeded;
    shell.out(fmt::format("{:<6} {}: {}\n", succeeded ? "ok" : "FAILED", cli::printable(node),
                          cli::printable(text)));
  };
  for (const ipc::TestedAlert& each : response->tested_alerts()) {
    const std::string recipient = each.recipient().empty() ? "" : " for recipient " + each.recipient();
    print(each.failure().empty(), each.node(),
          each.failure().empty() ? fmt::format("Alert {}{} succeeded", each.alert(), recipient)
                                 : each.failure());
  }
  for (const ipc::NodeAnswer& answer : response->answers())
    if (answer.state() != ipc::NodeAnswer::DONE)
      print(false, answer.node(), "Not tested: " + answer.message());
  return good || shell.error("not every test alert was sent");
}

}  // namespace systole::crm
