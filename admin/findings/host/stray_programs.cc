#include "admin/findings/host/stray_programs.h"

#include <set>

#include "admin/session/agent_call.h"
#include "base/ocf.h"
#include "base/shell_quoted.h"
#include "cib/reading/resources.h"
#include "lrmd/watch/watching_agents.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

// With the orphans, which the cluster stops by itself.
std::set<std::string> known_primitives(const pengine::ClusterStatus& status) {
  std::set<std::string> names;
  for (const pengine::ResourceStatus& resource : status.resources)
    for (const pengine::ResourceStatus* each : resource.primitives())
      names.insert(cib::configured_id(each->id));
  return names;
}

}  // namespace

Findings stray_program_findings(const Context& context, Session& session,
                                const pengine::ClusterStatus& status) {
  const std::string directory = lrmd::agent_state_directory(context.paths);
  const std::set<std::string> known = known_primitives(status);
  Context with_records = context;
  with_records.environment["HA_RSCTMP"] = directory;
  Findings findings;
  for (const std::string& file : list_folder(directory)) {
    if (!file.starts_with(lrmd::kProcessRecord) || file.ends_with('~')) continue;
    const std::string name = file.substr(lrmd::kProcessRecord.size());
    if (name == kTestedResource || known.contains(cib::configured_id(name))) continue;
    // The resource may be newer than `status`.
    if (const auto document = session.document(); !document || cib::find_resource(*document, name)) continue;
    const auto probe = run_agent(with_records, {"ocf", "systole", "Process", name}, "monitor");
    if (!probe || probe->code == ocf::kNotRunning) continue;
    findings.push_back(
        {.grade = Finding::Grade::kWrong,
         .area = "resource",
         .text = fmt::format(
             "the program of {} still runs, but that resource no longer exists; if it was renamed, "
             "it may run twice",
             printable(name)),
         .remedy = fmt::format("stop it on that node: HA_RSCTMP={} OCF_RESOURCE_INSTANCE={} {} stop",
                               shell_quoted(directory), shell_quoted(printable(name)),
                               shell_quoted(lrmd::process_program(context.paths))),
         .kind = Finding::Kind::kRanTwice,
         .object = name,
         .own_scope = Finding::Scope::kHost});
  }
  return findings;
}

}  // namespace systole::cli
