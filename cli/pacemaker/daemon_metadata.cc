// pacemaker-based, -controld, -fenced and -schedulerd, as far as clients call them: `metadata` describes
// options in the form of a resource agent's parameters, and `version` names the release.
#include <algorithm>

#include "cib/document/options.h"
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

// Clients check values by this type, so "string" is for all that takes more than they would allow.
const char* content_type(const cib::Option& option) {
  using enum cib::OptionType;
  if (option.type == kChoice) return "select";
  if (!option.words.empty()) return "string";
  if (option.type == kBoolean) return "boolean";
  if (option.type == kInteger || option.type == kCount || option.type == kScore) return "integer";
  return option.type == kDuration || option.type == kTimeout ? "time" : "string";
}

void add_descriptions(pugi::xml_node parent, std::string_view text) {
  for (const char* kind : {"longdesc", "shortdesc"}) {
    const pugi::xml_node description = add(parent, kind);
    set(description, "lang", "en");
    set_text(description, text);
  }
}

void add_parameter(pugi::xml_node parameters, const cib::Option& option) {
  const pugi::xml_node parameter = add(parameters, "parameter");
  set(parameter, "name", option.name);
  const bool missing = option.support == cib::OptionSupport::kNotImplemented;
  add_descriptions(parameter, fmt::format("{}{}", missing ? "Not implemented: " : "", option.description));
  const pugi::xml_node content = add(parameter, "content");
  set(content, "type", content_type(option));
  if (!option.default_value.empty()) set(content, "default", option.default_value);
  if (option.type != cib::OptionType::kChoice) return;
  for (const std::string_view word : option.word_list()) set(add(content, "option"), "value", word);
}

std::string daemon_metadata(const std::string& daemon) {
  const bool fencer = daemon == "pacemaker-fenced";
  pugi::xml_document document;
  const pugi::xml_node agent = add(document, "resource-agent");
  set(agent, "name", daemon);
  set(agent, "version", kPacemakerVersion);
  set_text(add(agent, "version"), "1.1");
  add_descriptions(agent, fencer ? "Parameters that every fencing device takes" : "Cluster properties");
  const pugi::xml_node parameters = add(agent, "parameters");
  for (const cib::Option& option :
       cib::options_of(fencer ? cib::OptionScope::kFencing : cib::OptionScope::kCluster)) {
    if (fencer || daemon_of(option.name) == daemon) add_parameter(parameters, option);
  }
  return "<?xml version=\"1.0\"?>\n" + xml_text(agent);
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
