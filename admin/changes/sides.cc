#include "admin/changes/sides.h"

#include "ipc/systole.pb.h"

namespace systole::crm {

Result<Sides> sides_of(cli::Session& session, std::int64_t entry) {
  const auto too_old = [] {
    return fail(
        Errc::kUnsupported,
        "The daemon on this node is too old to rebuild an earlier configuration; use an upgraded node");
  };
  if (entry == 0) return too_old();
  ipc::Request request;
  request.mutable_history()->set_entry(entry);
  request.mutable_history()->set_sides(true);
  const auto response = session.ask_daemon(request, Seconds(30));
  if (!response) return fail(response.error());
  if (response->items_size() != 2) return too_old();
  auto before = cib::Document::parse(response->items(0), cib::kMaxWritten);
  auto after = cib::Document::parse(response->items(1), cib::kMaxWritten);
  if (!before || !after) return fail(before ? after.error() : before.error());
  return Sides{std::move(*before), std::move(*after)};
}

}  // namespace systole::crm
