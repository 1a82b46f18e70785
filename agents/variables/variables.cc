#include "agents/variables/variables.h"

#include "agents/ocf.h"
#include "balancer/config/values.h"

namespace systole::agents {

Result<std::vector<std::string>> parameter_words(const char* name) {
  try {
    return balancer::command_words(parameter(name));
  } catch (const balancer::Refusal&) {
    return fail(Errc::kInvalidArgument, "the parameter {} lacks a closing quote", name);
  }
}

Result<Variables> given_variables() {
  const auto words = parameter_words("environment");
  if (!words) return fail(words.error());
  Variables variables;
  std::size_t number = 0;
  for (const std::string& word : *words) {
    ++number;
    const std::size_t equals = word.find('=');
    if (equals == 0 || equals == std::string::npos)
      return fail(Errc::kInvalidArgument,
                  "word {} of the parameter environment is not NAME=VALUE; quote a value that has blanks",
                  number);
    variables[word.substr(0, equals)] = word.substr(equals + 1);
  }
  return variables;
}

}  // namespace systole::agents
