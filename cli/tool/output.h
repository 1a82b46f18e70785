// What a tool writes to its console: values, errors and <pacemaker-result>.
#pragma once

#include "admin/session/context.h"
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

const char* exit_name(int code);     // "CRM_EX_OK"
const char* exit_message(int code);  // "OK"

// Prints "tool: message" on standard error (or as XML) and gives the exit code for it.
int report(Context& context, const Error& error, bool xml = false);

}  // namespace systole::cli
