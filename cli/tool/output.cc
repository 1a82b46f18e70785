#include "cli/tool/output.h"

#include "cli/tool/exit_codes.h"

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

namespace {

int tell_failure(Context& context, int code, std::string_view message, bool xml) {
  if (xml)
    context.console->out(XmlResult(context).finish(code, message));
  else
    context.console->err(fmt::format("{}: {}\n", context.name, printable_lines(message)));
  return code;
}

}  // namespace

int report(Context& context, const Error& error, bool xml) {
  return tell_failure(context, exit_code(error.code), error.message, xml);
}

void add_command_output(pugi::xml_node parent, const ProgramEnd& ran) {
  const pugi::xml_node command = add(parent, "command");
  set(command, "code", ran.code);
  for (const auto& [source, text] : {std::pair{"stdout", &ran.output}, std::pair{"stderr", &ran.errors}}) {
    if (text->empty()) continue;
    const pugi::xml_node output = add(command, "output");
    set(output, "source", source);
    set_text(output, *text);
  }
}

void Answer::text(std::string_view text) const {
  if (!xml_) context_.console->out(text);
}

void Answer::add_list(std::string_view title, std::string_view item, const std::vector<std::string>& names) {
  if (names.empty()) return;
  const pugi::xml_node list = add(root(), "list");
  set(list, "name", title);
  set(list, "count", static_cast<std::int64_t>(names.size()));
  for (const std::string& name : names) {
    const pugi::xml_node entry = add(list, "item");
    if (!item.empty()) set(entry, "name", item);
    set_text(entry, name);
  }
}

int Answer::finish(int code) {
  if (xml_) context_.console->out(result_.finish(code));
  return code;
}

int Answer::fail(int code, std::string_view message) const {
  return tell_failure(context_, code, message, xml_);
}

int Answer::usage(std::string_view message) const {
  return fail(exit_status::kUsage, fmt::format("{}; see {} --help", message, context_.name));
}

}  // namespace systole::cli
