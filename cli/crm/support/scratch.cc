#include "cli/crm/support/scratch.h"

#include <cstdlib>
#include <filesystem>

#include "admin/language/text.h"

namespace systole::crm {

ScratchDirectory::ScratchDirectory(const cli::Context& context) {
  const std::string parent = context.variable("TMPDIR");
  path_ = (parent.empty() ? "/tmp" : parent) + "/crm.XXXXXX";
  if (::mkdtemp(path_.data()) == nullptr) path_.clear();
}

ScratchDirectory::~ScratchDirectory() {
  std::error_code ignored;
  if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

Result<std::string> ScratchDirectory::write(const std::string& name, std::string_view content) const {
  if (path_.empty())
    return fail(Errc::kIo, "Could not make a temporary directory; set $TMPDIR to a writable one");
  const std::filesystem::path file = std::filesystem::path(path_) / name;
  std::error_code ignored;  // Writing the file reports it.
  std::filesystem::create_directories(file.parent_path(), ignored);
  return cli::write_file(file.string(), content).map([&] { return file.string(); });
}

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
  return output_of(context, {"sh", "-c", command}, text).map_error([](const Error& error) {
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
