// The fencing level: check, history and cleanup.
#include <algorithm>

#include "admin/findings/fence_events.h"
#include "admin/session/fence_requests.h"
#include "admin/session/node_names.h"
#include "base/text.h"
#include "cib/fencing/registry.h"
#include "cli/crm/consent.h"
#include "cli/crm/shell.h"
#include "cli/crm/support/command_options.h"
#include "cli/fencing/check_report.h"
#include "cli/fencing/fire.h"
#include "cli/tool/output.h"

namespace systole::crm {
namespace {

struct FencingArguments {
  std::string node;  // Empty: all.
  bool json = false, fire = false;
  Milliseconds timeout{20000};
  std::optional<unsigned> level;  // With which --fire begins.
  bool watchdog = false;          // --fire leaves the devices out.
};

Result<FencingArguments> fencing_arguments(const Invocation& call,
                                           const std::vector<std::string_view>& allowed) {
  std::vector<cli::Option> options{
      kOutputAs, {"timeout", 0, kWithValue, "TIME"}, {"fire"}, {"level", 0, kWithValue, "N"}};
  std::erase_if(options,
                [&](const cli::Option& option) { return std::ranges::count(allowed, option.key) == 0; });
  const auto parsed = command_options(call, options);
  if (!parsed) return fail(parsed.error());
  const auto timeout = cli::parse_interval(parsed->value("timeout", "20"));
  if (parsed->operands.size() > 1) return fail(usage_error(call, "name one node at most"));
  if (!timeout || *timeout <= Milliseconds::zero())
    return fail(usage_error(call, "--timeout needs a time above 0, such as 20s"));
  const std::string node = parsed->operands.empty() || parsed->operands[0] == "*" ? "" : parsed->operands[0];
  if (parsed->has("fire") && node.empty()) return fail(usage_error(call, "--fire needs a node"));
  const auto level = number_from<unsigned>(parsed->value("level", ""));
  const bool watchdog = parsed->value("level", "") == cib::fencing::kWatchdogDevice;
  if (parsed->has("level") && ((!level && !watchdog) || !parsed->has("fire")))
    return fail(usage_error(
        call, "--level takes the number of a fencing level or the word watchdog, and needs --fire"));
  return FencingArguments{node, wants_json(*parsed), parsed->has("fire"), *timeout, level, watchdog};
}

Result<std::vector<cli::Finding>> fire_with_consent(Shell& shell, cli::Session& session,
                                                    const ipc::FenceCheck& check,
                                                    const FencingArguments& arguments) {
  const std::optional<unsigned> level = arguments.level;
  const std::string& node = check.targets(0).node();
  if (check.targets(0).remote())
    return fail(Errc::kUnsupported,
                "--fire watches only members. To test the remote node, run: stonith_admin --reboot {}", node);
  if (!check.targets(0).member())
    return fail(Errc::kUnavailable, "{} is not a member, so nobody would see whether it goes down", node);
  if (session.local_node() == node)
    return fail(Errc::kInvalidArgument, "This is {}: run the test on another node, which can watch it", node);
  const auto first_level = level ? cli::level_devices(check.targets(0), *level)
                                 : std::string(arguments.watchdog ? cib::fencing::kWatchdogDevice : "");
  if (!first_level) return fail(first_level.error());
  if (arguments.watchdog && check.targets(0).watchdog_ms() == 0 &&
      check.targets(0).watchdog_problem().empty())
    return fail(Errc::kUnsupported,
                "The cluster does not fence {} by its watchdog alone, so that cannot be tested", node);
  const std::string question = fmt::format(
      "Really {} {}? Its resources will fail over, and with swapped outlets another node loses power, "
      "possibly this one",
      check.action() == "off" ? "switch off" : "reboot", node);
  warn_of(shell, {.orders = {Fence{node}}});
  if (shell.can_ask() ? !shell.confirm(question) : !shell.options().force)
    return fail(Errc::kDenied,
                "{} was not fenced: this test really cuts its power. To consent, run `crm -F fencing check "
                "--fire {}{}`",
                node, node,
                level                ? fmt::format(" --level {}", *level)
                : arguments.watchdog ? " --level watchdog"
                                     : "");
  // After the question, which may have taken a while.
  const auto rests = session.document().and_then([&](const cib::Document& document) {
    return cli::check_membership_rests(
        pengine::cluster_status(document, local_time(shell.context().now())).nodes);
  });
  if (!rests) return fail(rests.error());
  shell.context().console->err(fmt::format("Fencing {} and watching which nodes go down...\n", node));
  return cli::fire(session, check, *first_level);
}

bool run_fencing_check(Shell& shell, const Invocation& call) {
  const auto arguments = fencing_arguments(call, {"output-as", "timeout", "fire", "level"});
  if (!arguments) return shell.error(arguments.error());
  const auto session = shell.session();
  if (!session) return shell.error(session.error());
  if (shell.context().console->terminal())
    shell.context().console->err("Asking the devices from every member...\n");
  auto check = cli::check_fencing(**session, cli::node_name(**session, arguments->node), arguments->timeout);
  if (!check) return shell.error(check.error());
  check->mutable_targets()->MergeFrom(check->remote_targets());
  if (check->targets().empty() && !arguments->node.empty())
    return shell.error(fmt::format("{} is no member or remote node of this cluster, so nothing was checked",
                                   cli::printable(arguments->node)));
  const auto document = (*session)->document();
  if (!document) return shell.error(document.error());
  std::vector<cli::Finding> findings =
      cli::check_findings(*check, &*document, local_time(shell.context().now()));
  if (!arguments->json) shell.out(cli::check_text(*check, findings));
  if (!arguments->json && !arguments->node.empty())
    shell.context().console->err("Outlets were not compared with other nodes'. For that, name no node.\n");
  if (arguments->fire) {
    shell.context().console->flush();
    const auto fired = fire_with_consent(shell, **session, *check, *arguments);
    if (!fired) return shell.error(fired.error());
    if (!arguments->json) shell.out(cli::health_text(*fired));
    // The test has replaced what was known of the watchdog before it.
    if (arguments->watchdog) findings.clear();
    findings.insert(findings.end(), fired->begin(), fired->end());
  }
  if (arguments->json) shell.out(cli::check_json(*check, findings));
  return !cli::any_wrong(findings);
}

bool run_fencing_history(Shell& shell, const Invocation& call) {
  const auto arguments = fencing_arguments(call, {"output-as"});
  if (!arguments) return shell.error(arguments.error());
  const auto all = shell.session().and_then([](cli::Session* session) { return session->fence_history(); });
  if (!all) return shell.error(all.error());
  const std::vector<cli::FenceEvent> events =
      cli::events_of(*all, cli::node_name(**shell.session(), arguments->node));
  std::string text = events.empty() ? "No fencing events.\n" : "";
  for (const cli::FenceEvent& event : events) text += cli::history_line(event) + "\n";
  shell.out(arguments->json ? cli::history_json(events) : text);
  return true;
}

bool run_fencing_cleanup(Shell& shell, const Invocation& call) {
  const auto arguments = fencing_arguments(call, {});
  if (!arguments) return shell.error(arguments.error());
  const auto cleaned = shell.session().and_then([&](cli::Session* session) {
    return cli::clean_fence_history(*session, cli::node_name(*session, arguments->node));
  });
  return cleaned || shell.error(cleaned.error());
}

constexpr Command kFencingCommands[] = {
    {.name = "check",
     .usage = "[[--fire [--level <number>|watchdog]] <node>] [--timeout <seconds>] [--output-as=text|json]",
     .brief = "which devices can fence each node, and from where",
     .help = "Every member asks every device for the power state of its nodes, for at most 20 s each. "
             "Nothing is\n"
             "switched, unless --fire is given: then the node is really fenced, to see that it and no other "
             "goes down.\n"
             "With --level, that test begins with the level of this number, or uses only the watchdog.\n"
             "  check\n  check --fire node2\n  check --fire node2 --level 2",
     .run = run_fencing_check,
     .args = {Arg::kNode}},
    {.name = "history",
     .usage = "[<node>] [--output-as=text|json]",
     .brief = "what was fenced, when, and which devices failed",
     .help = "Pending requests with what they wait for, then the newest 500 events, newest first.\nThe "
             "events survive restarts.",
     .run = run_fencing_history,
     .args = {Arg::kNode}},
    {.name = "cleanup",
     .usage = "[<node>]",
     .brief = "remove events from the history, on all nodes",
     .help = "Removes the events of one node, or all. It does not mark a node as fenced.\nDevices that these "
             "events showed to be miswired are used again, and so is a watchdog that has not reset its node.",
     .run = run_fencing_cleanup,
     .args = {Arg::kNode}},
};

constexpr Level kFencingLevel = {
    .name = "fencing",
    .brief = "check fencing devices, show and clean the history",
    .help = "Devices are configured with `configure primitive` and `configure fencing_topology`.",
    .commands = kFencingCommands};

}  // namespace

const Level& fencing_level() { return kFencingLevel; }

}  // namespace systole::crm
