// The options of a shell command.
#pragma once

#include "cli/crm/command.h"
#include "cli/tool/options.h"

namespace systole::crm {

inline constexpr auto kWithValue = cli::Option::Takes::kValue;
inline constexpr cli::Option kOutputAs{"output-as", 0, kWithValue, "FORMAT"};  // text or json

// Error: kInvalidArgument, with the mistake and the command's usage.
Result<cli::Parsed> command_options(const Invocation& call, std::vector<cli::Option> options);

// By --output-as=json, or by --json where the command has it.
bool wants_json(const cli::Parsed& parsed);

}  // namespace systole::crm
