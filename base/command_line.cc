#include "base/command_line.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdio>

#include "base/roff.h"
#include "base/text.h"
#include "base/version.h"

namespace systole {
namespace {

bool takes_value(const CLI::Option& option) { return option.get_items_expected_max() != 0; }

// "-p,--port" as a manual page has it, with what it takes.
std::string roff_option(const CLI::Option& option) {
  std::string names = option.get_name(false, true);
  if (const auto comma = names.find(','); comma != std::string::npos) names.insert(comma + 1, " ");
  return fmt::format(".TP\n\\fB{}\\fR{}\n{}\n", roff(names), takes_value(option) ? " \\fIVALUE\\fR" : "",
                     roff(option.get_description()));
}

// The description is "NAME: what it is".
std::string man_text(const CLI::App& app) {
  const std::string what = app.get_description();
  const auto colon = std::min(what.find(": "), what.size());
  const std::string name = what.substr(0, colon), summary = what.substr(std::min(colon + 2, what.size()));
  std::string text = fmt::format(".TH {0} 8 \"\" \"Systole " SYSTOLE_VERSION
                                 "\" \"Cluster administration\"\n.SH NAME\n{0} \\- {1}\n"
                                 ".SH SYNOPSIS\n.B {0}\n[OPTION]...\n",
                                 roff(name), roff(summary));
  if (!app.get_footer().empty()) text += fmt::format(".SH DESCRIPTION\n{}\n", roff(app.get_footer()));
  text += ".SH OPTIONS\n";
  for (const CLI::Option* option : app.get_options()) text += roff_option(*option);
  return text +
         ".SH EXIT STATUS\n0 on success; 64 for an invalid option.\n.SH SEE ALSO\n"
         ".BR systole (8),\n.BR systole\\-ports\\-and\\-files (7)\n";
}

// For completion: "--port=" takes a value.
std::string option_words(const CLI::App& app) {
  std::string words;
  for (const CLI::Option* option : app.get_options())
    for (const std::string& name : option->get_lnames())
      words += fmt::format("--{}{}\n", name, takes_value(*option) ? "=" : "");
  return words;
}

}  // namespace

std::string WholeNumber::operator()(const std::string& text) const {
  const auto value = number_from<std::uint64_t>(text);
  const bool octal = text.size() > 1 && text.front() == '0';
  if (value && !octal && *value >= least && *value <= most) return "";
  return fmt::format("Invalid value {}: use a whole number from {} to {}", text, least, most);
}

struct CommandLine::Parser : CLI::App {
  using CLI::App::App;
};

CommandLine::CommandLine(const std::string& what) : parser_(std::make_unique<Parser>(what)) {}
CommandLine::~CommandLine() = default;

void CommandLine::flag(const char* names, bool& given, const std::string& help) {
  parser_->add_flag(names, given, help);
}

void CommandLine::text(const char* names, std::string& value, const std::string& help,
                       const std::vector<std::string>& one_of, const char* or_from_variable) {
  CLI::Option* option = parser_->add_option(names, value, help)->envname(or_from_variable);
  if (!one_of.empty()) option->check(CLI::IsMember(one_of));
}

void CommandLine::number(const char* names, unsigned& value, const std::string& help, unsigned least,
                         unsigned most) {
  parser_->add_option(names, value, help)
      ->check(WholeNumber{least, most}, fmt::format("{} to {}", least, most))
      ->capture_default_str();
}

void CommandLine::about(const std::string& text) { parser_->footer(text); }

void CommandLine::version(const char* names, const std::string& text) {
  parser_->set_version_flag(names, text);
}

std::optional<int> CommandLine::parse(int argc, char** argv) {
  if (parser_->get_version_ptr() == nullptr) version("--version", "Systole " SYSTOLE_VERSION);
  const std::string_view only = argc == 2 ? argv[1] : "";
  if (only == "--man" || only == "--list-options") {
    std::fputs((only == "--man" ? man_text(*parser_) : option_words(*parser_)).c_str(), stdout);
    return 0;
  }
  try {
    parser_->parse(argc, argv);
  } catch (const CLI::ParseError& e) {
    return parser_->exit(e) == 0 ? 0 : 64;
  }
  return std::nullopt;
}

}  // namespace systole
