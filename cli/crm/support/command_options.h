// The options of a shell command.
#pragma once

#include "cli/crm/command.h"
#include "cli/tool/options.h"

namespace systole::crm {

inline constexpr auto kWithValue = cli::Option::Takes::kValue;
inline constexpr cli::Option kOutputAs{"output-as", 0, kWithValue, "FORMAT"};  // text or json

Error usage_error(const Invocation& call, std::string_view mistake);  // The mistake, and the command's usage.

// Fails with a usage_error().
Result<cli::Parsed> command_options(const Invocation& call, std::vector<cli::Option> options);

// By --output-as=json, or by --json where the command has it.
bool wants_json(const cli::Parsed& parsed);

}  // namespace systole::crm
