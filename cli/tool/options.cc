#include "cli/tool/options.h"

#include "admin/language/input_text.h"
#include "admin/session/host.h"
#include "base/roff.h"
#include "base/text.h"
#include "base/version.h"
#include "cib/document/saved.h"
#include "cib/document/values.h"
#include "cli/tool/output.h"

namespace systole::cli {
namespace {

std::string help_line(const Option& option) {
  std::string left = "  ";
  left += option.letter != 0 ? fmt::format("-{}, ", option.letter) : "    ";
  left += fmt::format("--{}", option.key);
  if (option.takes == Option::Takes::kValue) left += fmt::format("={}", option.value);
  if (option.takes == Option::Takes::kMaybe) left += fmt::format("[={}]", option.value);
  return left.size() < 34 ? fmt::format("{:<34}{}\n", left, option.help)
                          : fmt::format("{}\n{:<34}{}\n", left, "", option.help);
}

}  // namespace

Result<Parsed> parse_options(const Manual& manual, const std::vector<std::string>& args) {
  auto parsed = read_options(manual.groups, args);
  if (!parsed) return fail(parsed.error().code, "{}", printable(parsed.error().message));
  // File names are bytes, and XML is checked when it is read. No tool puts an operand into the CIB.
  for (const auto& [key, value] : parsed->given) {
    if (is_one_of(option_named(manual.groups, key)->value, "FILE FOLDER XML")) continue;
    if (auto good = check_text(key.starts_with('-') ? key : "--" + key, value); !good)
      return fail(good.error());
  }
  return parsed;
}

std::string help_text(const std::string& tool, const Manual& manual) {
  std::string text = fmt::format("{} - {}\n\nUsage: {} {}\n", tool, manual.summary, tool, manual.usage);
  for (const OptionGroup& group : manual.groups) {
    text += fmt::format("\n{}:\n", group.title);
    for (const Option& option : group.options) {
      if (option.help != nullptr) text += help_line(option);
    }
  }
  text += "\nGeneral:\n" + help_line(kHelpOption) + help_line(kVersionOption);
  if (*manual.examples != '\0') text += fmt::format("\nExamples:\n{}", manual.examples);
  return text;
}

namespace {

std::string roff_option(const Option& option) {
  std::string left =
      option.letter != 0 ? fmt::format("\\fB\\-{}\\fR, ", roff(std::string(1, option.letter))) : "";
  left += fmt::format("\\fB\\-\\-{}\\fR", roff(option.key));
  if (option.takes == Option::Takes::kValue) left += fmt::format("=\\fI{}\\fR", roff(option.value));
  if (option.takes == Option::Takes::kMaybe) left += fmt::format("[=\\fI{}\\fR]", roff(option.value));
  return fmt::format(".TP\n{}\n{}\n", left, roff(option.help));
}

}  // namespace

std::string man_text(const std::string& tool, const Manual& manual) {
  std::string text = fmt::format(".TH {} 8 \"\" \"Systole " SYSTOLE_VERSION
                                 "\" \"Cluster administration\"\n.SH NAME\n{} \\- {}\n",
                                 roff(tool), roff(tool), roff(manual.summary));
  text += fmt::format(".SH SYNOPSIS\n.B {}\n{}\n", roff(tool), roff(manual.usage));
  for (const OptionGroup& group : manual.groups) {
    text += fmt::format(".SH {}\n", roff(group.title));
    for (const Option& option : group.options) {
      if (option.help != nullptr) text += roff_option(option);
    }
  }
  text += ".SH GENERAL\n" + roff_option(kHelpOption) + roff_option(kVersionOption);
  if (*manual.examples != '\0') text += fmt::format(".SH EXAMPLES\n.nf\n{}.fi\n", roff(manual.examples));
  if (manual.of_cib)
    text +=
        ".SH ENVIRONMENT\n.TP\n.B CIB_file\nAct on this file instead of the cluster.\n.TP\n.B CIB_shadow\n"
        "Act on the shadow configuration of this name.\n.TP\n.BR CIB_server \", \" CIB_port\n"
        "Remote administration is not offered. With either, the running cluster is not contacted.\n";
  return text + fmt::format(".SH EXIT STATUS\n{}\n.SH SEE ALSO\n.BR systole (8),\n.BR systole\\-crm (8)\n",
                            roff(manual.exits));
}

std::string option_words(const Manual& manual) {
  std::string words = "--help\n--version\n";
  for (const OptionGroup& group : manual.groups) {
    for (const Option& option : group.options) {
      if (option.help != nullptr && !group.refused)
        words += fmt::format("--{}{}\n", option.key, option.takes == Option::Takes::kValue ? "=" : "");
    }
  }
  return words;
}

OptionGroup refused_options(std::vector<Option> options) { return {"Not offered", std::move(options), true}; }

OptionGroup output_options(char quiet) {
  return {"Output",
          {{"output-as", 0, Option::Takes::kValue, "FORMAT", "text, xml or none"},
           {"output-to", 0, Option::Takes::kValue, "FILE", "Write to this file instead of standard output"},
           {"text-fancy", 0, Option::Takes::kNothing, "", "No effect: text has only one form"},
           {"quiet", quiet, Option::Takes::kNothing, "",
            "Print less: of a value only the value, of a change nothing"},
           {"verbose", 'V', Option::Takes::kNothing, "", "Print more detail, where there is any"}}};
}

namespace {

Result<void> check_offered(const Manual& manual, const Parsed& parsed) {
  for (const OptionGroup& group : manual.groups) {
    for (const Option& option : group.options) {
      if (group.refused && parsed.has(option.key))
        return fail(Errc::kUnsupported, "--{} is not offered. {}.", option.key, option.help);
    }
  }
  const auto formats = split(manual.formats);
  const std::string format = parsed.value("output-as", "text");
  if (std::ranges::find(formats, format) != formats.end()) return {};
  return fail(Errc::kInvalidArgument, "there is no output format \"{}\": use {}", format,
              fmt::join(formats, ", "));
}

// Pacemaker's clients look for its version in the first line of the tools that have its names.
std::string version_of_tool(std::string_view name) {
  if (name.starts_with("systole") || name.starts_with("corosync") || name == "dlm_stonith")
    return version_text();
  return fmt::format("Pacemaker {}-{}\n{}", kPacemakerVersion, kBuild, version_text());
}

std::string version_xml(const Context& context) {
  XmlResult result(context);
  const pugi::xml_node version = add(result.root(), "version");
  set(version, "program", "Pacemaker");
  set(version, "version", kPacemakerVersion);
  set(version, "author", "The Systole authors");
  set(version, "build", kBuild);
  set(version, "features", kFeatures);
  return result.finish(0);
}

}  // namespace

Result<std::optional<Milliseconds>> time_option(const Parsed& parsed, std::string_view key,
                                                Milliseconds unit) {
  if (!parsed.has(key)) return std::nullopt;
  if (const auto time = parse_interval(parsed.value(key), unit)) return time;
  return fail(Errc::kInvalidArgument, "--{}: \"{}\" is not a time; use for example 5s", key,
              parsed.value(key));
}

std::optional<int> begin(Context& context, const Manual& manual, Parsed& parsed) {
  if (context.args == std::vector<std::string>{"--man"} ||
      context.args == std::vector<std::string>{"--list-options"}) {
    context.console->out(context.args.front() == "--man" ? man_text(context.name, manual)
                                                         : option_words(manual));
    return 0;
  }
  auto read = parse_options(manual, context.args);
  if (!read) {
    context.console->err(
        fmt::format("{}: {}\nSee {} --help.\n", context.name, read.error().message, context.name));
    return 64;
  }
  parsed = std::move(*read);
  if (parsed.has("help")) {
    context.console->out(help_text(context.name, manual));
    return 0;
  }
  if (parsed.has("version")) {
    context.console->out(wants_xml(parsed) ? version_xml(context) : version_of_tool(context.name));
    return 0;
  }
  if (const auto offered = check_offered(manual, parsed); !offered)
    return report(context, offered.error(), wants_xml(parsed));
  const std::string file = parsed.value("output-as") == "none" ? "/dev/null" : parsed.value("output-to");
  if (manual.redirects && !file.empty() && file != "-") {
    if (auto redirected = context.console->redirect(file); !redirected) {
      context.console->err(fmt::format("{}: {}\n", context.name, printable(redirected.error().message)));
      return 73;
    }
  }
  return std::nullopt;
}

const char* const kBuild = "systole" SYSTOLE_VERSION;

std::string version_text() { return "Systole " SYSTOLE_VERSION "; its NOTICE file names the licences\n"; }

std::optional<Milliseconds> parse_interval(std::string_view text, Milliseconds unit) {
  return cib::parse_duration(text, unit);
}

Result<std::string> input_document(Context& context, const Parsed& parsed) {
  if (parsed.has("xml-text")) return decode_xml(parsed.value("xml-text"));
  const std::string file = parsed.value("xml-file");
  if (parsed.has("xml-pipe") || file == "-") return context.console->input().and_then(decode_xml);
  if (!file.empty()) return read_file(file, cib::kMaxSavedDocument).and_then(decode_xml);
  return context.session().and_then([](auto session) { return session->cib({}); });
}

}  // namespace systole::cli
