#include "cli/tool/option_guard.h"

#include "admin/session/document_session.h"
#include "cib/document/check.h"
#include "cli/tool/output.h"

namespace systole::cli {

Result<void> guard_option(Context& context, cib::OptionScope scope, const std::string& name,
                          const std::string& value, bool force) {
  const auto problem = cib::check_option(scope, name, counted_value("0", value));
  if (!problem) return {};
  if (problem->kind == cib::ConfigProblem::Kind::kBadValue && !force)
    return fail(Errc::kInvalidConfig, "{} (--force sets it anyway)", problem->message);
  context.console->err(fmt::format("{}: warning: {}\n", context.name, printable(problem->message)));
  return {};
}

}  // namespace systole::cli
