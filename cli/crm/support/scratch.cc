#include "cli/crm/support/scratch.h"

#include "admin/language/text.h"

namespace systole::crm {

Result<ProgramEnd> run_with_input(const cli::Context& context, const Words& argv, std::string_view input) {
  constexpr Duration kLongestRun = Seconds(300);
  Words environment;
  for (const auto& [name, value] : context.environment)
    environment.push_back(fmt::format("{}={}", name, value));
  return run_program({.words = argv,
                      .environment = environment,
                      .input = std::string(input),
                      .capture = ProgramCall::Capture::kApart,
                      .timeout = kLongestRun,
                      .own_session = true,
                      .most_kept = SIZE_MAX});
}

Result<std::string> output_of(const cli::Context& context, const Words& argv, std::string_view input) {
  auto ran = run_with_input(context, argv, input);
  if (!ran) return fail(ran.error());
  if (ran->code == 0) return std::move(ran->output);
  return fail(Errc::kIo, "{} ended with status {}: {}", argv.front(), ran->code, trim_blanks(ran->errors));
}

Result<std::string> filter_through(const cli::Context& context, const std::string& command,
                                   std::string_view text) {
  return output_of(context, {"sh", "-c", command}, text).transform_error([](const Error& error) {
    return Error{error.code, "The filter failed, and nothing was changed: " + error.message};
  });
}

Result<std::string> text_difference(const cli::Context& context, const std::string& old_name,
                                    std::string_view old_text, const std::string& new_name,
                                    std::string_view new_text) {
  if (old_text == new_text) return std::string{};
  const ScratchDirectory scratch(context);
  auto old_file = scratch.write("old", old_text);
  if (!old_file) return old_file;
  auto ran = run_with_input(context, {"diff", "-u", "--label", old_name, "--label", new_name, *old_file, "-"},
                            new_text);
  if (!ran) return fail(ran.error());
  if (ran->code > 1)
    return fail(Errc::kIo, "diff ended with status {}: {}", ran->code, trim_blanks(ran->errors));
  return std::move(ran->output);
}

}  // namespace systole::crm
