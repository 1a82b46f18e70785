// The top: status, verify, explain, whatif; everything else is a level below.
#include "cli/crm/availability/availability_command.h"
#include "cli/crm/commands/explain.h"
#include "cli/crm/commands/report.h"
#include "cli/crm/commands/whatif.h"
#include "cli/crm/commit.h"
#include "cli/crm/shell.h"
#include "cli/crm/simulate.h"
#include "cli/crm/status/status_command.h"

namespace systole::crm {
namespace {

bool run_verify(Shell& shell, const Invocation& call) {
  if (!call.args.empty() && call.args != Words{"scores"}) return shell.usage(call);
  auto session = shell.session();
  if (!session) return shell.error(session.error());
  auto document = (*session)->document();
  if (!document) return shell.error(document.error());
  const bool good = shell.report(judge(shell, nullptr, *document, true));
  return (call.args.empty() || run_scores(shell, call)) && good;
}

constexpr Command kCommands[] = {
    kStatusCommand,
    {.name = "verify",
     .usage = "[scores]",
     .brief = "check the cluster's configuration for errors",
     .help = "Structure, references, the agents' parameters and timeouts, and the scheduler's errors and "
             "warnings.",
     .run = run_verify},
    {.name = "report",
     .usage = "[-f <time>] [-t <time>] [-n <nodes> | -S] [-u <user>] [-l <log file>]... [-p <pattern>]... "
              "[-d] [-Z] [<name>]",
     .brief = "an archive of configuration, status, history and logs",
     .help = "Writes NAME.tar.gz with each node's view of the cluster, its logs and its saved scheduler "
             "inputs. The "
             "other nodes are asked by ssh, and their parts are below nodes/. Passwords, keys and tokens "
             "are replaced by ******, also where a log repeats them.\n\n"
             "  -f, -t TIME  the period of the journal and the inputs (default: the last 12 hours)\n"
             "  -n NODES     these other nodes, instead of all; may be repeated\n"
             "  -S           this node alone\n"
             "  -u USER      log in as this user, who then needs sudo (default: root)\n"
             "  -X OPTION    an option for ssh, such as Port=2222\n"
             "  -l, -E FILE  another log file\n"
             "  -p PATTERN   also hide attributes whose names match this regular expression\n"
             "  -d           write a directory, not an archive\n"
             "  -Z           overwrite an earlier report\n\n"
             "  report -f '2026-03-01 02:00' failover",
     .run = run_report,
     .args = {Arg::kFile},
     .minor = true},
    {.name = "explain",
     .usage = "[<resource> [on <node>]] [--at <time> | -x <file>] [--output-as=text|json|xml]",
     .brief = "why a resource is where it is, and what would change that",
     .help = "Names every constraint, score and failure that counts, node by node, what the cluster is about "
             "to do\n"
             "and why. Every change that is suggested has been simulated on a copy of the configuration.\n"
             "  explain                           planned actions, and blocked ones with their cause\n"
             "  explain WebIP                     why it runs where it does, or why it does not run\n"
             "  explain WebIP on node2            only why (not) there\n"
             "  explain WebIP --at 02:14          why it last moved, started or stopped up to then\n"
             "  explain WebIP -x pe-input-7.bz2   of a saved input or configuration\n"
             "Times: 02:14, yesterday 23:10, 2026-03-01 02:14:30, 2h ago, now, @UNIXSECONDS\n",
     .run = run_explain,
     .args = {Arg::kResource, Arg::kNode}},
    {.name = "whatif",
     .usage = "'<event>' ['<event>'…] | --all-single | --all-double  [--all] [-x <file>] "
              "[--output-as=text|json|xml]",
     .brief = "what a failure or an intervention would lead to",
     .help = "Simulates the events. Shows where resources end up, which stop, and what cannot be recovered.\n"
             "Events:\n"
             "  NODE dies | leaves | returns | standby | online | maintenance\n"
             "  RESOURCE fails [for good | its check] [on NODE] | stops | starts\n"
             "  device DEVICE fails\n"
             "  ticket TICKET revoked | granted | standby | active\n"
             "  quorum lost | regained\n"
             "Examples:\n"
             "  whatif 'node2 dies' 'device pdu1 fails'\n"
             "  whatif node2 dies and web fails on node1\n"
             "  whatif --all-single               every node, resource and fencing device, one at a time\n"
             "  whatif --all-double -x cib.xml    every pair of them\n",
     .run = run_whatif,
     .args = {Arg::kObject}},
    kAvailabilityCommand,
};

constexpr Level kLevel = {
    .name = "",
    .brief = "",
    .help =
        "crm, the shell of the cluster. `crm LEVEL COMMAND …` does one thing, `crm` alone opens the "
        "shell.\n\n"
        "First steps:\n"
        "  crm status                        what runs where\n"
        "  crm ra info ocf:heartbeat:IPaddr2  an agent's parameters\n"
        "  crm configure primitive WebIP ocf:heartbeat:IPaddr2 params ip=192.0.2.10\n"
        "  crm resource move WebIP node2     and `crm resource clear WebIP` afterwards\n"
        "  crm node standby node1            before maintenance, then `crm node online node1`",
    .commands = kCommands};

}  // namespace

const Level& root_level() { return kLevel; }

}  // namespace systole::crm
