// crm_error: what an exit code or result means.
#include <climits>
#include <cstring>

#include "base/text.h"
#include "cli/tool/exit_codes.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"

namespace systole::cli {
namespace {

using T = Option::Takes;

Manual crm_error_manual() {
  return {"explain exit codes",
          "[options] CODE...",
          {{"Options",
            {{"exit", 'X', T::kNothing, "", "CODE is an exit status of a tool"},
             {"rc", 'r', T::kNothing, "", "CODE is a standard result code"},
             {"name", 'n', T::kNothing, "", "Print the symbolic name too"},
             {"list", 'l', T::kNothing, "", "List all; this is the default without a code"}}},
           output_options()},
          "  crm_error -X 78\n  crm_error -X -l\n"};
}

// Pacemaker's own results. Each has a legacy number and a standard one.
struct OwnResult {
  int legacy, standard;
  const char* name;
  const char* message;
};
constexpr OwnResult kOwnResults[] = {
    {201, -1001, "error", "Error"},
    {217, -1002, "unknown_format", "Unknown output format"},
    {216, -1003, "bad_nvpair", "Bad name/value pair given"},
    {215, -1004, "already", "Already in requested state"},
    {214, -1005, "node_unknown", "Node not found"},
    {213, -1006, "multiple", "Resource active on multiple nodes"},
    {212, -1007, "cib_corrupt", "Could not parse on-disk configuration"},
    {210, -1008, "cib_save", "Could not save new configuration to disk"},
    {209, -1009, "cib_backup", "Could not archive previous configuration"},
    {208, -1010, "cib_modified", "On-disk configuration was manually modified"},
    {207, -1011, "diff_resync", "Application of update diff failed, requesting full refresh"},
    {206, -1012, "diff_failed", "Application of update diff failed"},
    {205, -1013, "old_data", "Update was older than existing configuration"},
    {204, -1014, "transform_failed", "Schema transform failed"},
    {203, -1016, "schema_validation", "Update does not conform to the configured schema"},
    {202, -1017, "no_quorum", "Operation requires quorum"},
};

enum class CodeKind : std::uint8_t { kExit, kLegacy, kStandard };

struct Meaning {
  std::string name, message;  // No name: the code is not known.
};

Meaning meaning_of(int code, CodeKind kind) {
  if (kind == CodeKind::kExit) return {exit_name(code), exit_message(code)};
  if (code == 0) return {"pcmk_rc_ok", "OK"};
  const int number = code == INT_MIN ? INT_MAX : std::abs(code);
  for (const OwnResult& own : kOwnResults) {
    if (kind == CodeKind::kStandard && code == own.standard)
      return {std::string("pcmk_rc_") + own.name, own.message};
    if (kind == CodeKind::kLegacy && number == own.legacy)
      return {std::string("pcmk_err_") + (&own == kOwnResults ? "generic" : own.name), own.message};
  }
  const char* name = strerrorname_np(number);
  return {name != nullptr ? name : "", std::strerror(number)};
}

std::vector<int> all_codes(CodeKind kind) {
  std::vector<int> codes;
  if (kind == CodeKind::kExit) {
    for (const ExitCode& known : exit_codes()) codes.push_back(known.code);
    return codes;
  }
  constexpr int kLowest = -1017, kFirstSystem = 0, kHighest = 255;
  for (int code = kind == CodeKind::kStandard ? kLowest : kFirstSystem; code <= kHighest; ++code)
    if (const std::string name = meaning_of(code, kind).name;
        !name.empty() && (code >= 0 || name.starts_with("pcmk_")))
      codes.push_back(code);
  return codes;
}

}  // namespace

int run_crm_error(Context& context) {
  Parsed parsed;
  // A negative number is a code here, not a bundle of options.
  std::vector<std::string> words, codes;
  for (const std::string& word : context.args) {
    const bool negative = word.size() > 1 && word[0] == '-' && word[1] >= '0' && word[1] <= '9';
    (negative ? codes : words).push_back(word);
  }
  context.args = words;
  if (const auto done = begin(context, crm_error_manual(), parsed)) return *done;
  codes.insert(codes.end(), parsed.operands.begin(), parsed.operands.end());
  Answer answer(context, parsed);
  const CodeKind kind = parsed.has("exit") ? CodeKind::kExit
                        : parsed.has("rc") ? CodeKind::kStandard
                                           : CodeKind::kLegacy;
  const bool list = parsed.has("list") || codes.empty(), named = parsed.has("name");
  std::vector<int> numbers = list ? all_codes(kind) : std::vector<int>();
  for (const std::string& text : list ? std::vector<std::string>() : codes) {
    const auto code = number_from<int>(text);
    if (!code) return answer.usage(fmt::format("\"{}\" is not a number", text));
    numbers.push_back(*code);
  }
  for (const int code : numbers) {
    Meaning meaning = meaning_of(code, kind);
    if (meaning.name.empty()) meaning.name = "Unknown";
    const std::string name = !named ? ""
                             : list ? fmt::format("{:<26}  ", meaning.name)
                                    : meaning.name + " - ";
    answer.text(fmt::format("{}{}{}\n", list ? fmt::format("{:4}: ", code) : "", name, meaning.message));
    const pugi::xml_node entry = add(answer.root(), "result-code");
    set(entry, "code", code);
    set(entry, "description", meaning.message);
    if (named) set(entry, "name", meaning.name);
  }
  return answer.finish();
}

}  // namespace systole::cli
