// crm_simulate: what the cluster would do, with the live configuration or a saved one, after changes of your
// choice. The engine is pengine's; here are its options and files.
#include "report/crm_simulate.h"
#include "base/text.h"

#include <algorithm>
#include <ctime>
#include <filesystem>

#include "admin/session/host.h"
#include "admin/session/node_names.h"
#include "base/os/heap.h"
#include "base/unix_time.h"
#include "cib/document/saved.h"
#include "cib/rules/rules.h"
#include "cli/tool/dates.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"
#include "report/simulation_lines.h"
#include "report/status/simulation_tree.h"

namespace systole::cli {
namespace {

using T = Option::Takes;

Manual crm_simulate_manual() {
  return {
      "show what the cluster would do",
      "(-L | -x FILE | -p) [options]",
      {{"Configuration",
        {{"live-check", 'L', T::kNothing, "", "The running cluster's"},
         {"xml-file", 'x', T::kValue, "FILE", "A file's (\"-\": standard input)"},
         {"xml-pipe", 'p', T::kNothing, "", "Standard input"},
         {"xml-text", 0, T::kValue, "XML", "The argument"}}},
       {"What to do",
        {{"run", 'R', T::kNothing, "", "Decide what would be done"},
         {"simulate", 'S', T::kNothing, "", "Simulate the transition and show the resulting state"},
         {"in-place", 'X', T::kNothing, "", "As --simulate, and keep the result in the file or shadow"},
         {"explain", 0, T::kValue, "RESOURCE",
          "Say why a resource is where it is, and what would change that"},
         {"explain-actions", 0, T::kNothing, "", "Say why each action is to be done, and what it waits for"},
         {"verify", 0, T::kNothing, "",
          "Check every order of the actions against limits and constraints; exit code 107 on a violation"},
         {"strict", 0, T::kNothing, "", "Plan as a running cluster does (this is always so)"}}},
       {"Suppose that",
        {{"node-up", 'u', T::kValue, "NODE", "a node comes online"},
         {"node-down", 'd', T::kValue, "NODE", "a node leaves"},
         {"node-fail", 'f', T::kValue, "NODE", "a node fails"},
         {"op-inject", 'i', T::kValue, "RSC_TASK_INTERVAL@NODE=RC", "an operation has had this result"},
         {"op-fail", 'F', T::kValue, "RSC_TASK_INTERVAL@NODE=RC", "an operation will have this result"},
         {"set-datetime", 't', T::kValue, "DATETIME", "it is this time (ISO 8601, or seconds since 1970)"},
         {"quorum", 'q', T::kValue, "yes|no", "there is quorum, or not"},
         {"watchdog", 'w', T::kValue, "yes|no", "there is an active watchdog, or not"},
         {"ticket-grant", 'g', T::kValue, "TICKET", "a ticket is granted"},
         {"ticket-revoke", 'r', T::kValue, "TICKET", "a ticket is revoked"},
         {"ticket-standby", 'b', T::kValue, "TICKET", "a ticket is in standby"},
         {"ticket-activate", 'e', T::kValue, "TICKET", "a ticket is active"}}},
       {"Show and save",
        {{"show-attrs", 'A', T::kNothing, "", "Attributes of nodes"},
         {"show-failcounts", 'c', T::kNothing, "", "Fail counts of resources"},
         {"show-scores", 's', T::kNothing, "", "Scores"},
         {"show-utilization", 'U', T::kNothing, "", "Utilization"},
         {"save-graph", 'G', T::kValue, "FILE", "The transition graph as XML"},
         {"save-dotfile", 'D', T::kValue, "FILE", "The transition graph for Graphviz"},
         {"save-input", 'I', T::kValue, "FILE", "The configuration as scheduled"},
         {"save-output", 'O', T::kValue, "FILE", "The configuration afterwards"},
         {"all-actions", 'a', T::kNothing, "", "With --save-dotfile: also actions that need not be done"},
         {"pending", 'j', T::kNothing, "", "No effect: pending operations are always shown"},
         {"profile", 'P', T::kValue, "FOLDER", "Schedule every XML file in it, and say how long each took"},
         {"repeat", 'N', T::kValue, "TIMES", "With --profile: repeat each this many times"}}},
       output_options()},
      "  crm_simulate -Ls                       scores now\n"
      "  crm_simulate -LS --node-fail node1     what if node1 fails?\n"
      "  crm_simulate -x pe-input.xml -S\n"};
}

// A year has four digits; more are seconds since 1970.
std::optional<std::int64_t> epoch_seconds_of(const std::string& text, WallTime now) {
  const bool digits = text.find_first_not_of("0123456789") == std::string::npos;
  if (digits && text.size() > 4 && text.size() < 15) return number_from<std::int64_t>(text);
  return parse_local_date(text, now);
}

// Of a status, nothing but what crm_simulate does not show unless it is asked to.
StatusOptions more_sections(const Parsed& parsed) {
  StatusOptions options;
  options.header = options.nodes = options.resources = options.failures = false;
  options.fence_history = 0;
  options.detail = true;
  options.attributes = parsed.has("show-attrs");
  options.failcounts = options.failures = parsed.has("show-failcounts");
  return options;
}

// Sections as items of a list, with a line between them.
std::string indented(const std::string& sections) {
  std::string out;
  std::size_t begin = 0;
  while (begin < sections.size()) {
    const std::size_t end = std::min(sections.find('\n', begin), sections.size());
    const std::string line = sections.substr(begin, end - begin);
    begin = end + 1;
    const bool no_items = begin >= sections.size() || sections[begin] != ' ';
    if (line.empty() || (no_items && line.starts_with("Node Attributes"))) continue;
    out += line.front() == ' ' ? "  " + line + "\n" : "\n  * " + line + "\n";
  }
  return out;
}

Result<report::SimulationRequest> request_of(const Context& context, const Parsed& parsed) {
  report::SimulationRequest request;
  request.clock = context.now();
  request.zone = local_time;
  if (parsed.has("set-datetime")) {
    const auto seconds = epoch_seconds_of(parsed.value("set-datetime"), context.now());
    if (!seconds)
      return fail(Errc::kInvalidArgument, "--set-datetime={}: not a valid date and time (ISO 8601)",
                  parsed.value("set-datetime"));
    request.now = from_epoch_seconds(*seconds);
    if (!request.now)
      return fail(Errc::kInvalidArgument, "--set-datetime={}: outside the years {} to {}",
                  parsed.value("set-datetime"), kFirstWallYear, kLastWallYear);
  }
  request.run = parsed.has("run");
  request.execute = parsed.has("simulate") || parsed.has("in-place");
  request.show_scores = parsed.has("show-scores");
  request.show_utilization = parsed.has("show-utilization");
  request.save_graph = parsed.has("save-graph") || parsed.has("save-dotfile");
  request.quiet = parsed.has("quiet");
  request.explain = parsed.values("explain");
  request.explain_actions = parsed.has("explain-actions");
  request.verify = parsed.has("verify");
  request.nodes_up = parsed.values("node-up");
  request.nodes_down = parsed.values("node-down");
  request.nodes_failed = parsed.values("node-fail");
  request.inject = parsed.values("op-inject");
  request.fail = parsed.values("op-fail");
  if (parsed.has("quorum")) request.quorum = parsed.value("quorum");
  if (parsed.has("watchdog")) request.watchdog = parsed.value("watchdog");
  if (parsed.has("show-attrs") || parsed.has("show-failcounts"))
    request.more = [show = more_sections(parsed), now = context.now()](const cib::Document& document) {
      return indented(render_status({&document, {}, {}, now}, show));
    };
  request.tickets_granted = parsed.values("ticket-grant");
  request.tickets_revoked = parsed.values("ticket-revoke");
  request.tickets_standby = parsed.values("ticket-standby");
  request.tickets_activated = parsed.values("ticket-activate");
  return request;
}

// Node names in the CIB's spelling, also those behind the @ of an operation.
void spell_node_names(report::SimulationRequest& request, const cib::Document& document) {
  const auto spelled = [nodes = document.section("nodes")](const std::string& name) -> std::string {
    return find_node_entry(nodes, name).attribute("uname").as_string(name.c_str());
  };
  for (auto* names : {&request.nodes_up, &request.nodes_down, &request.nodes_failed})
    for (std::string& name : *names) name = spelled(name);
  for (auto* operations : {&request.inject, &request.fail}) {
    for (std::string& operation : *operations) {
      const std::size_t at = operation.find('@');
      if (at == std::string::npos) continue;
      const std::size_t length = operation.find('=', at) - at - 1;
      operation.replace(at + 1, length, spelled(operation.substr(at + 1, length)));
    }
  }
}

// Renders what was asked for and nothing else: it may be as large as the document.
template <class Render>
Result<void> save(const Parsed& parsed, const char* key, Render render) {
  if (!parsed.has(key)) return {};
  const bool has_parameters = std::string_view(key) != "save-dotfile";  // They may be passwords.
  return overwrite_file(parsed.value(key), render(), has_parameters ? 0600 : 0640);
}

bool reads_session(const Parsed& parsed) {
  return !parsed.has("xml-text") && !parsed.has("xml-pipe") && parsed.value("xml-file").empty();
}

// The running cluster and CIB_file are never changed by a simulation.
Result<void> save_in_place(Context& context, const Parsed& parsed, const std::string& xml) {
  const std::string file = parsed.value("xml-file");
  if (!file.empty() && file != "-") return overwrite_file(file, xml, 0600);
  if (!reads_session(parsed) || context.choice.shadow.empty() || !context.choice.file.empty()) {
    context.console->err(
        "crm_simulate: the result was not kept, because --in-place writes only to --xml-file or to a "
        "shadow\n");
    return {};
  }
  cib::Op op;
  op.kind = cib::Op::Kind::kReplace;
  op.xml = xml;
  return context.session()
      .and_then([&](auto session) { return session->cib(op); })
      .transform([](const auto&) {});
}

Result<void> save_all(Context& context, const Parsed& parsed, const report::SimulationReport& r) {
  const auto output = [&] { return r.after().serialize(true); };
  return save(parsed, "save-graph", [&] { return r.made.plan.graph.to_xml(0); })
      .and_then([&] {
        return save(parsed, "save-dotfile",
                    [&] { return report::dot_text(r.made, parsed.has("all-actions")); });
      })
      .and_then([&] { return save(parsed, "save-input", [&] { return r.input.serialize(true); }); })
      .and_then([&] { return save(parsed, "save-output", output); })
      .and_then(
          [&] { return parsed.has("in-place") ? save_in_place(context, parsed, output()) : Result<void>(); });
}

// From the text, which is not kept.
Result<cib::Document> document_of(Context& context, const Parsed& parsed) {
  auto xml = input_document(context, parsed);
  if (!xml) return fail(xml.error());
  return cib::parse_saved(std::move(*xml));
}

// Prints the result and returns the exit code. Pacemaker's schema has no place for violations but the status.
int tell_simulation(Context& context, const Parsed& parsed, const report::SimulationReport& simulated,
                    XmlResult& xml) {
  constexpr int kUnsafe = 107;
  std::string violations;
  for (const pengine::Violation& violation : simulated.made.plan.violations)
    violations += printable(violation.text) + "\n";
  const int code = parsed.has("verify") && !violations.empty() ? kUnsafe : 0;
  context.console->out(wants_xml(parsed) ? xml.finish(code, violations) : simulated.text);
  if (!wants_xml(parsed) && parsed.has("quiet") && !violations.empty()) context.console->err(violations);
  return code;
}

// Processor time.
double seconds_for(const cib::Document& document, WallTime clock, int times) {
  pengine::Options options;
  options.now = report::execution_date(document).value_or(clock);
  const std::clock_t begun = std::clock();
  for (int i = 0; i < times; ++i) (void)pengine::schedule(document, options);
  return static_cast<double>(std::clock() - begun) / CLOCKS_PER_SEC;
}

// Every XML file of a folder, by name.
int profile(Context& context, const Parsed& parsed) {
  const std::filesystem::path folder = parsed.value("profile");
  std::error_code error;
  std::vector<std::filesystem::path> files;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end; at.increment(error))
    if (at->path().extension() == ".xml") files.push_back(at->path());
  if (error)
    return report(context, Error{Errc::kNotFound, fmt::format("{}: {}", folder.string(), error.message())});
  std::sort(files.begin(), files.end());
  const int times =
      std::max(1, static_cast<int>(lenient_number<std::int64_t>(parsed.value("repeat")).value_or(0)));
  std::string text = "Timings:\n";
  XmlResult xml(context);
  pugi::xml_node timings = add(xml.root(), "timings");
  for (const auto& file : files) {
    const auto document = read_file(file.string(), cib::kMaxSavedDocument).and_then([](std::string content) {
      return cib::parse_saved(std::move(content));
    });
    if (!document) {
      report(context, document.error());
      continue;
    }
    const double seconds = seconds_for(*document, context.now(), times);
    text += fmt::format("  * Testing {} ... {:.2f} secs\n", printable(file.string()), seconds);
    pugi::xml_node timing = add(timings, "timing");
    set(timing, "file", file.string());
    set(timing, "duration", fmt::format("{:.6f}", seconds));
  }
  context.console->out(wants_xml(parsed) ? xml.finish(0) : text);
  return 0;
}

}  // namespace

int run_crm_simulate(Context& context) {
  prepare_heap(std::size_t{1} << 30);
  Parsed parsed;
  if (const auto done = begin(context, crm_simulate_manual(), parsed)) return *done;
  if (parsed.has("profile")) return profile(context, parsed);
  auto request = request_of(context, parsed);
  if (!request) return report(context, request.error());
  auto document = document_of(context, parsed);
  if (!document) return report(context, document.error());
  spell_node_names(*request, *document);
  XmlResult xml(context);
  // Never taken apart: the process ends, and its memory with it. (Nor is the list, by which leak checkers
  // find it.)
  static auto& kept = *new std::vector<Result<report::SimulationReport>*>;
  kept.push_back(new auto(
      wants_xml(parsed) ? add_simulation(xml.root(), std::move(*document), *request, more_sections(parsed))
                        : report::run_simulation(std::move(*document), *request)));
  const auto& simulated = *kept.back();
  if (!simulated) return report(context, simulated.error(), wants_xml(parsed));
  const int code = tell_simulation(context, parsed, *simulated, xml);
  const auto saved = save_all(context, parsed, *simulated);
  return saved ? code : report(context, saved.error());
}

}  // namespace systole::cli
