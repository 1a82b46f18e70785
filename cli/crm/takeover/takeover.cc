#include "cli/crm/takeover/takeover.h"

#include <algorithm>

#include "admin/findings/config/configuration.h"
#include "admin/findings/host/corosync_unit.h"
#include "admin/findings/host/lock_manager.h"
#include "admin/language/input_text.h"
#include "admin/session/host.h"
#include "admin/session/rest.h"
#include "cib/reading/resources.h"
#include "cli/crm/commit.h"
#include "cli/crm/shell.h"
#include "cli/crm/support/command_options.h"
#include "cli/crm/takeover/conversion.h"
#include "cli/crm/takeover/host_settings.h"
#include "cli/crm/takeover/lost_patience.h"
#include "cli/crm/takeover/primaries.h"
#include "cli/crm/takeover/removed_files.h"
#include "cli/crm/takeover/sbd.h"
#include "cli/crm/takeover/tickets.h"
#include "cli/tool/output.h"
#include "membership/config/config.h"

namespace systole::crm {
namespace takeover {
namespace {

constexpr Seconds kProbePatience{600};

using Members = std::vector<cli::ClusterInfo::Node>;

std::string default_file(const Paths& paths) {
  // systoled sets Pacemaker's file aside before it exports its own CIB under that name.
  const std::string file = paths.cib + "/cib.xml";
  const auto text = cli::read_file(file);
  const bool is_ours = text && text->starts_with("<!-- systole-cib-export");
  return is_ours || (!text && cli::file_exists(file + ".pacemaker")) ? file + ".pacemaker" : file;
}

Result<cib::Document> read_cib(Shell& shell, const std::string& file) {
  const auto bytes = file == "-" ? shell.context().console->input() : cli::read_file(file);
  if (!bytes) return fail(bytes.error());
  auto document =
      cli::decode_xml(*bytes).and_then([](const std::string& xml) { return cib::Document::parse(xml); });
  if (!document) return fail(document.error().code, "{}: {}", file, document.error().message);
  return document;
}

Result<membership::ClusterConfig> read_conf(const Paths& paths) {
  return cli::read_file(paths.conf).and_then([](const std::string& text) {
    return membership::parse_corosync_conf(text);
  });
}

// For a dry run beside Pacemaker. Empty if a node has no name there: the daemon finds such names at its
// start. Warns of the options that the daemon would not use.
Result<Members> members_from_file(Shell& shell) {
  const auto config = read_conf(shell.context().paths);
  if (!config) return fail(config.error());
  for (const std::string& warning : config->warnings) shell.warn("corosync.conf " + cli::printable(warning));
  Members members;
  for (const membership::ConfiguredNode& node : config->nodes) {
    if (std::ranges::find(node.addresses, node.name) != node.addresses.end()) return Members{};
    cli::ClusterInfo::Node& member = members.emplace_back();
    member.id = raw(node.id);
    member.name = node.name;
  }
  return members;
}

// corosync.conf does not say which program the arbitrator is, and beside Pacemaker it is Corosync's.
void check_arbitrator(const Paths& paths, Conversion& conversion) {
  const auto config = read_conf(paths);
  if (!config || config->provider != membership::Provider::kRing || !config->quorum.device_votes ||
      config->quorum.device.model != membership::DeviceOptions::Model::kNet)
    return;
  conversion.errors.push_back(fmt::format(
      "corosync.conf has the quorum device {}. Systole gets no vote from corosync-qnetd, so the "
      "loss of one node could stop the others. {}. Or start systole-qnetd there (on another port, if "
      "other clusters still use corosync-qnetd), and name that port in corosync.conf at the "
      "switch. Once it runs, add --systole-qnetd to the dry run",
      config->quorum.device.host, kKeepCorosync));
}

void check_lock_manager(const Paths& paths, Conversion& conversion) {
  const auto config = read_conf(paths);
  const auto running = cli::read_lock_manager();
  if (config && config->provider == membership::Provider::kCorosync) {
    conversion.notes.emplace_back(
        "Systole runs over Corosync here: stop only Pacemaker, and leave Corosync running");
    cli::Findings advice = cli::corosync_unit_findings();
    cli::append(advice, cli::lock_policy_findings(conversion.document));
    for (const cli::Finding& finding : advice) conversion.warnings.push_back(finding.sentence());
    for (const cli::Finding& finding : running ? cli::lock_fencing_findings(*running) : cli::Findings())
      conversion.errors.push_back(finding.sentence());
    if (running || !cli::lock_manager_users(conversion.document).empty())
      conversion.warnings.emplace_back(
          "Only a dlm_controld that runs on this node was checked. As root on every other node, run this "
          "with --dry-run before the switch, or crm cluster health after it");
    return;
  }
  Words users = cli::lock_manager_users(conversion.document);
  if (users.empty() && running) users.emplace_back("This host");  // Its dlm_controld is not the cluster's.
  if (users.empty()) return;
  conversion.fencings.push_back(
      fmt::format("{} {} DLM, and stopping Corosync while DLM runs gets the nodes fenced. {}",
                  fmt::join(users, ", "), users.size() == 1 ? "needs" : "need", kKeepCorosync));
}

// What goes on running one of the programs that Systole replaces.
void check_old_programs(const Paths& paths, Conversion& conversion) {
  if (cli::file_exists("/usr/bin/check_mk_agent") &&
      cli::resolved_path("/usr/sbin/crm_mon") != cli::resolved_path(paths.tools + "/crm_mon"))
    conversion.warnings.emplace_back(
        "Checkmk's agent reports nothing of the cluster from the switch until you install systole-compat or "
        "systole-pacemaker");
  for (const auto& found : conversion.document.section("resources").select_nodes(".//primitive")) {
    const std::string_view id = found.node().attribute("id").value();
    const std::string type = cib::agent_part(conversion.document, found.node(), "type");
    if (type == "ClusterMon")
      conversion.warnings.push_back(fmt::format(
          "{0} runs Pacemaker's crm_mon, which cannot follow Systole. After the maintenance, run: "
          "systole crm resource restart {0}",
          id));
    if ((type == "ldirectord" || type == "ldirectord.service") &&
        cib::agent_part(conversion.document, found.node(), "provider") != "systole")
      conversion.warnings.push_back(
          fmt::format("systole-compat and systole-pacemaker replace ldirectord. The new program does not "
                      "take over a director that runs, so {} has to restart once",
                      id));
  }
}

void check_host(const Paths& paths, Moment moment, Conversion& conversion) {
  if (const auto lost = lost_patience(cli::read_file(paths.conf).value_or("")))
    conversion.warnings.push_back(*lost);
  check_lock_manager(paths, conversion);
  check_sbd(read_sbd_host(), read_conf(paths).value_or(membership::ClusterConfig{}), moment, conversion);
  check_host_settings(read_pacemaker_host(paths), conversion);
  check_removed_files(used_files(conversion.document, paths), ask_package_step(paths, "systole-keep-files"),
                      conversion);
  check_old_programs(paths, conversion);
}

std::size_t count_primitives(const cib::Document& document) {
  return document.section("resources").select_nodes(".//primitive").size();
}

// Tells all that was found. False: there is an error that no option overrides.
bool tell_findings(Shell& shell, const Conversion& conversion) {
  for (const std::string& note : conversion.notes) shell.info(cli::printable(note));
  for (const std::string& warning : conversion.warnings) shell.warn(cli::printable(warning));
  bool fits = true;
  const auto tell = [&](const Words& errors, bool overridden, const char* option) {
    fits = fits && (errors.empty() || overridden);
    for (const std::string& error : errors) {
      if (overridden)
        shell.warn(cli::printable(error));
      else
        shell.error(fmt::format("{} (crm {} overrides this)", cli::printable(error), option));
    }
  };
  tell(conversion.errors, shell.options().force, "--force");
  tell(conversion.fencings, shell.options().may_fence, "--may-fence");
  tell(conversion.doublings, shell.options().may_run_twice, "--may-run-twice");
  return fits;
}

bool dry_run(Shell& shell, cib::Document pacemaker, bool own_arbitrator) {
  const Paths& paths = shell.context().paths;
  const auto members = members_from_file(shell);
  const cib::Document fresh = cib::Document::empty();
  cli::set(fresh.root(), "have-quorum", "1");  // As the cluster will have, when the import runs.
  auto conversion = convert(std::move(pacemaker), fresh, members.value_or(Members{}));
  if (!conversion) return shell.error(conversion.error());
  if (!members && cli::file_exists(paths.conf))
    conversion->errors.push_back(members.error().message);
  else if (!members || members->empty())
    conversion->notes.push_back(fmt::format("Node names were not compared with {}", paths.conf));
  if (!own_arbitrator) check_arbitrator(paths, *conversion);
  check_host(paths, Moment::kBeforeSwitch, *conversion);
  const bool fits = tell_findings(shell, *conversion);
  if (!shell.report(judge(shell, nullptr, conversion->document, true)) || !fits) return false;
  shell.out(fmt::format("The configuration can be imported (resources: {}). Nothing was changed.\n",
                        count_primitives(conversion->document)));
  return true;
}

void check_cluster(const cib::Document& current, const Members& members, Conversion& conversion) {
  if (count_primitives(current) > 0)
    conversion.errors.emplace_back(
        "This cluster has resources already. The import would replace its whole configuration");
  for (const cli::ClusterInfo::Node& node : members) {
    if (!node.member)
      conversion.fencings.push_back(
          fmt::format("Node {} has not joined, and would be fenced. Stop Pacemaker there as on this node, "
                      "and start Systole",
                      node.name));
  }
}

// An agent may have set a newer value during its probe.
Result<void> restore_attributes(cli::Session& session, const std::vector<cli::AttributeValue>& attributes) {
  const auto present = session.attributes("", "*");
  if (!present) return fail(present.error());
  for (const cli::AttributeValue& attribute : attributes) {
    const bool is_set = std::ranges::any_of(*present, [&](const cli::AttributeValue& other) {
      return other.node == attribute.node && other.name == attribute.name;
    });
    if (is_set) continue;
    if (auto done = session.set_attribute(attribute.node, attribute.name, attribute.value); !done)
      return done;
  }
  return {};
}

// A dampened value, such as the pingd of a probe, reaches the CIB only after its delay. Until then the
// scheduler would stop whatever needs that attribute.
Result<void> await_dampened(Shell& shell, cli::Session& session) {
  constexpr Milliseconds kPause{250};
  for (Duration waited{};; waited += kPause) {
    const auto known = session.attributes("", "*");
    if (!known) return fail(known.error());
    const auto document = session.document();
    if (!document) return fail(document.error());
    const auto missing = std::ranges::find_if(*known, [&](const cli::AttributeValue& attribute) {
      return !attribute.is_private &&
             cli::transient_attributes(*document, attribute.name, attribute.node).empty();
    });
    if (missing == known->end()) return {};
    const std::string name = cli::printable(missing->name);
    if (waited >= kProbePatience)
      return fail(Errc::kTimeout, "the node attribute {} is still dampened", name);
    if (waited == Duration::zero()) {
      shell.out(fmt::format("Waiting for the dampened node attribute {}...\n", name));
      shell.context().console->flush();
    }
    cli::sleep_for(kPause);
  }
}

Result<void> restore_tickets(Shell& shell, cli::Session& session, const Conversion& conversion) {
  const auto probed = session.document();
  if (!probed) return fail(probed.error());
  const RestoredTickets restored = restored_tickets(conversion, *probed, shell.context().now());
  for (const std::string& state : restored.states) {
    cib::Op op;
    op.kind = cib::Op::Kind::kModify;
    op.section = "tickets";
    op.xml = state;
    op.allow_create = true;
    if (const auto done = session.cib(std::move(op)); !done) return fail(done.error());
  }
  for (const std::string& note : restored.notes) shell.info(cli::printable(note));
  for (const std::string& warning : restored.warnings) shell.warn(cli::printable(warning));
  return {};
}

// If the file has a status, a primary without a score had none under Pacemaker either.
Result<void> keep_primaries(Shell& shell, cli::Session& session, const Conversion& conversion) {
  if (conversion.status.first_child()) return {};
  const auto probed = session.document();
  if (!probed) return fail(probed.error());
  const std::vector<cli::AttributeValue> scores = scores_for_primaries(*probed, shell.context().now());
  for (const cli::AttributeValue& score : scores)
    shell.warn(
        cli::printable(fmt::format("The file has no promotion scores, so the primary that was found on {} "
                                   "gets {}={}. A replica cannot take over "
                                   "until its agent has set a score, which some agents do only at a start",
                                   score.node, score.name, score.value)));
  return restore_attributes(session, scores);
}

void tell_next_step(Shell& shell, const std::vector<std::string>& actions) {
  if (actions.empty()) {
    shell.out("All services are as Pacemaker left them. None will be started, stopped or moved by:\n");
  } else {
    std::string text = "Leaving maintenance mode now would:";
    for (const std::string& action : actions) text += "\n  * " + cli::printable(action);
    shell.warn(text);
    if (std::ranges::any_of(actions, [](const std::string& action) { return action.starts_with("Demote"); }))
      shell.out("To keep an instance promoted, give it a score: crm_attribute -p RESOURCE -N NODE -v 100\n");
    shell.out("`crm explain RESOURCE` gives the reasons. When you are ready:\n");
  }
  shell.out("  crm configure property maintenance-mode=false\n");
}

bool adopt_services(Shell& shell, cli::Session& session, const Conversion& conversion) {
  shell.out("Probing the services on all nodes...\n");
  shell.context().console->flush();
  const auto document = cli::wait_for_rest(session, kProbePatience)
                            .and_then([&] { return restore_attributes(session, conversion.attributes); })
                            .and_then([&] { return await_dampened(shell, session); })
                            .and_then([&] { return restore_tickets(shell, session, conversion); })
                            .and_then([&] { return keep_primaries(shell, session, conversion); })
                            .and_then([&] { return cli::wait_for_rest(session, kProbePatience); })
                            .and_then([&] { return session.document(); });
  if (!document)
    return shell.error(fmt::format(
        "The configuration is imported, but the services' state is not: {}. Stay in maintenance mode, and "
        "repeat the import with crm --force",
        document.error().message));
  tell_next_step(shell, actions_after_maintenance(*document, shell.context().now()));
  return true;
}

bool take_over(Shell& shell, cib::Document pacemaker) {
  auto current = shell.fresh_document();
  if (!current && current.error().code == Errc::kUnavailable)
    return shell.error(current.error().message + "\n--dry-run checks the file without a running cluster");
  if (!current) return shell.error(current.error());
  const auto session = shell.session();
  if (!session) return shell.error(session.error());
  const auto info = shell.live() ? (*session)->info() : cli::ClusterInfo{};
  if (!info) return shell.error(info.error());
  auto conversion = convert(std::move(pacemaker), *current, info->nodes);
  if (!conversion) return shell.error(conversion.error());
  check_cluster(*current, info->nodes, *conversion);
  if (info->device_votes > 0 && !info->device_casts) check_arbitrator(shell.context().paths, *conversion);
  check_host(shell.context().paths, Moment::kAfterSwitch, *conversion);
  if (!tell_findings(shell, *conversion)) return shell.error("Nothing was imported");
  WorkingCopy copy{std::move(*current), conversion->document.clone()};
  if (!commit_copy(shell, copy, shell.options().force, true)) return false;
  shell.forget_working();
  shell.out(fmt::format("Imported Pacemaker's configuration (resources: {}), with maintenance-mode=true.\n",
                        count_primitives(copy.mine)));
  // The commit may have opened the session anew.
  return !shell.live() || adopt_services(shell, **shell.session(), *conversion);
}

}  // namespace
}  // namespace takeover

bool run_import_pacemaker(Shell& shell, const Invocation& call) {
  const auto parsed = command_options(call, {{"dry-run"}, {"systole-qnetd"}});
  if (!parsed) return shell.error(parsed.error());
  const Words& files = parsed->operands;
  const bool dry = parsed->has("dry-run"), own_arbitrator = parsed->has("systole-qnetd");
  if (files.size() > 1 || (own_arbitrator && !dry)) return shell.usage(call);
  if (shell.changed())
    return shell.error("The configure level has changes that are not committed; commit or drop them first");
  auto pacemaker = takeover::read_cib(
      shell, files.empty() ? takeover::default_file(shell.context().paths) : files.front());
  if (!pacemaker) return shell.error(pacemaker.error());
  return dry ? takeover::dry_run(shell, std::move(*pacemaker), own_arbitrator)
             : takeover::take_over(shell, std::move(*pacemaker));
}

}  // namespace systole::crm
