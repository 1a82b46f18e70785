// The site level: tickets.
#include "admin/language/xml.h"
#include "cli/crm/support/tools.h"
#include "cli/tool/output.h"

namespace systole::crm {
namespace {

bool show_ticket(Shell& shell, const std::string& ticket, bool time) {
  const auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  const auto state =
      document->section("status").child("tickets").find_child_by_attribute("id", ticket.c_str());
  if (!state) return shell.error(fmt::format("ticket {} has no state at this site", ticket));
  const auto granted_at = state.attribute("last-granted");
  if (time && !granted_at)
    return shell.error(fmt::format("ticket {} was never granted to this site", ticket));
  if (time)
    shell.out(
        fmt::format("ticket {} was last granted at {}\n", ticket, cli::ctime_text(granted_at.as_llong())));
  else
    shell.out(fmt::format("ticket {} is {}{}\n", ticket,
                          state.attribute("granted").as_bool() ? "granted" : "revoked",
                          state.attribute("standby").as_bool() ? " (standby)" : ""));
  return true;
}

bool run_site_ticket(Shell& shell, const Invocation& call) {
  if (call.args.size() != 2) return shell.usage(call);
  const std::string &verb = call.args[0], &ticket = call.args[1];
  if (verb == "show" || verb == "time") return show_ticket(shell, ticket, verb == "time");
  if (verb != "grant" && verb != "revoke" && verb != "standby" && verb != "activate" && verb != "delete")
    return shell.usage(call);
  if (verb == "grant" && !shell.ask(fmt::format("No other site may hold {}. Grant it to this one", ticket)))
    return shell.error(
        fmt::format("make sure that no other site holds {0}, then: crm -F site ticket grant {0}", ticket));
  return run_tool(shell, "crm_ticket",
                  {"--ticket", ticket, verb == "delete" ? "--cleanup" : "--" + verb, "--force"}) &&
         shell.settle();
}

constexpr Command kSiteCommands[] = {
    {.name = "ticket",
     .usage = "{grant | revoke | standby | activate | show | time | delete} <ticket>",
     .brief = "change or show a ticket",
     .help = "Nothing checks that only one site holds a ticket, so `grant` asks, or needs `crm -F`.\n\n  "
             "ticket revoke ticketA",
     .run = run_site_ticket},
};

constexpr Level kSiteLevel = {
    .name = "site",
    .brief = "tickets: which site may run what",
    .help = "Resources with an rsc_ticket constraint run only at the site that holds the ticket.",
    .commands = kSiteCommands,
    .minor = true};

}  // namespace

const Level& site_level() { return kSiteLevel; }

}  // namespace systole::crm
