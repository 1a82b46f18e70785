#include "cib/replica/dropped_list.h"

#include <algorithm>
#include <tuple>

#include "cib/journal/inspection.h"
#include "cib/journal/notes.h"

namespace systole::cib {
namespace {

constexpr std::size_t kScannedEntries = 100'000;  // No journal has more.
constexpr std::size_t kFirstScannedEntries = 1000;
constexpr Seconds kScanRetry{1};
constexpr const char* kClosedRecord = "<closed/>";

std::string merge_id(const JournalEntry& loser) { return "merge-" + change_id(loser.version, loser.when); }

// The places in `history` of the superseded CIBs that still have to be examined.
std::vector<std::size_t> unexamined_merges(const std::vector<JournalEntry>& history,
                                           const std::set<std::string>& closed) {
  std::vector<std::size_t> found;
  for (std::size_t i = 0; i < history.size(); ++i)
    if (was_superseded(history, i) && !closed.contains(merge_id(history[i]))) found.push_back(i);
  return found;
}

}  // namespace

// Runs on the journal's reader thread, with copies of what it needs.
struct DroppedList::Scan {
  std::set<std::string> closed, ignored;
  std::vector<DroppedChange> changes;
  std::vector<std::string> merges;

  Result<void> run(JournalReader& journal) {
    auto history = journal.history(kFirstScannedEntries);
    if (history && !reaches_forks(*history)) history = journal.history(kScannedEntries);
    if (!history) return fail(history.error());
    for (const std::size_t loser : unexamined_merges(*history, closed)) {
      const auto found = find_dropped_changes(journal, *history, loser, ignored);
      if (!found) return fail(found.error());
      changes.insert(changes.end(), found->begin(), found->end());
      merges.push_back(merge_id((*history)[loser]));
    }
    return {};
  }

