#include "cli/tool/output.h"

namespace systole::cli {

std::string value_line(const Console& console, std::string_view value) {
  return (console.terminal() || console.colour() ? printable_lines(value) : std::string(value)) + "\n";
}

XmlResult::XmlResult(const Context& context) {
  std::string request = context.name;
  for (const std::string& arg : context.args) request += " " + arg;
  root_ = document_.append_child("pacemaker-result");
  set(root_, "api-version", "2.25");
  set(root_, "request", request);
}

std::string XmlResult::finish(int code, std::string_view error) {
  pugi::xml_node status = add(root_, "status");
  set(status, "code", code);
  set(status, "message", exit_message(code));
  if (!error.empty()) set_text(add(add(status, "errors"), "error"), error);
  return xml_text(root_);
}

int report(Context& context, const Error& error, bool xml) {
  const int code = exit_code(error.code);
  if (xml)
    context.console->out(XmlResult(context).finish(code, error.message));
  else
    context.console->err(fmt::format("{}: {}\n", context.name, printable_lines(error.message)));
  return code;
}

}  // namespace systole::cli
