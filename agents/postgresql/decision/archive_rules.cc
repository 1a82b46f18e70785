#include "agents/postgresql/decision/archive_rules.h"

#include <algorithm>

#include "agents/postgresql/decision/standing.h"
#include "base/mutation.h"
#include "cib/reading/named_words.h"

namespace systole::agents::postgresql {
namespace {

// A hole stays among the record's debts under a key that is no node's name. So nothing that its node archives
// later can pay it.
constexpr std::string_view kHole = "hole of ";
// So does the debt of a time without archive_mode, whose key is the node's name with this ending.
constexpr std::string_view kWithoutArchive = " (without archive_mode)";
// An empty debt under this key says that some primary has had archive_mode on. The agent of release 0.4.0
// takes it for paid.
constexpr const char* kArchiveInUse = "archive in use";

bool archives(const ServerFacts& server) { return server.archived.timeline != 0; }
std::uint64_t start_of_segment(std::uint64_t lsn, std::uint64_t size) { return lsn - (lsn % size); }

void merge(const Record::Debt& debt, const std::string& key, Record& record) {
  Record::Debt& sum = record.debts.try_emplace(key, debt).first->second;
  sum = {std::min(sum.from, debt.from), std::max(sum.timeline, debt.timeline)};
}

enum class Payment : std::uint8_t { kAwaited, kUnderWay, kPaid, kImpossible };

// A node collects its backlog before it starts as a replica, so one that has come further has no more to pay.
Payment payment_of(const Report* debtor, const Record::Debt& debt) {
  if (debtor == nullptr) return Payment::kAwaited;
  if (debtor->backlog.files > 0) return Payment::kUnderWay;
  if (debtor->backlog.collected >= debt.timeline) return Payment::kPaid;
  const bool has_gone_on = debtor->state == State::kStreaming || debtor->state == State::kCopying ||
                           debtor->state == State::kPrimary;
  return has_gone_on ? Payment::kImpossible : Payment::kAwaited;
}

// Empty if there is none. The next timeline begins with a copy of the segment in which this one has ended.
std::string segments_of(const Record::Debt& debt, const Forks& forks, std::uint64_t size) {
  const auto fork = std::ranges::find(forks, debt.timeline, &Position::timeline);
  const std::uint64_t end = fork == forks.end() ? 0 : start_of_segment(fork->lsn, size);
  if (end <= debt.from.lsn) return "";
  return segment_name(debt.from, size) + " to " + segment_name({debt.timeline, end - size}, size);
}

// A restart with archive_mode begins no timeline, and the record does not say where that was.
std::string segments_without_archive(const Record::Debt& debt, const ServerFacts& server,
                                     std::uint64_t size) {
  if (debt.timeline != server.position.timeline) return segments_of(debt, server.forks, size);
  if (start_of_segment(server.position.lsn, size) <= debt.from.lsn) return "";
  return segment_name(debt.from, size) + " and later segments";
}

// The first segment that a primary does not archive, which has just begun without archive_mode.
Position first_without_archive(const Situation& at) {
  const ServerFacts& server = at.server;
  const std::uint64_t size = at.data.segment_size;
  Position first{server.position.timeline, server.forks.empty() ? size : server.forks.back().lsn};
  // It goes on with its timeline. The agent has put all before the shutdown's checkpoint into the backlog.
  if (at.mark.archived.timeline == first.timeline)
    first.lsn = server.starter == ServerFacts::Starter::kAgent ? server.redo : at.mark.archived.lsn;
  return {first.timeline, start_of_segment(first.lsn, size)};
}

const Report* primary_of(const std::string& system, const ClusterFacts& cluster, const Report& own) {
  const auto leads = [&](const Report& report) {
    return report.state == State::kPrimary && report.system == system && report.record;
  };
  for (const auto& [node, peer] : cluster.peers)
    if (peer.report && leads(*peer.report)) return &*peer.report;
  return leads(own) ? &own : nullptr;
}

bool is_skipped(std::uint32_t former, const Forks& forks) {
  return std::ranges::count(forks, former, &Position::timeline) == 0;
}

}  // namespace

void add_debt(const Mark& mark, Record& promotion) {
  if (mark.system != promotion.system || mark.archived.timeline == 0 || mutation("archive-forgotten")) return;
  merge({mark.archived, mark.position.timeline}, mark.author, promotion);
  promotion.debts.try_emplace(kArchiveInUse);  // The last primary may have had the agent of release 0.4.0.
}

void note_archive_mode(const Situation& at, Record& next) {
  if (archives(at.server)) next.debts.try_emplace(kArchiveInUse);
  if (archives(at.server) || !next.debts.contains(kArchiveInUse)) return;
  const std::string key = at.cluster.self + std::string(kWithoutArchive);
  const std::uint32_t own = at.server.position.timeline;
  if (const auto noted = next.debts.find(key); noted == next.debts.end() || noted->second.timeline != own)
    merge({first_without_archive(at), own}, key, next);
}

void settle_debts(const Standing& standing, Record& next, Report& report) {
  const Situation& at = standing.at;
  for (auto& [node, debt] : next.debts)
    if (const auto found = at.data.found_segments.find(debt.from); found != at.data.found_segments.end())
      debt.from = found->second;
  for (const auto& [node, debt] : std::map(next.debts)) {
    const bool is_hole = node.starts_with(kHole), had_no_archive = node.ends_with(kWithoutArchive);
    if (node == kArchiveInUse || (had_no_archive && !is_hole && !archives(at.server))) continue;
    const bool is_own = node == at.cluster.self;
    const Payment payment = is_own || at.cluster.peers.contains(node)
                                ? payment_of(is_own ? &report : standing.report_of(node), debt)
                                : Payment::kImpossible;
    const std::string segments = had_no_archive
                                     ? segments_without_archive(debt, at.server, at.data.segment_size)
                                     : segments_of(debt, at.server.forks, at.data.segment_size);
    if (segments.empty() || payment == Payment::kPaid ||
        (at.cluster.holes_dismissed && payment != Payment::kUnderWay)) {
      next.debts.erase(node);
    } else if (payment != Payment::kImpossible) {
      report.owed[node] = segments;
    } else if (is_hole) {
      report.holes[node.substr(kHole.size())] = segments;
    } else {
      report.holes[node] = segments;
      next.debts.erase(node);
      merge(debt, std::string(kHole) + node, next);
    }
  }
}

std::vector<Record::Debt> debts_to_look_for(const ClusterFacts& cluster, const Report& own) {
  std::vector<Record::Debt> debts;
  if (own.state != State::kPrimary || !own.record) return debts;
  const auto has_backlog = [&](const std::string& node) {
    const auto peer = cluster.peers.find(node);
    return (peer == cluster.peers.end() ? own : peer->second.report.value_or(Report{})).backlog.files > 0;
  };
  for (const auto& [node, debt] : own.record->debts)
    if (debt.timeline < own.position.timeline &&
        (node.starts_with(kHole) || (own.owed.contains(node) && !has_backlog(node))))
      debts.push_back(debt);
  return debts;
}

Position segment_at(std::uint64_t lsn, const Forks& forks, std::uint32_t timeline, std::uint64_t size) {
  const auto fork = std::ranges::find_if(forks, [&](Position end) { return lsn + size <= end.lsn; });
  return {fork != forks.end() ? fork->timeline : timeline, lsn};
}

void settle_gaps(const Situation& at, Record& next, Report& report) {
  const ServerFacts& server = at.server;
  const std::uint32_t own = server.position.timeline;
  if (!archives(server) || (own > 1 && server.forks.empty())) return;
  for (std::uint32_t timeline = std::max(next.histories, 1U) + 1; timeline < own; ++timeline)
    next.gaps.insert(timeline);
  next.histories = server.history_pending ? own - 1 : own;
  std::erase_if(next.gaps, [&](std::uint32_t gap) {
    return gap >= own || at.data.closed_gaps.contains(gap) || at.cluster.holes_dismissed;
  });
  report.gaps = next.gaps;
}

// The primary's own file goes first, because a restore fails if a placeholder is the last that it finds.
std::set<std::uint32_t> gaps_to_close(const Report& own) {
  const bool is_due = own.record && own.record->histories == own.position.timeline;
  return is_due ? own.gaps : std::set<std::uint32_t>();
}

// A timeline that was skipped within an era has no transaction that the cluster has kept. One that a person's
// choice has left behind can have many.
bool may_be_another_history(std::uint32_t gap, const Forks& forks, const Record& record) {
  return gap < record.first_timeline && is_skipped(gap, forks);
}

std::vector<std::string> needless_files(const ServerFacts& server, std::uint64_t segment_size) {
  // Without the timeline's history, which may be unreadable, it is not known what a recovery needs.
  if (server.checks.archive_error.empty() || server.forks.empty()) return {};
  std::vector<std::string> names = server.pending_of_former_timelines;
  std::erase_if(names, [&](const std::string& name) {
    if (const auto file = wal_file(name, segment_size); file && file->kind == WalFile::Kind::kHistory)
      return !is_skipped(file->start.timeline, server.forks);
    const auto start = segment_start(name, segment_size);
    return start ? leads_to({start->timeline, start->lsn + segment_size}, server.forks,
                            server.position.timeline)
                 : !name.ends_with(".partial");
  });
  return names;
}

Position first_unarchived(Position by_server, const DataFacts& data) {
  const auto file = wal_file(data.backlog.first, data.segment_size);
  return file && file->kind == WalFile::Kind::kSegment ? std::min(by_server, file->start) : by_server;
}

Verdict decide(std::string_view name, const Origin& origin, const ClusterFacts& cluster, const Report& own) {
  const auto file = wal_file(name, origin.segment_size);
  if (!file) return Verdict::kWait;
  if (mutation("archive-forgotten")) return Verdict::kDiscard;
  const std::uint32_t timeline = file->start.timeline;
  const Report* primary = primary_of(origin.system, cluster, own);
  if (primary == nullptr || !primary->record) {
    // PostgreSQL itself would have archived this, if its shutdown had waited.
    const bool is_last = cluster.record && cluster.record->system == origin.system &&
                         cluster.record->primary == cluster.self &&
                         cluster.record->timeline == origin.collected;
    return is_last && origin.clean && timeline == origin.collected ? Verdict::kArchive : Verdict::kWait;
  }
  // Until this node follows that primary, a person may still choose its own copy instead. If it is the
  // primary itself, a person may have confirmed it on the same timeline.
  const bool has_given_way = own.state == State::kStreaming || own.state == State::kRewinding ||
                             own.state == State::kCopying ||
                             (primary == &own && timeline != own.position.timeline);
  const Verdict foreign = has_given_way ? Verdict::kDiscard : Verdict::kHold;
  // In another era, a timeline with the same number can have other content.
  if (origin.era != primary->record->version.era && timeline >= primary->record->first_timeline)
    return foreign;
  // A report has only the latest forks.
  const Forks& forks = primary->forks;
  if (timeline == primary->position.timeline || (!forks.empty() && timeline < forks.front().timeline))
    return Verdict::kArchive;
  const Position needed{timeline,
                        file->start.lsn + (file->kind == WalFile::Kind::kSegment ? origin.segment_size : 0)};
  return leads_to(needed, forks, primary->position.timeline) ? Verdict::kArchive : foreign;
}

// A power loss can take back a segment's status. So one that has none is unarchived, and one that the mark
// knows to be archived is not archived twice, which many commands refuse.
std::vector<std::string> unarchived_files(std::vector<std::string> names,
                                          const std::set<std::string>& statuses, const DataFacts& data,
                                          const Mark& mark) {
  const Position archived = mark.system == data.system ? mark.archived : Position{};
  const bool wrote = has_own_wal(data, mark) && archived.timeline != 0;
  std::erase_if(names, [&](const std::string& name) {
    const auto start = segment_start(name, data.segment_size);
    const bool is_ready = statuses.contains(name + ".ready");
    // No recovery reads a partial segment or a backup's label, and a power loss may have emptied the label.
    if (!start) return !is_ready || !name.ends_with(".history");
    if (start->timeline == archived.timeline && start->lsn < archived.lsn) return true;
    const bool is_complete =
        start->timeline == data.wal.end.timeline && start->lsn + data.segment_size <= data.wal.end.lsn;
    return !is_ready && !(wrote && is_complete && !statuses.contains(name + ".done"));
  });
  return names;
}

// It is static, because named_words.h would not find it in an unnamed namespace.
static void each_field(cib::named_words::Is<Origin> auto& v, const auto& visit) {
  visit("system", v.system);
  visit("era", v.era);
  visit("segment-size", v.segment_size);
  visit("collected", v.collected);
  visit("clean", v.clean);
}

std::string Origin::text() const { return cib::named_words::words_of(*this); }
std::optional<Origin> Origin::from(std::string_view text) {
  auto origin = cib::named_words::from_words<Origin>(text);
  return origin && origin->segment_size != 0 ? origin : std::nullopt;
}

}  // namespace systole::agents::postgresql
