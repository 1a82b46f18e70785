#include "cli/crm/support/command_options.h"

namespace systole::crm {

Error usage_error(const Invocation& call, std::string_view mistake) {
  return {Errc::kInvalidArgument,
          fmt::format("{}\nusage: {} {}", mistake, call.command.name, call.command.usage)};
}

Result<cli::Parsed> command_options(const Invocation& call, std::vector<cli::Option> options) {
  const auto refused = [&call](std::string_view mistake) { return fail(usage_error(call, mistake)); };
  auto parsed = cli::parse_options({"", "", {{"", std::move(options)}}, ""}, call.args);
  if (!parsed) return refused(parsed.error().message);
  if (parsed->has("help") || parsed->has("version"))
    return refused("give --help as the last argument, and --version to crm itself");
  for (const std::string& format : parsed->values(kOutputAs.key))
    if (format != "text" && format != "json") return refused("--output-as is text or json");
  return parsed;
}

bool wants_json(const cli::Parsed& parsed) {
  return parsed.has("json") || parsed.value(kOutputAs.key) == "json";
}

}  // namespace systole::crm
