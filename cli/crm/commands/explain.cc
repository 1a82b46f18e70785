#include "cli/crm/commands/explain.h"

#include "admin/findings/config/configuration.h"
#include "admin/findings/fence_devices.h"
#include "admin/findings/fence_events.h"
#include "admin/session/host.h"
#include "admin/state/past_input.h"
#include "admin/state/votes.h"
#include "cib/document/saved.h"
#include "cib/reading/resources.h"
#include "cli/crm/commands/explain_time.h"
#include "cli/tool/output.h"
#include "report/cause_text.h"
#include "report/crm_simulate.h"
#include "report/explain_text.h"
#include "report/explain_tree.h"
#include "report/status/fencing_words.h"
#include "report/status/restart_words.h"

namespace systole::crm {

Result<DocumentChoice> take_document_options(Words& words) {
  DocumentChoice choice;
  Words rest;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    const auto value = [&](std::string_view option) -> std::optional<std::string> {
      if (word.starts_with(std::string(option) + "=")) return word.substr(option.size() + 1);
      if (word == option && i + 1 < words.size()) return words[++i];
      return std::nullopt;
    };
    if (auto file = value("-x")) {
      choice.file = *file;
    } else if (auto long_file = value("--xml-file")) {
      choice.file = *long_file;
    } else if (auto format = value("--output-as")) {
      if (*format != "text" && *format != "json" && *format != "xml")
        return fail(Errc::kInvalidArgument, "--output-as={}: the formats are text, json and xml", *format);
      choice.format = *format;
    } else {
      rest.push_back(word);
    }
  }
  words = std::move(rest);
  return choice;
}

Result<cib::Document> chosen_document(Shell& shell, const DocumentChoice& choice) {
  if (choice.file.empty())
    return shell.session().and_then([](cli::Session* session) { return session->document(); });
  auto text = choice.file == "-" ? shell.context().console->input()
                                 : cli::read_file(choice.file, cib::kMaxSavedDocument);
  return text.and_then([](const std::string& xml) { return cib::parse_saved(xml); });
}

LocalTime moment(Shell& shell, const DocumentChoice& choice, const cib::Document& document) {
  const WallTime now = shell.context().now();
  return local_time(choice.file.empty() ? now : report::execution_date(document).value_or(now));
}

void show(Shell& shell, const DocumentChoice& choice, const std::string& text, pugi::xml_node tree) {
  if (choice.format == "text") return shell.out(cli::printable_lines(text));
  shell.out(choice.format == "json" ? cli::json_text(tree) : cli::xml_text(tree));
}

