#include "cli/crm/lvs/lvs.h"

#include "cli/crm/support/command_options.h"

namespace systole::crm {
namespace {

bool set_drained(Shell& shell, const Invocation& call, bool on) {
  const auto parsed = command_options(call, {{"now"}, {"wait"}, {"timeout", 0, kWithValue, "TIME"}});
  if (!parsed) return shell.error(parsed.error());
  const Words& words = parsed->operands;
  if (words.empty() || words.front().empty() || (parsed->has("now") && !on)) return shell.usage(call);
  Drain drain{.server = words.front(), .on = on};
  drain.directors.assign(words.begin() + 1, words.end());
  drain.now = parsed->has("now");
  const bool waits = parsed->has("wait");
  const auto limit = cli::time_option(*parsed, "timeout");
  if (!limit) return shell.error(limit.error());
  const std::optional<Milliseconds> timeout = *limit;
  if (timeout && !waits) return shell.error("--timeout limits --wait; add --wait, or leave it out");
  if (waits && !shell.live())
    return shell.error("--wait needs the running cluster, not a file or a shadow configuration");
  if (!shell.perform(drain)) return false;
  if (!waits) return shell.settle();
  return on ? wait_until_drained(shell, drain, timeout) : wait_until_serving(shell, drain, timeout);
}

bool run_lvs_drain(Shell& shell, const Invocation& call) { return set_drained(shell, call, true); }
bool run_lvs_undrain(Shell& shell, const Invocation& call) { return set_drained(shell, call, false); }

bool run_lvs_reload(Shell& shell, const Invocation& call) {
  return shell.perform(ReloadDirectors{call.args}) && confirm_reload(shell, call.args);
}

constexpr Command kLvsCommands[] = {
    {.name = "status",
     .usage = "[<resource> ...] [--output-as=text|json]",
     .brief = "each real server's weight, connections and last check",
     .help = "On every node it shows what the director with the virtual address reports.",
     .run = run_lvs_status,
     .args = {Arg::kResource}},
    {.name = "drain",
     .usage = "[--now] [--wait [--timeout=<time>]] <address>[:<port>] [<resource> ...]",
     .brief = "send no new clients to a real server",
     .help = "Sets its weight to 0 in the named resources, or in all that have it. Open connections go on,\n"
             "and persistent clients keep the server until their persistence ends.\n"
             "The setting is in the CIB, so it survives a reload and a failover.\n"
             "  --now    UDP flows, and the next connection of a persistent client, go to another server\n"
             "  --wait   return when the server is idle, or fail after --timeout\n\n"
             "  drain --wait 10.0.0.2   on all ports\n  drain 10.0.0.2:80 web   in one service",
     .run = run_lvs_drain,
     .args = {Arg::kNone, Arg::kResource}},
    {.name = "undrain",
     .usage = "[--wait [--timeout=<time>]] <address>[:<port>] [<resource> ...]",
     .brief = "give a drained server its weight back",
     .help = "The server gets connections again if its checks pass.\n"
             "  --wait   return when it does, or fail after --timeout",
     .run = run_lvs_undrain,
     .args = {Arg::kNone, Arg::kResource}},
    {.name = "reload",
     .usage = "[<resource> ...]",
     .brief = "make every director read its configuration file again",
     .help =
         "Copy the file to all directors first. One that refuses it runs on with its previous configuration.",
     .run = run_lvs_reload,
     .args = {Arg::kResource}},
};

}  // namespace

const Level& lvs_level() {
  static constexpr Level kLvsLevel{"lvs", "the load balancer's real servers",
                                   "Works on resources of ocf:systole:LVS and ocf:systole:ldirectord.",
                                   kLvsCommands};
  return kLvsLevel;
}

}  // namespace systole::crm
