// crm_verify: is this configuration valid, and would the cluster act on it?
#include "admin/findings/checks/check_mistakes.h"
#include "admin/findings/remote_calls.h"
#include "admin/language/input_text.h"
#include "admin/session/host.h"
#include "cib/document/check.h"
#include "cib/rules/set_clashes.h"
#include "cib/schema/schema.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"
#include "pengine/analysis/verify.h"

namespace systole::cli {
namespace {

using T = Option::Takes;

Manual crm_verify_manual() {
  return {"check a configuration",
          "(-L | -x FILE | -X XML | -p) [options]",
          {{"Which",
            {{"live-check", 'L', T::kNothing, "", "The running cluster's"},
             {"xml-file", 'x', T::kValue, "FILE", "A file's (\"-\": standard input)"},
             {"xml-text", 'X', T::kValue, "XML", "The argument"},
             {"xml-pipe", 'p', T::kNothing, "", "Standard input"},
             {"save-xml", 'S', T::kValue, "FILE", "Also save what was checked"},
             kOtherQuiet}},
           output_options()},
          "  crm_verify --live-check -V\n  crm_verify --xml-file new.xml -VV\n"};
}

struct Message {
  enum class Severity { kError, kWarning, kNotice } severity;
  std::string text;
  bool always_shown = false;  // Also without -V.
};

// The line shape is libxml's, which clients of the tool take apart.
std::string structural(const cib::Finding& finding) {
  if (finding.line == 0) return finding.message;
  return fmt::format("Entity: line {}: element cib: Relax-NG validity error : {}", finding.line,
                     finding.message);
}

std::vector<Message> check_document(const cib::Document& document, WallTime now) {
  std::vector<Message> messages;
  bool broken = false;
  for (const cib::Finding& finding : cib::validate(document)) {
    broken = broken || finding.error;
    messages.push_back(
        {finding.error ? Message::Severity::kError : Message::Severity::kWarning, structural(finding)});
  }
  if (broken) return messages;
  std::set<std::string> told;
  for (const cib::ConfigProblem& problem : cib::check_configuration(document)) {
    // Scripts go by the exit code: it is bad only where Pacemaker's is.
    const bool unknown = problem.kind == cib::ConfigProblem::Kind::kUnknown;
    messages.push_back({problem.fails_verify ? Message::Severity::kError : Message::Severity::kWarning,
                        problem.message, !unknown});
    if (problem.fails_verify) told.insert(problem.message);
  }
  for (const cib::rules::SetClash& clash : cib::rules::set_clashes(document.section("configuration")))
    if (clash.tie) messages.push_back({Message::Severity::kWarning, clash.warning(), true});
  for (const Finding& finding : lacking_rights_findings(document, local_time(now)))
    messages.push_back({Message::Severity::kWarning, finding.sentence(), true});
  for (const crm::Note& note : crm::health_check_mistakes(document, local_time(now)))
    messages.push_back({Message::Severity::kWarning, note.text, true});
  std::vector<pengine::Violation> withheld;
  for (const pengine::Problem& problem : pengine::verify(document, local_time(now), &withheld)) {
    if (told.contains(problem.message)) continue;
    messages.push_back({static_cast<Message::Severity>(problem.severity), problem.message});
  }
  for (const pengine::Violation& violation : withheld)
    messages.push_back({Message::Severity::kWarning, violation.text, true});
  return messages;
}

std::string line(const Message& message) {
  static constexpr const char* kNames[] = {"error", "warning", "notice"};
  return fmt::format("{}: {}\n", kNames[static_cast<std::size_t>(message.severity)], printable(message.text));
}

// Errors are always told: whoever asks whether a configuration is good wants to know why it is not.
int tell(Context& context, const Parsed& parsed, const std::vector<Message>& messages) {
  const int verbosity = parsed.count("verbose");
  const bool xml = wants_xml(parsed);
  std::string text;
  std::size_t errors = 0, hidden = 0;
  for (const Message& message : messages) {
    if (message.severity == Message::Severity::kError) ++errors;
    const bool shown = message.always_shown || static_cast<int>(message.severity) <= verbosity;
    if (shown)
      text += line(message);
    else
      ++hidden;
  }
  const int code = errors > 0 ? 78 : 0;
  if (xml) {
    context.console->out(XmlResult(context).finish(code, text));
    return code;
  }
  if (is_quiet(parsed)) return code;
  if (errors > 0)
    text += fmt::format("The configuration is not valid: {} error{}\n", errors, errors == 1 ? "" : "s");
  if (errors > 0 && verbosity == 0 && hidden > 0) text += "  -V gives more details\n";
  if (!text.empty()) context.console->err(text);
  return code;
}

}  // namespace

int run_crm_verify(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, crm_verify_manual(), parsed)) return *done;
  if (!parsed.has("live-check") && !parsed.has("xml-file") && !parsed.has("xml-text") &&
      !parsed.has("xml-pipe")) {
    context.console->err(
        "crm_verify: what is to be checked? Give --live-check, --xml-file, --xml-text or --xml-pipe\n");
    return 64;
  }
  const bool xml_output = wants_xml(parsed);
  const auto xml = input_document(context, parsed);
  if (!xml) {
    const int code = report(context, xml.error(), xml_output);
    return xml.error().code == Errc::kParse ? 78 : code == 102 ? 66 : code;
  }
  if (parsed.has("save-xml")) {
    if (const auto saved = overwrite_file(parsed.value("save-xml"), *xml); !saved)
      return report(context, saved.error(), xml_output);
  }
  const auto document = cib::Document::parse(*xml);
  if (!document) {
    report(context, document.error(), xml_output);
    return 78;
  }
  std::vector<Message> messages = check_document(*document, context.now());
  if (std::string ignored = ignored_text(*xml); !ignored.empty())
    messages.push_back({Message::Severity::kWarning, std::move(ignored), true});
  return tell(context, parsed, messages);
}

}  // namespace systole::cli
