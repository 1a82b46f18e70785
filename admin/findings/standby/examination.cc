#include "admin/findings/standby/examination.h"

#include "admin/session/plain_answers.h"
#include "ipc/systole.pb.h"

namespace systole::cli {

Result<Examination> examine(Session& session, const std::vector<std::string>& validated, Duration timeout) {
  ipc::Request request;
  request.mutable_examine()->mutable_resources()->Assign(validated.begin(), validated.end());
  const auto response = session.ask_daemon(request, timeout);
  if (!response) return fail(response.error());
  Examination examination{plain_info(response->status()).memory, {}};
  for (const ipc::NodeAnswer& answer : response->answers())
    if (answer.state() == ipc::NodeAnswer::FAILED)
      examination.failures.push_back({answer.node(), answer.message(), answer.timed_out()});
  return examination;
}

void refresh_examination(Session& session) { std::ignore = examine(session, {}, Seconds(2)); }

}  // namespace systole::cli
