#include "cli/crm/support/not_offered.h"

#include <algorithm>

#include "base/directories.h"

namespace systole::crm {
namespace {

struct NotOffered {
  std::string_view level, name, instead;
};

constexpr std::string_view kInsteadOfGeo =
    "set up each site as a cluster of its own, and grant tickets with `crm site ticket`";
constexpr std::string_view kInsteadOfLogs =
    "`crm status ops` lists operations, `crm fencing history` fencing, and `journalctl -u systole` the log";
constexpr std::string_view kInsteadOfLogFilters =
    "filter the log with `journalctl -u systole --since TIME --grep PATTERN`";
constexpr std::string_view kInsteadOfTransitions =
    "`crm explain --at TIME` finds and explains a transition, and `crm_simulate -x FILE` replays a saved one";
constexpr std::string_view kInsteadOfSessions =
    "`crm report` saves a node's history, and `CIB_file=cib.xml crm` reads the CIB in a report";

constexpr NotOffered kNotOffered[] = {
    {"", "sbd",
     "`crm cluster init sbd` sets up shared disks (-s) or the watchdog alone (-S), and `crm fencing check` "
     "shows them"},
    {"", "script", "write the objects into a file, and read it with `crm configure load update FILE`"},
    {"", "template", "use `crm configure rsc_template`, or a file with `crm configure load update FILE`"},
    {"cluster", "crash_test", "use `crm cluster drill` with `kill RESOURCE`, `fence NODE` or `cut NODE`"},
    {"cluster", "geo_init", kInsteadOfGeo},
    {"cluster", "geo_init_arbitrator", kInsteadOfGeo},
    {"cluster", "geo_join", kInsteadOfGeo},
    {"cluster", "rename",
     "stop the cluster, then run `crm corosync set totem.cluster_name NAME` and `crm corosync push`"},
    {"cluster", "run", "use ssh or pdsh; `crm node server` lists the nodes"},
    {"configure", "rsctest",
     "`systole agent test` checks an agent, and `crm maintenance action` runs one action of a resource"},
    {"configure", "template", "use `rsc_template`, or a file with `load update FILE`"},
    {"history", "detail", kInsteadOfLogFilters},
    {"history", "events", kInsteadOfLogs},
    {"history", "exclude", kInsteadOfLogFilters},
    {"history", "graph", "`crm_simulate -x FILE --save-dotfile OUT` draws a saved transition"},
    {"history", "info", "`crm history log` lists the versions that this node has"},
    {"history", "limit", kInsteadOfLogFilters},
    {"history", "timeframe", kInsteadOfLogFilters},
    {"history", "node", kInsteadOfLogs},
    {"history", "peinputs", kInsteadOfTransitions},
    {"history", "refresh", "nothing is cached; `crm history log` reads the journal each time"},
    {"history", "resource",
     "`crm explain RESOURCE --at TIME` says why it moved, `crm status ops` what was done"},
    {"history", "session", kInsteadOfSessions},
    {"history", "setnodes", "run the command on a node of the cluster"},
    {"history", "source", kInsteadOfSessions},
    {"history", "transition", kInsteadOfTransitions},
    {"history", "transitions", kInsteadOfTransitions},
    {"history", "wdiff", "`crm history diff VERSION` shows what a version changed"},
    {"options", "add-quotes",
     "an argument with blanks is always one word; give a whole line on standard input"},
    {"options", "colorscheme", "the colours are fixed; `options output plain` turns them off"},
    {"options", "save", "options last for one run; give them with `crm -o NAME=VALUE`, or set $EDITOR"},
    {"options", "skill-level", "restrict users with ACLs: see `crm help configure role`"},
    {"options", "user", "run crm with sudo, or grant access with ACLs: see `crm help configure role`"},
};

}  // namespace

std::string not_offered(std::string_view level, std::string_view name) {
  const auto same_sign = [](char a, char b) {
    return a == b || (a == '_' && b == '-') || (a == '-' && b == '_');
  };
  for (const auto& entry : kNotOffered)
    if (entry.level == level && std::ranges::equal(entry.name, name, same_sign))
      return fmt::format("`{}{}{}` is not offered: {}", level, level.empty() ? "" : " ", entry.name,
                         entry.instead);
  return {};
}

Words names_not_offered(std::string_view level) {
  Words names;
  for (const auto& entry : kNotOffered)
    if (entry.level == level) names.emplace_back(entry.name);
  return names;
}

}  // namespace systole::crm
