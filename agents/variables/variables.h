// Parameters that are written like the words of a shell's command.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/result.h"

namespace systole::agents {

using Variables = std::map<std::string, std::string>;

// A value may be secret, so no error quotes one. kInvalidArgument.
Result<std::vector<std::string>> parameter_words(const char* name);
Result<Variables> given_variables();  // By the parameter `environment`.

}  // namespace systole::agents