namespace {

// The CIB does not say how far a fencing has got. Returns the text, and adds the same to `tree`.
std::string explain_pending(const std::vector<cli::FenceEvent>& fencing, pugi::xml_node tree) {
  std::string text;
  for (const cli::FenceEvent& event : fencing) {
    if (!event.pending()) continue;
    text += fmt::format("The {}.\n", cli::pending_text(event));
    const pugi::xml_node element = cli::add(tree, "pending-fencing");
    cli::set(element, "target", event.target);
    cli::set(element, "action", event.action);
    cli::set_wait(element, event);
    cli::set(element, "reason", cli::progress_text(event));
  }
  return text;
}

// A plan has only the present turn of a rollout. `resource` may be empty. Adds the same to `tree`.
std::string explain_restarts(const cib::Document& document, const std::string& resource,
                             pugi::xml_node tree) {
  const auto top_of = [&](const std::string& id) {
    return cib::top_resource(cib::find_resource(document, cib::without_instance(id)));
  };
  std::string text;
  for (const cli::RestartProgress& each : cli::restart_progress(document)) {
    if (!resource.empty() && top_of(resource) != top_of(each.resource)) continue;
    text += fmt::format("Restarts: {}.\n", each.text);
    const pugi::xml_node element = cli::add(tree, "restart");
    cli::set(element, "resource", each.resource);
    cli::set(element, "text", each.text);
    cli::set(element, "halted", each.has_halted());
  }
  return text;
}

cli::Findings fencing_obstacles(const cib::Document& document, LocalTime now, const std::string& node) {
  cli::Findings findings = cli::unfenceable_node_findings(document, now);
  std::erase_if(findings, [&](const cli::Finding& each) { return each.object != node; });
  const pengine::FencingPaths paths(document, now);
  const std::vector<pengine::DeviceFailure> doubts = paths.doubts(node);
  for (cli::Finding& each : cli::device_failure_findings(paths, document))
    if (std::ranges::count(doubts, each.object, &pengine::DeviceFailure::device) > 0)
      findings.push_back(std::move(each));
  return findings;
}

// The plan takes the fencing of a lost node to succeed, and so an unfencing. This says why they do not or may
// not, and adds the same to `tree`.
std::string explain_unfenced(const cib::Document& document, LocalTime now,
                             const std::vector<cli::FenceEvent>& fencing, const cli::ClusterInfo& info,
                             pugi::xml_node tree) {
  std::string text;
  for (const pengine::NodeStatus& node : pengine::cluster_status(document, now).nodes) {
    std::vector<cli::FenceEvent> events = cli::events_of(fencing, node.name);
    std::erase_if(events,
                  [&](const cli::FenceEvent& event) { return (event.action == "on") == node.unclean; });
    cli::Findings findings = node.unclean ? fencing_obstacles(document, now, node.name) : cli::Findings();
    if (node.unclean || node.online) cli::append(findings, cli::history_findings(events, info, {node}));
    for (const cli::Finding& finding : findings) {
      if (finding.grade != cli::Finding::Grade::kWrong) continue;
      text += finding.sentence() + '\n';
      const pugi::xml_node element = cli::add(tree, "fencing-problem");
      cli::set(element, "target", node.name);
      cli::set(element, "text", finding.text);
      cli::set(element, "remedy", finding.remedy);
    }
  }
  return text;
}

std::vector<cli::FenceEvent> present_fencing(Shell& shell, const DocumentChoice& choice) {
  if (!choice.file.empty()) return {};
  return shell.session()
      .and_then([](cli::Session* session) { return session->fence_history(); })
      .value_or(std::vector<cli::FenceEvent>());
}

// `words`: none, a resource, or a resource and a node. `source` is added to XML and JSON.
bool explain_document(Shell& shell, const DocumentChoice& choice, const Words& words,
                      const cib::Document& document, LocalTime now,
                      const std::vector<cli::FenceEvent>& fencing, pugi::xml_node source = {}) {
  const auto info = choice.file.empty() && !source ? shell.cluster_info() : std::nullopt;
  if (info && info->partial_view)
    shell.warn("Your ACLs hide part of the cluster, so this explanation may be wrong");
  pugi::xml_document tree;
  std::string text;
  if (words.empty()) {
    pengine::Options options;
    options.now = now;
    options.reasons = true;
    const pengine::Plan plan = pengine::schedule(document, options);
    const auto actions = pengine::explain_actions(document, plan);
    pengine::Reasons reasons = *plan.reasons;
    if (info) cli::complete_quorum(reasons.quorum, *info);
    report::transition_tree(reasons, actions, tree);
    text = report::transition_text(reasons, actions);
  } else {
    pengine::ExplainOptions options;
    if (words.size() == 2) options.node = words[1];
    if (info) options.memory = info->memory;
    auto explanation = pengine::explain(document, now, words[0], options);
    if (!explanation) return shell.error(explanation.error());
    if (info) cli::complete_quorum(explanation->quorum, *info);
    report::explanation_tree(*explanation, tree);
    text = report::explanation_text(*explanation);
  }
  text.insert(0, explain_restarts(document, words.empty() ? "" : words[0], tree.first_child()));
  if (!info || !info->partial_view)
    text.insert(
        0, explain_unfenced(document, now, fencing, info.value_or(cli::ClusterInfo()), tree.first_child()));
  text += explain_pending(fencing, tree.first_child());
  if (source) tree.first_child().prepend_copy(source);
  show(shell, choice, text, tree.first_child());
  return true;
}

bool explain_past(Shell& shell, const DocumentChoice& choice, const Words& words, WallTime at) {
  if (!choice.file.empty())
    return shell.error("--at chooses a saved input and -x names one: give only one of them");
  const auto session = shell.context().cluster();
  if (!session) return shell.error(session.error());
  Words warnings;
  const auto input = past_input(**session, {words.empty() ? "" : words[0], at}, warnings);
  for (const std::string& warning : warnings) shell.warn(warning);
  if (!input) return shell.error(input.error());
  if (choice.format == "text") shell.out(cli::printable_lines(input->heading));
  return explain_document(shell, choice, words, input->document, input->at, {}, input->tree.first_child());
}

}  // namespace

bool run_explain(Shell& shell, const Invocation& call) {
  Words words = call.args;
  const auto choice = take_document_options(words);
  if (!choice) return shell.error(choice.error());
  const auto at = take_time_option(words, shell.context().now());
  if (!at) return shell.error(at.error());
  std::erase(words, "on");
  if (words.size() > 2) return shell.usage(call);
  if (*at) return explain_past(shell, *choice, words, **at);
  auto document = chosen_document(shell, *choice);
  if (!document) return shell.error(document.error());
  // Until there is a DC, the status section does not say who is here.
  if (const auto info = choice->file.empty() ? shell.cluster_info() : std::nullopt;
      info && !info->partial_view && pengine::living_nodes(*document).empty())
    for (const auto& node : info->nodes)
      if (node.member) pengine::inject_node(*document, node.name, true, true);
  return explain_document(shell, *choice, words, *document, moment(shell, *choice, *document),
                          present_fencing(shell, *choice));
}

}  // namespace systole::crm
