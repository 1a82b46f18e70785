// A tool's command line and its manual. base/input/options.h describes the syntax.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/session/context.h"
#include "base/input/options.h"
#include "base/result.h"
#include "report/format/output.h"

namespace systole::cli {

using systole::Option;
using systole::OptionGroup;
using systole::Parsed;

OptionGroup refused_options(std::vector<Option> options);

inline constexpr const char* kExits = "0 on success; crm_error -X explains the others.";

struct Manual {
  const char* summary;  // One sentence.
  const char* usage;    // After the tool's name: "[options] COMMAND".
  std::vector<OptionGroup> groups;
  const char* examples;                   // Lines; may be empty.
  const char* exits = kExits;             // Exit codes.
  bool of_cib = true;                     // CIB_file and CIB_shadow count.
  const char* formats = "text xml none";  // Of --output-as.
  bool redirects = true;                  // False: the tool sees to --output-to and --output-as=none itself.
};

// read_options(), which also refuses a value that the CIB could not hold.
Result<Parsed> parse_options(const Manual& manual, const std::vector<std::string>& args);
std::string help_text(const std::string& tool, const Manual& manual);
// The same as a page for man(1), and as the words that a shell completes. Every tool answers --man and
// --list-options with them, so that packages and shells never hold an older list.
std::string man_text(const std::string& tool, const Manual& manual);
std::string option_words(const Manual& manual);

// Options of all tools with formatted output. Pacemaker's tools differ in the letter of --quiet; 0: it has
// none.
OptionGroup output_options(char quiet = 'Q');
// For a tool that takes both -q and -Q.
inline constexpr Option kOtherQuiet{"short", 'q', Option::Takes::kNothing, "", "Same as --quiet"};
inline bool is_quiet(const Parsed& parsed) { return parsed.has("quiet") || parsed.has(kOtherQuiet.key); }
inline bool wants_xml(const Parsed& parsed) { return parsed.value("output-as") == "xml"; }

// The start of every tool: parses, answers --help, --version, --man and --list-options. A number: the tool is
// done with that exit code.
std::optional<int> begin(Context& context, const Manual& manual, Parsed& parsed);

// What --xml-text, --xml-file or --xml-pipe give; without them the cluster's CIB.
Result<std::string> input_document(Context& context, const Parsed& parsed);

// One line, with Systole's own version.
std::string version_text();
extern const char* const kBuild;
constexpr const char* kFeatures = "agent-manpages cibsecrets corosync-ge-2 monotonic ncurses systemd";

// The option's time, which must not be negative; nothing if it is not given. Error: kInvalidArgument.
Result<std::optional<Milliseconds>> time_option(const Parsed& parsed, std::string_view key,
                                                Milliseconds unit = Milliseconds(1000));

// "10", "10s", "10000ms", "2min", "1h", "PT10S", "P1DT2H": milliseconds; a plain number counts `unit`.
std::optional<Milliseconds> parse_interval(std::string_view text, Milliseconds unit = Milliseconds(1000));

}  // namespace systole::cli
