// pacemaker-based, -controld, -fenced and -schedulerd, as far as clients call them: `metadata` describes
// options in the form of a resource agent's parameters, and `version` names the release.
#include <algorithm>

#include "cli/pacemaker/option_lists.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"

namespace systole::cli {
namespace {

// Clients join the daemons' lists, and expect each cluster property in one of them.
std::string_view daemon_of(std::string_view property) {
  static constexpr std::string_view kOfController[] = {"cluster-infrastructure",
                                                       "cluster-name",
                                                       "cluster-recheck-interval",
                                                       "dc-deadtime",
                                                       "dc-version",
                                                       "election-timeout",
                                                       "fence-reaction",
                                                       "join-finalization-timeout",
                                                       "join-integration-timeout",
                                                       "load-threshold",
                                                       "node-action-limit",
                                                       "shutdown-escalation",
                                                       "stonith-max-attempts",
                                                       "stonith-watchdog-timeout",
                                                       "transition-delay"};
  if (property == "enable-acl" || property == "cluster-ipc-limit") return "pacemaker-based";
  return std::ranges::find(kOfController, property) != std::end(kOfController) ? "pacemaker-controld"
                                                                               : "pacemaker-schedulerd";
}

std::string daemon_metadata(const std::string& daemon) {
  const bool fencer = daemon == "pacemaker-fenced";
  pugi::xml_document document;
  const pugi::xml_node parameters = add_option_list(
      document, daemon, fencer ? "Parameters that every fencing device takes" : "Cluster properties");
  for (const cib::Option& option :
       cib::options_of(fencer ? cib::OptionScope::kFencing : cib::OptionScope::kCluster)) {
    if (fencer || daemon_of(option.name) == daemon) add_option(parameters, option);
  }
  return "<?xml version=\"1.0\"?>\n" + xml_text(document.document_element());
}

}  // namespace

int run_daemon_metadata(Context& context) {
  Parsed parsed;
  const Manual manual{"describe cluster options to crmsh and pcs (the daemon itself is systoled)",
                      "(metadata | version)",
                      {},
                      "  pacemaker-schedulerd metadata\n",
                      kExits,
                      false};
  if (const auto done = begin(context, manual, parsed)) return *done;
  const std::string command = parsed.operands.size() == 1 ? parsed.operands.front() : "";
  if (command != "metadata" && command != "version")
    return report(context, {Errc::kInvalidArgument,
                            "takes `metadata` or `version`; to start the cluster: systemctl start systole"});
  context.console->out(command == "metadata"
                           ? daemon_metadata(context.name)
                           : fmt::format("CRM Version: {} ({})\n", kPacemakerVersion, kBuild));
  return 0;
}

}  // namespace systole::cli
