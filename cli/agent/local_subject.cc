#include "cli/agent/local_subject.h"

#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "admin/session/environment_files.h"
#include "admin/session/host.h"
#include "base/secrets.h"
#include "cli/agent/trace.h"
#include "cli/tool/output.h"
#include "lrmd/agent_traces.h"
#include "lrmd/invocation.h"

namespace systole::cli::agent {
namespace {

std::string scratch_cib(const std::string& node_name) {
  const cib::Document document = cib::Document::empty();
  for (pugi::xml_node node : {document.section("nodes").append_child("node"),
                              document.section("status").append_child("node_state")}) {
    node.append_attribute("id") = "1";
    node.append_attribute("uname") = node_name.c_str();
  }
  return document.serialize(true);
}

// What the daemon would have. Of the caller's variables, only those count that are addressed to the cluster
// software: any other, such as PATH, would let an agent pass that fails in a cluster.
lrmd::Environment daemon_environment(const Context& context) {
  lrmd::Environment variables = read_daemon_environment();
  if (const std::string sbin = lrmd::merged_sbin(context.paths); file_exists(sbin))
    variables.try_emplace("HA_SBIN_DIR", sbin);
  for (const auto& [name, value] : context.environment)
    if (name.starts_with("HA_") || name.starts_with("OCF_") || name.starts_with("SYSTOLE_"))
      variables[name] = value;
  return variables;
}

Result<void> prepare_process(const std::string& state_directory, const Programs& hidden) {
  ::umask(022);
  ::mkdir(state_directory.c_str(), 01755);  // The daemon makes it, and may never have run here.
  if (auto ok = hidden.empty() ? Result<void>() : hide_programs(hidden); !ok) return ok;
  if (::chdir("/") != 0) return fail(Errc::kIo, "Could not change to the directory /");
  return {};
}

}  // namespace

Result<std::unique_ptr<LocalSubject>> LocalSubject::create(const Context& context, Settings settings) {
  std::unique_ptr<LocalSubject> subject(new LocalSubject(context, std::move(settings)));
  auto file = subject->scratch_.write("cib.xml", scratch_cib(host_name()));
  if (!file) return fail(std::move(file.error()));
  subject->cib_file_ = std::filesystem::absolute(*file);
  subject->inherited_ = daemon_environment(context);
  return subject;
}

Result<lrmd::Environment> LocalSubject::environment_for(const Call& call,
                                                        const lrmd::Environment& inherited) const {
  const std::filesystem::path file(settings_.path);
  const lrmd::Operation operation{.resource = settings_.instance,
                                  .agent = {"ocf", file.parent_path().filename(), file.filename()},
                                  .task = call.action,
                                  .timeout = call.timeout,
                                  .parameters = call.parameters,
                                  .meta = {{"CRM_meta_on_node_uuid", "1"}}};
  const auto process = lrmd::invocation(operation, settings_.path, context_.paths, host_name(), inherited);
  if (!process) return fail(process.error());
  lrmd::Environment all(process->environment.begin(), process->environment.end());
  all["CIB_file"] = cib_file_;
  if (!settings_.uses_daemon) {
    // Some agents talk to the daemon without the tools. They must not find it, but a probe must still find a
    // director that runs.
    all["SYSTOLE_RUN_DIR"] = std::filesystem::path(cib_file_).parent_path() / "no-daemon-in-this-test";
    all["SYSTOLE_LVS_DIR"] = context_.paths.lvs_directory();
  }
  // A user other than root needs another place for the agent's state.
  if (const std::string own = context_.variable("HA_RSCTMP"); !own.empty()) all["HA_RSCTMP"] = own;
  return all;
}

Result<Answer> LocalSubject::run(const Call& given) {
  Call call = given;
  lrmd::Environment inherited = inherited_;
  std::optional<Trace> trace;
  if (settings_.shows == Shows::kTrace)
    if (auto ok = trace.emplace(context_).request(inherited, call.parameters); !ok) return fail(ok.error());
  const auto environment = environment_for(call, inherited);
  if (!environment) return fail(environment.error());
  std::vector<std::string> variables;
  for (const auto& [name, value] : *environment) variables.push_back(fmt::format("{}={}", name, value));
  if (const std::string note = lrmd::shield_traces(variables); !note.empty()) context_.console->err(note);

  Run& run = runs_.emplace_back();
  if (call.action == "start") run.origin = Origin::kStart;
  const auto began = std::chrono::steady_clock::now();
  std::string last_words;
  auto end = run.descendants.run({.words = {settings_.path, call.action},
                                  .environment = variables,
                                  .capture = ProgramCall::Capture::kApart,
                                  .timeout = call.timeout,
                                  .own_session = true,
                                  .last_words = &last_words},
                                 [&] { return prepare_process(environment->at("HA_RSCTMP"), call.hidden); });
  const auto took = std::chrono::duration_cast<Milliseconds>(std::chrono::steady_clock::now() - began);
  if (settings_.shows != Shows::kNothing) show(call, end, (trace ? trace->text() : "") + last_words);
  if (!end) return fail(std::move(end.error()));
  return Answer{end->code, std::move(end->output), std::move(end->errors), took};
}

void LocalSubject::show(const Call& call, const Result<ProgramEnd>& end, const std::string& trace) const {
  std::string text = fmt::format("== {}", call.action);
  if (!call.hidden.empty()) text += fmt::format(" without {}", fmt::join(call.hidden, ", "));
  text += end ? fmt::format(" returned {}\n", end->code) : fmt::format(": {}\n", end.error().message);
  text += trace;
  if (end) text += (call.action == "meta-data" ? "" : end->output) + end->errors;
  if (!text.ends_with('\n')) text += '\n';
  context_.console->err(printable_lines(without_secrets(std::move(text), call.parameters)));
}

bool LocalSubject::has_promotion_score() {
  const auto text = read_file(cib_file_);
  const auto document = text ? cib::Document::parse(*text) : fail(text.error());
  return document && document->root().select_node("//nvpair[starts-with(@name, 'master-')]");
}

std::vector<Process> LocalSubject::survivors(Origin origin, Milliseconds patience) {
  constexpr Milliseconds kLookEvery{50};
  const auto deadline = std::chrono::steady_clock::now() + patience;
  for (;; sleep_for(kLookEvery)) {
    const bool is_last_look = std::chrono::steady_clock::now() >= deadline;
    std::vector<Process> left;
    for (Run& run : runs_)
      if (origin == Origin::kAnyAction || run.origin == origin)
        std::ranges::move(run.descendants.running(), std::back_inserter(left));
    if (left.empty() || is_last_look) return left;
  }
}

Result<void> LocalSubject::kill_service() {
  for (Run& run : runs_)
    if (auto killed = run.origin == Origin::kStart ? run.descendants.kill() : Result<void>(); !killed)
      return killed;
  return {};
}

}  // namespace systole::cli::agent
