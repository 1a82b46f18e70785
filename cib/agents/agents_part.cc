#include "cib/agents/agents_part.h"

#include <fmt/format.h>

#include "base/shell_quoted.h"
#include "cib/document/author.h"

namespace systole::cib {
namespace {

// The command that does to a kept part what the restored configuration would have done.
std::string command_for(const AgentsPart& kept) {
  const Part& part = kept.part;
  const bool deletes = kept.fate == AgentsPart::Fate::kKeptLacking;
  const std::string name = shell_quoted(part.name), owner = shell_quoted(part.owner);
  const char* set = part.set == "utilization" ? " --utilization" : "";
  if (part.of == Part::Of::kObject)
    return deletes
               ? "crm configure delete " + name
               : fmt::format("cibadmin --replace --allow-create --xml-file FILE, with only {} in FILE", name);
  if (part.of == Part::Of::kResource)
    return fmt::format("crm_resource --resource {}{} --{}-parameter {}{}", owner,
                       part.set == "meta_attributes" ? " --meta" : set, deletes ? "delete" : "set", name,
                       deletes ? "" : " --parameter-value VALUE");
  const std::string place = part.of == Part::Of::kNode
                                ? fmt::format("--node {}{}", owner, set)
                                : fmt::format("--type {} --set-name {}", owner, shell_quoted(kept.set_id));
  return fmt::format("crm_attribute {} --name {} {}", place, name, deletes ? "--delete" : "--update VALUE");
}

}  // namespace

std::string AgentsPart::sentence() const {
  const std::string what = part.description(), who = agent_text(agent);
  if (is_lost())
    return fmt::format(
        "The {}, which {} writes, is not kept, because a resource that it needs goes. If the service stays "
        "under another id, check that it is safe without it",
        what, who);
  if (fate == Fate::kRestored)
    return fmt::format(
        "The {} is restored as it was saved, although {} writes it. Check that it fits the service's present "
        "data",
        what, who);
  return fmt::format("The {} stays as it is now, because {} writes it. To change it on purpose: {}", what,
                     who, command_for(*this));
}

}  // namespace systole::cib