  bool reaches_forks(const std::vector<JournalEntry>& history) const {
    return history.size() < kFirstScannedEntries ||
           std::ranges::all_of(unexamined_merges(history, closed), [&](std::size_t loser) {
             return history.back().version <= fork_in_note(history[loser].note);
           });
  }
};

DroppedList::DroppedList(Timers& timers, Logger log, Journal& journal, Share share)
    : timers_(timers), log_(std::move(log)), journal_(journal), share_(std::move(share)) {}

DroppedList::~DroppedList() { timers_.cancel(retry_); }

void DroppedList::start(const Journal::Records& records, const std::vector<JournalEntry>& history) {
  for (const auto& [id, text] : records) {
    if (text == kClosedRecord) {
      closed_.insert(id);
    } else if (const auto xml = parse_xml(text, kMaxWritten)) {
      if (const auto change = DroppedChange::from_xml(xml->document_element())) add(*change);
      if (const auto notice = Notice::from_xml(xml->document_element())) add(*notice);
    }
  }
  if (!unexamined_merges(history, closed_).empty()) scan();
}

void DroppedList::ignore(const Version& version, WallTime when) { ignored_.insert(change_id(version, when)); }

void DroppedList::scan() {
  const auto work = std::make_shared<Scan>(Scan{closed_, ignored_, {}, {}});
  journal_.inspect([work](JournalReader& reader) { return work->run(reader); },
                   [this, work, alive = alive_.watch()](const Result<void>& result) {
                     if (alive) finish_scan(*work, result);
                   });
}

void DroppedList::finish_scan(const Scan& scan, const Result<void>& result) {
  if (!result && result.error().code == Errc::kUnavailable) {  // Too many readers.
    timers_.cancel(retry_);
    retry_ = timers_.after(kScanRetry, [this] { this->scan(); });
  } else if (!result) {
    log_.warning(
        "Changes may have been dropped at a merge, but could not be listed: {}. See `crm history log`",
        result.error().message);
  }
  Journal::Records records = mark_closed(scan.merges);
  for (const DroppedChange& change : scan.changes) {
    if (closed_.contains(change.id) || open_.contains(change.id)) continue;
    add(change);
    share_(records[change.id] = change.to_xml());
  }
  store(std::move(records));
}

void DroppedList::add(const DroppedChange& change) {
  open_.emplace(change.id, change);
  log_.warning(
      "Configuration change {} by {} was dropped when partitions merged: {}. Run `crm history reapply` to "
      "apply "
      "it again or `crm history dismiss` to discard it",
      to_string(change.version), change.author, change.summary);
}

void DroppedList::add(const Notice& notice) {
  notices_.emplace(notice.id, notice);
  log_.warning("{}. Remedy: {}", notice.sentence(), notice.remedy());
}

void DroppedList::notify(const Notice& notice) {
  if (is_open(notice.id) || closed_.contains(notice.id)) return;
  add(notice);
  store({{notice.id, notice.to_xml()}});
  share_(notice.to_xml());
}

void DroppedList::end_notices(Notice::Kind kind) {
  std::vector<std::string> ids;
  for (const auto& [id, notice] : notices_)
    if (notice.kind == kind) ids.push_back(id);
  store(mark_closed(ids));
}

void DroppedList::forget_all() {
  Journal::Records records;
  for (const auto& [id, change] : std::exchange(open_, {})) records[id] = kClosedRecord;
  for (const auto& [id, notice] : std::exchange(notices_, {})) records[id] = kClosedRecord;
  for (const auto& [id, text] : records) closed_.insert(id);
  store(std::move(records));
}

void DroppedList::announce() {
  for (const auto& [id, change] : open_) share_(change.to_xml());
  for (const auto& [id, notice] : notices_) share_(notice.to_xml());
}

void DroppedList::receive(pugi::xml_node message) {
  const std::string id = message.attribute("id").value();
  if (std::string_view(message.name()) == "closed") return store(mark_closed({id}));
  const auto change = DroppedChange::from_xml(message);
  const auto notice = Notice::from_xml(message);
  if ((!change && !notice) || is_open(id)) return;
  if (closed_.contains(id)) return share_closed(id);
  if (change) add(*change);
  if (notice) add(*notice);
  store({{id, to_xml(message)}});
}

std::vector<DroppedChange> DroppedList::changes() const {
  std::vector<DroppedChange> sorted;
  sorted.reserve(open_.size());
  for (const auto& [id, change] : open_) sorted.push_back(change);
  std::ranges::sort(sorted, {}, [](const DroppedChange& c) { return std::tie(c.version, c.when); });
  return sorted;
}

std::vector<Notice> DroppedList::notices() const {
  std::vector<Notice> sorted;
  sorted.reserve(notices_.size());
  for (const auto& [id, notice] : notices_) sorted.push_back(notice);
  std::ranges::stable_sort(sorted, {}, &Notice::when);
  return sorted;
}

void DroppedList::close(const std::vector<std::string>& ids, std::function<void(Result<void>)> done) {
  for (const std::string& id : ids)
    if (!is_open(id) && !closed_.contains(id))
      return done(
          fail(Errc::kNotFound, "There is no dropped change {}; `crm history dropped` lists them", id));
  for (const std::string& id : ids) share_closed(id);
  journal_.store(mark_closed(ids), std::move(done));
}

// Returns the records to store.
Journal::Records DroppedList::mark_closed(const std::vector<std::string>& ids) {
  Journal::Records records;
  for (const std::string& id : ids) {
    if (const auto change = open_.extract(id))
      log_.notice("Dropped configuration change {} by {} was reapplied or dismissed",
                  to_string(change.mapped().version), change.mapped().author);
    notices_.erase(id);
    if (closed_.insert(id).second) records[id] = kClosedRecord;
  }
  return records;
}

void DroppedList::share_closed(const std::string& id) {
  pugi::xml_document xml;
  xml.append_child("closed").append_attribute("id") = id.c_str();
  share_(to_xml(xml.first_child()));
}

void DroppedList::store(Journal::Records records) {
  if (records.empty()) return;
  journal_.store(std::move(records), [log = log_](const Result<void>& stored) {
    if (!stored) log.warning("Could not save the list of dropped changes: {}", stored.error().message);
  });
}

}  // namespace systole::cib
