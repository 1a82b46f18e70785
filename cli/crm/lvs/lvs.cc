#include "cli/crm/lvs/lvs.h"

namespace systole::crm {
namespace {

bool change_drained(Shell& shell, const Invocation& call, bool drain) {
  if (call.args.empty()) return shell.usage(call);
  return shell.perform(Drain{call.args[0], Words(call.args.begin() + 1, call.args.end()), drain}) &&
         shell.settle();
}

constexpr Command kLvsCommands[] = {
    {.name = "status",
     .usage = "[<resource> ...] [--output-as=text|json]",
     .brief = "each real server's weight, connections and last check",
     .help = "Weights, connections and check results are known only on the node that runs the director.\n"
             "Other nodes show where it runs, its servers, and which of them are drained.",
     .run = run_lvs_status,
     .args = {Arg::kResource}},
    {.name = "drain",
     .usage = "<address>[:<port>] [<resource> ...]",
     .brief = "send no new connections to a real server",
     .help = "Sets its weight to 0 in the named resources, or in all that have it. Open connections go on.\n"
             "The setting is in the CIB, so it survives a reload and a failover.\n"
             "  drain 10.0.0.2          on all ports\n  drain 10.0.0.2:80 web   in one service",
     .run = [](Shell& shell, const Invocation& call) { return change_drained(shell, call, true); },
     .args = {Arg::kNone, Arg::kResource}},
    {.name = "undrain",
     .usage = "<address>[:<port>] [<resource> ...]",
     .brief = "give a drained server its weight back",
     .help = "The server gets connections again if its checks pass.",
     .run = [](Shell& shell, const Invocation& call) { return change_drained(shell, call, false); },
     .args = {Arg::kNone, Arg::kResource}},
};

}  // namespace

const Level& lvs_level() {
  static constexpr Level kLvsLevel{"lvs", "the load balancer's real servers",
                                   "Works on resources of ocf:systole:LVS and ocf:systole:ldirectord.",
                                   kLvsCommands};
  return kLvsLevel;
}

}  // namespace systole::crm
