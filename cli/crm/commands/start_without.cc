#include "cli/crm/commands/start_without.h"

#include <set>

#include "admin/language/xml.h"
#include "admin/operations/disruption/expectation.h"
#include "admin/session/host.h"
#include "admin/state/votes.h"
#include "cli/crm/consent.h"
#include "cli/crm/support/command_options.h"
#include "pengine/analysis/whatif.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

bool await_info(cli::Session& session, Duration limit,
                const std::function<bool(const cli::ClusterInfo&)>& holds) {
  constexpr Milliseconds kStep{200};
  for (Duration waited{}; waited < limit; waited += kStep) {
    const auto info = session.info();
    if (!info || holds(*info)) return info.has_value();
    cli::sleep_for(kStep);
  }
  return false;
}

std::vector<pengine::Service> services_at_rest(cib::Document document, const cli::ClusterInfo& info,
                                               LocalTime now) {
  pengine::Situation situation{std::move(document)};
  pengine::settle(situation, now, cli::present_of(info));
  return pengine::services_of(situation.document, now);
}

// Agents such as ping set their node attribute only when they run. This deletes the location constraints that
// read an attribute which no node has yet, and returns the attributes.
std::set<std::string> drop_undecided_rules(cib::Document& document) {
  std::set<std::string> known, awaited;
  for (const char* section : {"nodes", "status"})
    for (const pugi::xpath_node& pair : document.section(section).select_nodes(".//nvpair"))
      known.insert(pair.node().attribute("name").value());
  pugi::xml_node constraints = document.section("constraints");
  for (const pugi::xml_node constraint : elements(constraints)) {
    bool undecided = false;
    for (const pugi::xpath_node& test : constraint.select_nodes(".//expression")) {
      const std::string name = test.node().attribute("attribute").value();
      if (name.starts_with('#') || known.contains(name)) continue;
      awaited.insert(name);
      undecided = true;
    }
    if (undecided) constraints.remove_child(constraint);
  }
  return awaited;
}

std::string place_text(const pengine::Service& service) {
  const std::string primary =
      service.promoted.empty() ? "" : fmt::format(", promoted on {}", fmt::join(service.promoted, ", "));
  return fmt::format("runs on {}{}", fmt::join(service.nodes, ", "), primary);
}

std::string cold_start_text(const Change& change, const cli::ClusterInfo& info, WallTime now) {
  cib::Document expected = expect_orders(change.copy.base.clone(), change.orders, info, now).document;
  const auto services = services_at_rest(expected.clone(), info, local_time(now));
  const std::set<std::string> awaited = drop_undecided_rules(expected);
  const auto hoped =
      awaited.empty() ? services : services_at_rest(std::move(expected), info, local_time(now));
  std::string text;
  for (const pengine::Service& service : services) {
    const auto later = std::ranges::find(hoped, service.id, &pengine::Service::id);
    std::string fate = "does not start";
    if (!service.nodes.empty())
      fate = place_text(service);
    else if (later != hoped.end() && !later->nodes.empty())
      fate = fmt::format("starts if the node attribute {} allows it, which is not set yet",
                         fmt::join(awaited, " or "));
    text += cli::printable(fmt::format("  {} {}", service.id, fate)) + '\n';
  }
  if (text.empty()) return "The cluster has no resources.\n";
  return "Afterwards:\n" + text +
         "Agents of replicated data decide after their start whether a node is promoted.\n";
}

}  // namespace

bool run_start_without(Shell& shell, const Invocation& call) {
  const auto parsed = command_options(call, {{"dry-run"}, {"ignore-power"}});
  if (!parsed) return shell.error(parsed.error());
  if (parsed->operands.empty()) return shell.usage(call);
  StartWithout request{parsed->operands};
  request.ignore_power = parsed->has("ignore-power");
  const bool dry_run = parsed->has("dry-run");
  const auto session = shell.session();
  if (!session) return shell.error(session.error());
  const auto prepared = [&] {
    return shell.fresh_document().and_then(
        [&](cib::Document live) { return prepare(shell, std::move(live), request); });
  };
  auto change = prepared();
  if (!change && change.error().code == Errc::kUnavailable && shell.cluster_info()) {
    shell.info("waiting until this node stops looking for a DC, which takes dc-deadtime (20 s by default)");
    shell.context().console->flush();
    await_info(**session, Seconds(120), [](const cli::ClusterInfo& info) { return !info.dc.empty(); });
    (void)(*session)->wait_idle(Seconds(10));
    change = prepared();
  }
  if (!change) return shell.error(change.error());

  const Disruption disruption = Disruption::of(*change);
  if (!is_allowed(shell, disruption, warn_of(shell, disruption, &change->copy.base))) return false;
  const std::string names = cli::printable(join(request.nodes, " and "));
  shell.out(
      cold_start_text(*change, shell.cluster_info().value_or(cli::ClusterInfo()), shell.context().now()));
  shell.out(fmt::format(
      "You confirm that there is no power on {}, and that it stays so. Otherwise services can run twice, and "
      "destroy their data.\n",
      names));
  if (dry_run) return true;
  if (!shell.confirm(fmt::format("Start without {}", names)))
    return shell.error(
        "nothing was changed. Without a terminal, confirm with: crm -F cluster start-without ...");
  // A node may have come back, or have been switched on, while the question was open.
  change = prepared();
  if (!change) return shell.error(change.error());
  if (const Disruption again = Disruption::of(*change);
      !shell.options().force && !is_allowed(shell, again, assess(shell, change->copy.base, again)))
    return false;
  if (auto sent = send_orders(**session, change->orders); !sent) return shell.error(sent.error());
  shell.tell_outcome(change->notes);
  if (!await_info(**session, Seconds(15), [](const cli::ClusterInfo& info) { return info.quorate; }))
    return shell.error("this partition still has no quorum; see: crm cluster health");
  return shell.settle();
}

}  // namespace systole::crm
