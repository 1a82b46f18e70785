// The local API's requests about the journal and about dropped changes.
#include "cib/journal/inspection.h"
#include "controller/api/service_state.h"

namespace systole::controller {
namespace {

constexpr std::uint32_t kListedByDefault = 50, kListedAtMost = cib::kShownEntries;

Response history_response(const std::vector<cib::JournalEntry>& entries) {
  Response response;
  for (const cib::JournalEntry& entry : entries) {
    ipc::JournalVersion& version = *response.add_journal();
    version.set_version(cib::to_string(entry.version));
    version.set_author(entry.author);
    version.set_when(epoch_seconds(entry.when));
    version.set_note(entry.note);
    version.set_patch(entry.patch);
    version.set_entry(entry.sequence);
  }
  return response;
}

Response dropped_response(const cib::Replica& replica) {
  Response response;
  for (const cib::Notice& each : replica.notices()) {
    ipc::Notice& notice = *response.add_notices();
    notice.set_id(each.id);
    notice.set_kind(static_cast<ipc::Notice::Kind>(each.kind));
    notice.set_node(each.node);
    notice.set_when(epoch_seconds(each.when));
    notice.set_cluster(each.cluster);
    notice.set_version(cib::to_string(each.version));
    notice.set_resources(each.resources);
    notice.set_path(each.path);
    notice.set_doubtful(each.doubtful);
  }
  for (const cib::DroppedChange& change : replica.dropped_changes()) {
    ipc::DroppedChange& dropped = *response.add_dropped();
    dropped.set_id(change.id);
    dropped.set_version(cib::to_string(change.version));
    dropped.set_author(change.author);
    dropped.set_when(epoch_seconds(change.when));
    dropped.set_summary(change.summary);
    dropped.set_before(change.before);
    dropped.set_after(change.after);
  }
  return response;
}

Result<void> inspect_entry(cib::JournalReader& journal, const ipc::HistoryRequest& body, Response& response) {
  if (!body.sides())
    return cib::entry_difference(journal, body.entry()).transform([&](const std::string& patch) {
      response.set_text(patch);
    });
  return cib::entry_sides(journal, body.entry())
      .transform([&](const std::pair<std::string, std::string>& sides) {
        response.add_items(sides.first);
        response.add_items(sides.second);
      });
}

}  // namespace

void Service::State::history(const ipc::HistoryRequest& body, const Reply& reply) {
  reply.arm();
  if (body.entry() != 0) return history_entry(body, reply);
  node.journal().read_history(std::min(body.most() == 0 ? kListedByDefault : body.most(), kListedAtMost),
                              [reply](const Result<std::vector<cib::JournalEntry>>& entries) {
                                if (!entries) return reply(fail(entries.error()));
                                reply(history_response(*entries));
                              });
}

void Service::State::history_entry(const ipc::HistoryRequest& body, const Reply& reply) {
  const auto response = std::make_shared<Response>();
  node.journal().inspect(
      [body, response](cib::JournalReader& journal) { return inspect_entry(journal, body, *response); },
      [reply, response](const Result<void>& read) {
        if (!read) return reply(read);
        reply(std::move(*response));
      });
}

void Service::State::dropped(const ipc::DroppedRequest& body, const Reply& reply) {
  if (body.close().empty()) return reply(dropped_response(node.cib()));
  reply.arm();
  node.cib().close_dropped({body.close().begin(), body.close().end()},
                           [self = shared_from_this(), reply](const Result<void>& closed) {
                             if (!closed || self->over) return reply(closed);
                             reply(dropped_response(self->node.cib()));
                           });
}

}  // namespace systole::controller
