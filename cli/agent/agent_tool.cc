// `systole agent`: writes and tests OCF agents.
#include <algorithm>
#include <array>
#include <filesystem>

#include "admin/findings/host/stray_programs.h"
#include "admin/session/host.h"
#include "admin/session/local_agents.h"
#include "base/text.h"
#include "cib/document/nearest.h"
#include "cli/agent/first_line.h"
#include "cli/agent/local_subject.h"
#include "cli/agent/running_copy.h"
#include "cli/agent/skeleton.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"

namespace systole::cli {
namespace agent {
namespace {

Manual agent_manual() {
  using T = Option::Takes;
  return {
      "Writes a new OCF resource agent, or tests one. The test starts, stops and kills the real resource on "
      "this host.",
      "new NAME [--promotable] | test PATH|ocf:PROVIDER:TYPE [options]",
      {{"new", {{"promotable", 0, T::kNothing, "", "Add the actions promote and demote"}}},
       {"test",
        {{"option", 'o', T::kValue, "NAME=VALUE", "A parameter of the resource; may be repeated"},
         {"name", 'n', T::kValue, "ID", "The resource's name (default: agent-test)"},
         {"metadata-only", 0, T::kNothing, "", "Check the metadata and start nothing"},
         {"no-kill", 0, T::kNothing, "", "Do not kill the service to test its recovery"},
         {"force", 0, T::kNothing, "", "Test although the cluster runs a resource with this agent"},
         {"use-daemon", 0, T::kNothing, "",
          "Let the agent connect to this node's daemon, and so change its cluster"},
         {"verbose", 'V', T::kNothing, "", "Show what each action prints; twice: also its shell trace"},
         {"output-as", 0, T::kValue, "FORMAT", "text or json"}}}},
      "  systole agent new myservice\n"
      "  systole agent test ./myservice -o program=/usr/bin/myservice -o arguments=--foreground\n"
      "  systole agent test ocf:heartbeat:Dummy\n",
      "0 if no check failed, 1 if one did, 64 for wrong usage. Any other code means that the test was "
      "refused or could not be run.",
      false,
      "text json"};
}

int refuse_usage(Context& context, const std::string& message) {
  return report(context, Error{Errc::kInvalidArgument, message});
}

int write_agent(Context& context, const std::string& path, bool promotable) {
  const std::string name = std::filesystem::path(path).filename();
  const auto allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.';
  };
  if (name.empty() || std::isalnum(static_cast<unsigned char>(name[0])) == 0 ||
      !std::ranges::all_of(name, allowed))
    return refuse_usage(
        context,
        fmt::format("'{}' is not an agent name: use letters, digits, '_', '-' and '.'", printable(name)));
  if (file_exists(path)) return report(context, Error{Errc::kExists, fmt::format("{} already exists", path)});
  if (auto ok = write_file(path, skeleton(name, promotable, context.paths.own_agents), 0755); !ok)
    return report(context, ok.error());
  context.console->out(
      fmt::format("Wrote {0}. Adapt the parts marked ADAPT, then:\n"
                  "  systole agent test {0}\n"
                  "  install -D {0} {1}/resource.d/local/{2}    # on every node\n"
                  "  crm configure primitive {2} ocf:local:{2} op monitor interval=10s\n",
                  path, context.paths.ocf_root, name));
  return 0;
}

// Prints verdicts as they come, or collects them for JSON.
class Verdicts {
 public:
  Verdicts(Console& console, bool json) : console_(console), json_(json) {}

  void add(const Verdict& verdict) {
    static constexpr std::array<const char*, 4> kLabels = {"ok", "WARNING", "FAILED", "skipped"};
    static constexpr std::array<const char*, 4> kWords = {"passed", "warning", "failed", "skipped"};
    const auto index = static_cast<std::size_t>(verdict.result);
    ++counts_.at(index);
    if (json_) {
      pugi::xml_node check = cli::add(root_, "checks");
      set(check, "check", verdict.check);
      set(check, "result", kWords.at(index));
      set(check, "detail", verdict.detail);
      return;
    }
    console_.out(fmt::format("{:<9}{}\n", kLabels.at(index), printable(verdict.check)));
    if (!verdict.detail.empty()) console_.out(fmt::format("{:<9}  {}\n", "", printable(verdict.detail)));
    console_.flush();
  }

  int finish() {
    const auto [passed, warnings, failed, skipped] = counts_;
    set(root_, "result", failed > 0 ? "failed" : "passed");
    console_.out(json_ ? json_text(root_)
                       : fmt::format("\n{} passed, {} failed, {} with a warning, {} skipped\n", passed,
                                     failed, warnings, skipped));
    return failed > 0 ? 1 : 0;
  }

