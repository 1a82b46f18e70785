#include "admin/findings/daemon_warnings.h"

#include "ipc/systole.pb.h"
#include "report/format/output.h"

namespace systole::cli {

std::vector<Finding> daemon_warning_findings(Session& session) {
  ipc::Request request;
  request.mutable_status();
  const ipc::Response response = session.ask_daemon(request, Seconds(30)).value_or(ipc::Response());
  std::vector<Finding> findings;
  for (const std::string& warning : response.status().warnings())
    findings.push_back({Finding::Grade::kWrong, "daemon", printable(warning),
                        "correct the cause on this node; the next success clears this"});
  return findings;
}

}  // namespace systole::cli
