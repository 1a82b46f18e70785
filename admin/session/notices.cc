#include "admin/session/notices.h"

#include "cib/journal/notes.h"
#include "ipc/systole.pb.h"

namespace systole::cli {

Result<std::vector<cib::Notice>> read_notices(Session& session) {
  ipc::Request request;
  request.mutable_dropped();
  const auto response = session.ask_daemon(request, Seconds(30));
  if (!response) return fail(response.error());
  std::vector<cib::Notice> notices;
  for (const ipc::Notice& each : response->notices())
    notices.push_back({each.id(), static_cast<cib::Notice::Kind>(each.kind()), each.node(),
                       WallTime(Seconds(each.when())), each.cluster(),
                       cib::parse_version(each.version()).value_or(cib::Version{}), each.resources(),
                       each.path(), each.doubtful()});
  return notices;
}

}  // namespace systole::cli