 private:
  Console& console_;
  bool json_;
  std::array<int, 4> counts_{};  // By Verdict::Result.
  pugi::xml_document tree_;
  pugi::xml_node root_ = tree_.append_child("agent-test");
};

Result<std::string> program_named(const Context& context, const std::string& word) {
  if (const auto colon = word.rfind(':'); word.starts_with("ocf:") && colon > 4)
    return local_agent_program(context.paths, "ocf", word.substr(4, colon - 4), word.substr(colon + 1));
  if (!file_exists(word)) return fail(Errc::kNotFound, "{} does not exist", word);
  if (!is_executable(word))
    return fail(Errc::kInvalidArgument, "{} is not an executable file (chmod +x)", word);
  return std::filesystem::absolute(word).lexically_normal().string();
}

Result<Parameters> given_parameters(const Parsed& parsed, const Description& description) {
  Parameters parameters;
  // Agents with roles look at these to see that they are configured as a promotable clone.
  if (description.offers("promote"))
    parameters = {{"CRM_meta_clone_max", "2"},       {"CRM_meta_clone_node_max", "1"},
                  {"CRM_meta_master_max", "1"},      {"CRM_meta_promoted_max", "1"},
                  {"CRM_meta_master_node_max", "1"}, {"CRM_meta_promoted_node_max", "1"},
                  {"CRM_meta_notify", "true"},       {"CRM_meta_globally_unique", "false"}};
  for (const std::string& word : parsed.values("option")) {
    const std::string name = word.substr(0, word.find('='));
    if (name == word) return fail(Errc::kInvalidArgument, "-o {}: write NAME=VALUE", word);
    const bool of_any_agent =
        name.starts_with("CRM_meta_") || is_one_of(name, "trace_ra trace_dir trace_file OCF_CHECK_LEVEL");
    if (name.starts_with("trace_") && of_any_agent && parsed.count("verbose") > 1)
      return fail(Errc::kInvalidArgument, "-VV shows the trace, so it cannot be used with -o {}", name);
    if (!of_any_agent && std::ranges::count(description.parameters, name) == 0)
      return fail(Errc::kInvalidArgument, "the agent has no parameter {}{}", name,
                  cib::did_you_mean(name, description.parameters));
    parameters[name] = word.substr(name.size() + 1);
  }
  for (const std::string& name : description.required)
    if (!parameters.contains(name))
      return fail(Errc::kInvalidArgument, "the agent requires the parameter {0}: give -o {0}=VALUE", name);
  return parameters;
}

std::optional<Description> describe(Subject& subject, const std::string& path, const Report& tell) {
  const auto answer = subject.run({"meta-data", {}});
  std::string fault;
  if (!answer)
    fault = answer.error().message;
  else if (answer->code != 0)
    fault = fmt::format("meta-data returned {}: {}", answer->code,
                        answer->errors.substr(0, answer->errors.find('\n')));
  if (const std::string cause = fault.empty() ? "" : first_line_fault(path); !cause.empty()) fault = cause;
  tell({fault.empty() ? Verdict::Result::kPassed : Verdict::Result::kFailed,
        "meta-data succeeds without parameters", fault});
  if (!fault.empty()) return std::nullopt;
  return check_metadata(answer->output, std::filesystem::path(path).filename(), tell);
}

Result<void> check_cluster(const Context& context, const Trial& trial) {
  const auto document = context.cluster().and_then([](const auto& session) { return session->document(); });
  if (document) return check_no_running_copy(*document, local_time(context.now()), trial);
  if (!file_exists(context.paths.conf)) return {};
  return fail(document.error().code,
              "This host is a cluster node, but cannot ask whether the resource runs elsewhere: {}. Give "
              "--force if it does not",
              document.error().message);
}

int test_agent(Context& context, const Parsed& parsed) {
  const std::string format = parsed.value("output-as", "text");
  const auto path = program_named(context, parsed.operands[1]);
  if (!path) return report(context, path.error());
  using enum LocalSubject::Shows;
  const auto shows = parsed.count("verbose") > 1 ? kTrace : parsed.has("verbose") ? kOutput : kNothing;
  const std::string name = parsed.value("name", kTestedResource);
  const auto subject = LocalSubject::create(context, {*path, name, shows, parsed.has("use-daemon")});
  if (!subject) return report(context, subject.error());

  Verdicts verdicts(*context.console, format == "json");
  const Report tell = [&](const Verdict& verdict) { verdicts.add(verdict); };
  if (const auto description = describe(**subject, *path, tell);
      description && !parsed.has("metadata-only")) {
    const auto parameters = given_parameters(parsed, *description);
    if (!parameters) return report(context, parameters.error());
    const Trial trial{std::filesystem::path(*path).filename(), name, description->required, *parameters};
    if (const auto alone = parsed.has("force") ? Result<void>() : check_cluster(context, trial); !alone)
      return report(context, alone.error());
    exercise(**subject, *description, *parameters,
             parsed.has("no-kill") ? Killing::kForbidden : Killing::kAllowed, tell);
  }
  return verdicts.finish();
}

}  // namespace
}  // namespace agent

int run_agent(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, agent::agent_manual(), parsed)) return *done;
  const std::string command = parsed.operands.size() == 2 ? parsed.operands[0] : "";
  if (command != "new" && command != "test")
    return agent::refuse_usage(context, "expected 'new NAME' or 'test PATH'; see --help");
  for (const auto& [option, value] : parsed.given)
    if ((option == "promotable") != (command == "new"))
      return agent::refuse_usage(context, fmt::format("--{} is not an option of '{}'", option, command));
  return command == "new" ? agent::write_agent(context, parsed.operands[1], parsed.has("promotable"))
                          : agent::test_agent(context, parsed);
}

}  // namespace systole::cli
