// What a tool writes to its console: values, errors and <pacemaker-result>.
#pragma once

#include "admin/session/context.h"
#include "base/os/run_program.h"
#include "cli/tool/options.h"
#include "report/format/output.h"

namespace systole::cli {

// A value alone on standard output: exactly as it is for a script, as printable_lines for a terminal.
std::string value_line(const Console& console, std::string_view value);

// <pacemaker-result>, the root of every tool's --output-as=xml. `finish` adds <status>.
class XmlResult {
 public:
  explicit XmlResult(const Context& context);
  pugi::xml_node root() { return root_; }
  std::string finish(int code, std::string_view error = "");

 private:
  pugi::xml_document document_;
  pugi::xml_node root_;
};

// A tool's answer as text or, with --output-as=xml, as XML. A command gives both forms, and ends with
// finish() or fail(), which return its exit code.
class Answer {
 public:
  Answer(Context& context, const Parsed& parsed)
      : context_(context), result_(context), xml_(wants_xml(parsed)) {}

  bool xml() const { return xml_; }
  pugi::xml_node root() { return result_.root(); }
  void text(std::string_view text) const;  // Printed at once.
  // <list> with an <item> for each name. An empty one is left out, as Pacemaker's schema wants.
  void add_list(std::string_view title, std::string_view item, const std::vector<std::string>& names);

  int finish(int code = 0);
  int finish(const Result<void>& done) { return done ? finish() : fail(done.error()); }
  int fail(const Error& error) const { return fail(exit_code(error.code), error.message); }
  int fail(int code, std::string_view message) const;
  int usage(std::string_view message) const;

 private:
  Context& context_;
  XmlResult result_;
  bool xml_;
};

// Appends <command>, with what an agent has printed.
void add_command_output(pugi::xml_node parent, const ProgramEnd& ran);

const char* exit_name(int code);     // "CRM_EX_OK"
const char* exit_message(int code);  // "OK"

// Prints "tool: message" on standard error (or as XML) and gives the exit code for it.
int report(Context& context, const Error& error, bool xml = false);

}  // namespace systole::cli
