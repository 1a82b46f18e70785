// The local API's requests about the journal and about dropped changes.
#include <algorithm>

#include "cib/document/bzip2.h"
#include "cib/journal/inspection.h"
#include "cib/journal/notes.h"
#include "controller/api/service_state.h"

namespace systole::controller {
namespace {

constexpr std::uint32_t kListedByDefault = 50, kListedAtMost = cib::kShownEntries;

// Bytes that go through the ring for one request, and what they may expand to.
constexpr std::size_t kLargestSharedHistory = 512U << 10, kLargestUnpacked = 64U << 20;

std::uint32_t most_listed(const ipc::HistoryRequest& body) {
  return std::min(body.most() == 0 ? kListedByDefault : body.most(), kListedAtMost);
}

ipc::JournalVersion& list_entry(const cib::JournalEntry& entry, Response& response) {
  ipc::JournalVersion& version = *response.add_journal();
  version.set_version(cib::to_string(entry.version));
  version.set_author(entry.author);
  version.set_when(epoch_seconds(entry.when));
  version.set_when_ms(to_ms(entry.when.time_since_epoch()));
  version.set_note(entry.note);
  version.set_patch(entry.patch);
  version.set_entry(entry.sequence);
  return version;
}

// Names the versions after `previous` up to the entry's in its note, so that other members are asked for
// them.
void name_gap(cib::JournalEntry& entry, const cib::Version& previous) {
  const cib::Version first{previous.admin_epoch, previous.epoch + 1},
      last{entry.version.admin_epoch, entry.version.epoch};
  if (last < first) return;
  const std::string note = cib::adopted_note("", cib::HistoryGap{first, last, ""});
  entry.note += note.substr(cib::note_without_gap(note).size());
}

// A disk that refuses changes makes the journal miss them, although the node is a member. `newest` stands for
// the configuration that the node has.
Response history_response(std::vector<cib::JournalEntry> entries, cib::JournalEntry newest,
                          std::size_t most) {
  for (std::size_t i = 0; i + 1 < entries.size(); ++i)
    if (entries[i].note.starts_with("written again")) name_gap(entries[i], entries[i + 1].version);
  if (!entries.empty()) name_gap(newest, entries.front().version);
  if (cib::gap_in_note(newest.note)) entries.insert(entries.begin(), std::move(newest));
  Response response;
  const std::vector<bool> lost = cib::lost_entries(entries);
  for (std::size_t i = 0; i < std::min(entries.size(), most); ++i)
    list_entry(entries[i], response).set_lost(lost[i]);
  return response;
}

// Lists the newest of the changes that another node has missed, until they take more than `room` bytes.
Result<void> list_missed(cib::JournalReader& journal, const ipc::HistoryRequest& body, std::size_t room,
                         Response& response) {
  std::vector<std::pair<cib::Version, cib::Version>> ranges;
  for (const ipc::HistoryRequest::Versions& missed : body.missed()) {
    const auto first = cib::parse_version(missed.first()), last = cib::parse_version(missed.last());
    if (first && last) ranges.emplace_back(*first, *last);
  }
  const auto entries = journal.history(kListedAtMost);
  if (!entries) return fail(entries.error());
  const std::vector<bool> lost = cib::lost_entries(*entries);
  std::size_t used = 0;
  for (std::size_t i = 0; i < entries->size(); ++i) {
    if (used > room || std::cmp_greater_equal(response.journal_size(), most_listed(body))) break;
    const cib::JournalEntry& entry = (*entries)[i];
    const cib::Version version{entry.version.admin_epoch, entry.version.epoch, 0};
    const auto has_it = [&](const auto& range) { return range.first <= version && version <= range.second; };
    if (lost[i] || entry.patch.empty() || std::ranges::none_of(ranges, has_it)) continue;
    ipc::JournalVersion& listed = list_entry(entry, response);
    const cib::Version previous = i + 1 < entries->size()
                                      ? (*entries)[i + 1].version
                                      : cib::Version{version.admin_epoch, version.epoch - 1};
    listed.set_previous(cib::to_string(previous));
    used += listed.ByteSizeLong();
  }
  return {};
}

Result<void> pack(Response& response) {
  auto packed = cib::bzip2(std::exchange(response, {}).SerializeAsString());
  if (!packed) return fail(packed.error());
  if (packed->size() > kLargestSharedHistory)
    return fail(Errc::kUnavailable, "its answer is too large to send to other nodes");
  response.set_packed(std::move(*packed));
  return {};
}

// An answer that cannot be read counts as a failure of its node.
Response unpack(const Response& answer, ipc::NodeAnswer& summary) {
  Response response;
  if (answer.packed().empty()) return response;
  const auto bytes = cib::bunzip2(answer.packed(), kLargestUnpacked);
  if (bytes && response.ParseFromString(*bytes)) return response;
  summary.set_state(ipc::NodeAnswer::FAILED);
  summary.set_message("its answer could not be read");
  return {};
}

Response merge_missed(const MemberPoll::Answers& answers, const std::string& local) {
  Response response;
  for (const MemberPoll::Answer& answer : answers) {
    if (answer.summary.node() == local) continue;
    Response own = unpack(answer.response, *response.add_answers() = answer.summary);
    for (ipc::JournalVersion& version : *own.mutable_journal())
      (*response.add_journal() = std::move(version)).set_node(answer.summary.node());
  }
  return response;
}

Result<Response> entry_among(const MemberPoll::Answers& answers, const std::string& holder) {
  const auto found = std::ranges::find(answers, holder, [](const auto& each) { return each.summary.node(); });
  if (found == answers.end()) return fail(Errc::kNotFound, "There is no node {} in this cluster", holder);
  ipc::NodeAnswer summary = found->summary;
  Response response = unpack(found->response, summary);
  if (summary.state() == ipc::NodeAnswer::DONE) return response;
  return fail(Errc::kUnavailable, "The change is in the journal of {}, and could not be fetched: {}", holder,
              summary.message());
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
  if (!body.missed().empty() || (body.entry() != 0 && !body.node().empty() && body.node() != node.name()))
    return members_history(body, reply);
  reply.arm();
  if (body.entry() != 0) return history_entry(body, reply);
  // A CIB that has just been taken over may not be on the disk yet, and the list would end before the missed
  // changes without a sign of them. The wait is limited, because a full disk never takes that CIB.
  const auto list = [self = shared_from_this(), most = most_listed(body), reply,
                     latest = ports.clock->now() + Seconds(3)](this const auto& again) -> void {
    if (self->over) return;
    if (!self->node.cib().is_journaled() && self->ports.clock->now() < latest) {
      self->ports.timers->after(Milliseconds(20), [again] { again(); });
      return;
    }
    cib::JournalEntry newest;
    newest.version = self->node.cib().document().version();
    newest.when = self->ports.clock->wall();
    newest.note = "not on this node's disk";
    self->node.journal().read_history(most, [=](const Result<std::vector<cib::JournalEntry>>& entries) {
      if (!entries) return reply(fail(entries.error()));
      reply(history_response(*entries, newest, most));
    });
  };
  list();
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

void Service::State::members_history(const ipc::HistoryRequest& body, const Reply& reply) {
  Request request;
  *request.mutable_history() = body;
  poll.ask(request, reply.timeout() * 9 / 10,
           [body, reply, local = node.name()](const Result<MemberPoll::Answers>& answers) {
             if (!answers) return reply(fail(answers.error()));
             if (body.entry() == 0) return reply(merge_missed(*answers, local));
             auto entry = entry_among(*answers, body.node());
             if (!entry) return reply(fail(entry.error()));
             reply(std::move(*entry));
           });
}

// The asking node applies the ACLs of its client.
void Service::State::share_history(const ipc::HistoryRequest& body, const MemberPoll::Respond& respond) {
  if (!body.node().empty() && body.node() != node.name()) return respond({});
  const auto response = std::make_shared<Response>();
  const auto finish = [respond, response](const Result<void>& read) {
    if (!read) set_error(*response = {}, read.error());
    respond(*response);
  };
  // Until then its journal may end with changes that are about to lose a merge.
  if (!node.cib().synced()) return finish(fail(Errc::kUnavailable, "it is still joining the cluster"));
  const std::size_t senders = body.node().empty() ? std::max<std::size_t>(node.view().members.size(), 1) : 1;
  node.journal().inspect(
      [body, response, room = kLargestSharedHistory / senders](cib::JournalReader& journal) {
        return (body.entry() != 0 ? inspect_entry(journal, body, *response)
                                  : list_missed(journal, body, room, *response))
            .and_then([&] { return pack(*response); });
      },
      finish);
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
