#include "admin/changes/sides.h"

#include "ipc/systole.pb.h"

namespace systole::crm {

Result<Sides> sides_of(cli::Session& session, std::int64_t entry, const std::string& node) {
  ipc::Request request;
  request.mutable_history()->set_entry(entry);
  request.mutable_history()->set_node(node);
  request.mutable_history()->set_sides(true);
  const auto response = session.ask_daemon(request, Seconds(30));
  if (!response) return fail(response.error());
  if (response->items_size() != 2)
    return fail(Errc::kCorrupt, "The daemon has not sent the configuration before and after the change");
  auto before = cib::Document::parse(response->items(0), cib::kMaxWritten);
  auto after = cib::Document::parse(response->items(1), cib::kMaxWritten);
  if (!before || !after) return fail(before ? after.error() : before.error());
  return Sides{std::move(*before), std::move(*after)};
}

Result<std::string> difference_of(cli::Session& session, std::int64_t entry, const std::string& node) {
  ipc::Request request;
  request.mutable_history()->set_entry(entry);
  request.mutable_history()->set_node(node);
  const auto response = session.ask_daemon(request, Seconds(30));
  if (!response) return fail(response.error());
  return response->text();
}

}  // namespace systole::crm
