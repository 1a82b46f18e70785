// `crm lvs status`: what the directors report, completed from the CIB.
#include "admin/state/directors.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <nlohmann/json.hpp>

#include "cli/crm/lvs/lvs.h"
#include "cli/crm/support/command_options.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

using LvsJson = nlohmann::json;

std::string cell_text(const LvsJson& value) {
  return value.is_null() ? "-" : value.is_string() ? value.get<std::string>() : value.dump();
}

std::string service_text(LvsJson& service, std::int64_t now) {
  constexpr std::string_view kRow = "    {:<21} {:<11} {:>7} {:>6} {:>8}  {}\n";
  std::string text = fmt::format(
      "  {} ({}){}\n", cell_text(service["service"]), cell_text(service["scheduler"]),
      service["panic"] == true ? " PANIC: too many checks fail, so failed servers stay in use" : "");
  if (service["node"].is_string() && service["node"] != "") {
    const LvsJson& has_address = service["has_address"];
    text += fmt::format("    As seen on {}{}\n", cell_text(service["node"]),
                        has_address == true    ? ", which has the virtual address"
                        : has_address == false ? ", which does not have the virtual address"
                                               : "");
  }
  text += fmt::format(kRow, "SERVER", "STATE", "WEIGHT", "ACTIVE", "INACTIVE", "LAST CHECK");
  for (LvsJson& server : service["servers"]) {
    const std::string address = cell_text(server["address"]);
    std::string check = cell_text(server["reason"]);
    if (server["checked"].is_number())
      check = fmt::format("{} {} s ago: {}", server["healthy"] == true ? "passed" : "failed",
                          std::max<std::int64_t>(0, now - server["checked"].get<std::int64_t>()), check);
    if (const LvsJson& clients = server["persistent_clients"];
        server["state"] == "drained" && clients.is_number() && clients != 0)
      check += fmt::format(" (persistent clients: {})", cell_text(clients));
    text += fmt::format(kRow,
                        (address.find(':') == std::string::npos ? address : "[" + address + "]") + ":" +
                            cell_text(server["port"]),
                        cell_text(server["state"]),
                        cell_text(server["weight"]) + "/" + cell_text(server["configured_weight"]),
                        cell_text(server["active_connections"]), cell_text(server["inactive_connections"]),
                        check.empty() ? "-" : check);
  }
  return text;
}

std::string director_text(LvsJson& status, std::int64_t now) {
  const auto nodes = status["nodes"].get<Words>();
  std::string text = cell_text(status["resource"]) + ": ";
  if (nodes.empty())
    text += status["live"] == true ? "running here, outside the cluster's control\n" : "stopped\n";
  else
    text += fmt::format("running on {}\n", fmt::join(nodes, ", "));
  if (status["note"] != "") text += fmt::format("  {}.\n", cli::printable(cell_text(status["note"])));
  if (!status["drained"].empty())
    text += fmt::format("  Drained: {}\n", fmt::join(status["drained"].get<Words>(), " "));
  for (LvsJson& service : status["services"]) text += service_text(service, now);
  return text;
}

}  // namespace

bool run_lvs_status(Shell& shell, const Invocation& call) {
  const auto parsed = command_options(call, {kOutputAs, {"json"}});
  if (!parsed) return shell.error(parsed.error());
  const auto survey = survey_directors(shell, parsed->operands);
  if (!survey) return shell.error(survey.error());
  const WallTime now = shell.context().now();
  LvsJson all = LvsJson::array();
  for (const DirectorResource& director : survey->directors) all.push_back(survey->status(director));
  if (wants_json(*parsed))
    shell.out(LvsJson{{"directors", all}}.dump(2, ' ', false, LvsJson::error_handler_t::replace) + "\n");
  else if (all.empty())
    shell.out("No resource of ocf:systole:LVS or ocf:systole:ldirectord is configured\n");
  else
    for (LvsJson& status : all) shell.out(director_text(status, epoch_seconds(now)));
  return true;
}

}  // namespace systole::crm
