// What crm_attribute and crm_resource say before they set an option.
#pragma once

#include <string>

#include "admin/session/context.h"
#include "cib/document/options.h"

namespace systole::cli {

// kInvalidConfig for a value that the option does not take, unless `force`. Anything else that is wrong with
// it is a warning on standard error. `value` may count ("value++").
Result<void> guard_option(Context& context, cib::OptionScope scope, const std::string& name,
                          const std::string& value, bool force);

}  // namespace systole::cli
