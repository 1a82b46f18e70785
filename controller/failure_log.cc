#include "controller/failure_log.h"

#include "controller/availability/instance.h"

namespace systole::controller {

void log_failures_of_others(const Logger& log, const std::string& results, const std::string& self) {
  pugi::xml_document change;
  if (results.find("_last_failure_0") == std::string::npos || !change.load_string(results.c_str())) return;
  for (const pugi::xpath_node& found : change.select_nodes("//lrm_rsc_op")) {
    const pugi::xml_node entry = found.node();
    const std::string_view node = entry.attribute("on_node").value();
    if (node == self || !std::string_view(entry.attribute("id").value()).ends_with("_last_failure_0"))
      continue;
    const Recorded op = availability::read_operation(entry);
    if (!availability::is_failure(op)) continue;
    const std::string_view resource = entry.parent().attribute("id").value();
    log.about(node, resource)
        .warning("Resource {} failed on {} ({}){}{}", resource, node, availability::describe_failure(op),
                 op.exit_reason.empty() ? "" : ": ", op.exit_reason);
  }
}

}  // namespace systole::controller
