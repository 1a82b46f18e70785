#include "sim/cluster/sim_journal.h"

#include "base/check.h"
#include "cib/ops/ops.h"

namespace systole::sim {
namespace {

constexpr Milliseconds kThawLook{250};

}  // namespace

Result<cib::Journal::Loaded> SimJournal::load() {
  Loaded loaded;
  loaded.unsaved_majority = disk_.unsaved_majority;
  loaded.records = disk_.records.value_or(Records{});
  for (const cib::JournalEntry& entry : disk_.entries) {
    if (!entry.document.empty()) {
      auto document = cib::Document::parse(entry.document);
      check(document.has_value(), "a journalled document parses");
      loaded.document = std::move(*document);
    } else if (loaded.document && !entry.patch.empty()) {
      if (auto replayed = cib::replay(*loaded.document, entry.patch); !replayed) {
        loaded.damage.push_back("patch to " + cib::to_string(entry.version) + ": " +
                                replayed.error().message);
        break;
      }
    }
  }
  if (loaded.document && loaded.damage.empty())
    check(loaded.document->configuration_digest() == disk_.entries.back().digest,
          "a journal leads to the configuration that it was written of");
  return loaded;
}

// The life ends: a sync that runs has got somewhere.
SimJournal::~SimJournal() {
  if (in_sync_ > 0 && !disk_.faults.full && !disk_.faults.hangs) {
    const std::uint64_t got = random_.below(in_sync_ + 1);
    for (std::uint64_t i = 0; i < got; ++i) disk_.entries.push_back(waiting_[i].entry);
  }
  disk_.pending = 0;
  if (!std::exchange(disk_.power_lost, false)) return;
  for (unsigned i = 0; i < disk_.faults.lies && disk_.entries.size() > 1; ++i, ++disk_.lied)
    disk_.entries.pop_back();
}

void SimJournal::append(cib::JournalEntry entry, std::function<void(Result<void>)> done) {
  waiting_.push_back({std::move(entry), std::move(done)});
  if (in_sync_ == 0) sync();
}

void SimJournal::write(std::function<void()> work) {
  if (!disk_.faults.hangs && held_.empty()) return work();
  held_.push_back(std::move(work));
  if (held_.size() == 1) release_held();
}

void SimJournal::release_held() {
  if (disk_.faults.hangs) return (void)timers_.after(kThawLook, [this] { release_held(); });
  for (; !held_.empty(); held_.pop_front()) held_.front()();
}

void SimJournal::store(Records records, std::function<void(Result<void>)> done) {
  write([this, records = std::move(records), done = std::move(done)] {
    if (!disk_.records) return done({});
    if (disk_.faults.full) return done(fail(Errc::kIo, "the disk is full"));
    for (const auto& [key, text] : records) (*disk_.records)[key] = text;
    done({});
  });
}

void SimJournal::note_unsaved_majority(RingId view) {
  write([this, view] {
    if (!disk_.faults.read_only) disk_.unsaved_majority = view;
  });
}

void SimJournal::probe(const std::function<void(const Result<void>&)>& done) {
  write([this, done] {
    if (disk_.faults.read_only) return done(fail(Errc::kIo, "the simulated disk is read-only"));
    done({});
  });
}

void SimJournal::sync() {
  in_sync_ = disk_.pending = waiting_.size();
  const auto chance = [&](double p) {
    return p > 0 && static_cast<double>(random_.below(1'000'000)) < p * 1e6;
  };
  const DiskFaults& faults = disk_.faults;
  const Duration most = chance(faults.slow) ? Duration(Seconds(2)) : faults.most;
  const auto span = static_cast<std::uint64_t>(std::max<std::int64_t>(1, (most - faults.least).count()));
  timers_.after(faults.least + Duration(static_cast<std::int64_t>(random_.below(span))),
                [this] { write([this] { synced(); }); });
}

void SimJournal::synced() {
  const bool failed =
      disk_.faults.full ||
      (disk_.faults.fails > 0 && static_cast<double>(random_.below(1'000'000)) < disk_.faults.fails * 1e6);
  std::vector<Waiting> ended;
  for (; in_sync_ > 0; --in_sync_) {
    // As the real journal: after a gap there is nothing that a patch could be added to.
    gap_ = failed || (gap_ && waiting_.front().entry.document.empty());
    waiting_.front().refused = gap_;
    if (!gap_) disk_.entries.push_back(waiting_.front().entry);
    ended.push_back(std::move(waiting_.front()));
    waiting_.pop_front();
  }
  disk_.pending = 0;
  if (!waiting_.empty()) sync();
  for (Waiting& w : ended) {
    if (w.refused) {
      w.done(fail(Errc::kIo, "cannot write version {} to the journal: the simulated disk failed",
                  cib::to_string(w.entry.version)));
    } else {
      w.done({});
    }
  }
}

Result<std::vector<cib::JournalEntry>> SimJournal::history(std::size_t most) {
  if (disk_.faults.unreadable) return fail(Errc::kIo, "the simulated disk cannot be read");
  std::vector<cib::JournalEntry> newest;
  for (auto it = disk_.entries.rbegin(); it != disk_.entries.rend() && newest.size() < most; ++it)
    if (it->note != cib::kMajorityNote) newest.push_back(*it);
  return newest;
}

}  // namespace systole::sim
