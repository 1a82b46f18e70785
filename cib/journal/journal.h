// Journal: the port to the disk that keeps every configuration version, with its author, time and patch, and
// the newest whole document. Production: SqliteJournal (sqlite_journal.h). sim/ has one that tears, loses and
// delays writes.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "cib/document.h"

namespace systole::cib {

struct JournalEntry {
  Version version;
  std::string digest;  // Document::digest() after this version.
  std::string author;  // user@node via client
  WallTime when{};
  std::string patch;          // From the previous version; empty for a whole document.
  std::string document;       // Serialised; may be empty when `patch` suffices.
  std::string note;           // "loser of a split", "restored"…
  std::int64_t sequence = 0;  // Set when it is read: its place in the journal, from 1.
};
// The note of an entry that only tells of a view with a majority: no change of the configuration.
inline constexpr const char* kMajorityNote = "seen by a majority";

// Commands show so many of the newest entries, not counting those of kMajorityNote. A journal may drop what
// is not needed to rebuild these.
inline constexpr std::size_t kShownEntries = 10'000;

// Read access to a journal's entries, for Journal::inspect().
class JournalReader {
 public:
  virtual ~JournalReader() = default;
  virtual Result<std::vector<JournalEntry>> history(std::size_t most) = 0;  // As Journal::history().
  // Oldest first and with documents: from the newest whole document before entry `first`, or else from the
  // oldest entry, through entry `last`.
  virtual Result<std::vector<JournalEntry>> range(std::int64_t first, std::int64_t last) = 0;
};

class Journal {
 public:
  using Records = std::map<std::string, std::string>;  // Texts by key, stored beside the entries.
  struct Loaded {
    std::optional<Document> document;  // The newest good version; none: an empty journal.
    std::vector<std::string> damage;   // What was found broken, and what was done: for the log.
    Records records;
    RingId unsaved_majority{};  // Of the last note_unsaved_majority().
  };
  virtual ~Journal() = default;
  virtual Result<Loaded> load() = 0;
  // Appends; `done` is called on the main loop, in order, when the entry is on the disk, or with the error.
  // Entries that wait together share one sync.
  virtual void append(JournalEntry entry, std::function<void(Result<void>)> done) = 0;

  // To be said when an entry is on the disk, to `whom`: of entries that share a sync only the newest speaks
  // to one and the same. Called at once, before `done`, on any thread, never after silence().
  struct Word {
    std::uint64_t whom = 0;
    std::function<void()> say;  // May be empty.
    // Probably nobody needs it: may be kept back for some milliseconds, and is not said at all when the next
    // entry's word is to the same.
    bool in_reserve = false;
  };
  // As append(), for who does not wait for `done`: a success may wait for collect().
  virtual void append_quietly(JournalEntry entry, Word word, std::function<void(Result<void>)> done) {
    append(std::move(entry), [word = std::move(word), done = std::move(done)](Result<void> result) {
      if (result && word.say) word.say();
      done(std::move(result));
    });
  }
  // Calls, before it returns, each `done` that is due; those of what is still under way come without another
  // collect().
  virtual void collect() {}
  virtual void silence() {}
  // Newest first, at most `most`, without those of kMajorityNote. Their documents may be left out.
  virtual Result<std::vector<JournalEntry>> history(std::size_t most) = 0;
  // The same, without keeping the caller waiting for the disk; `done` is called on the main loop.
  using History = std::function<void(const Result<std::vector<JournalEntry>>&)>;
  virtual void read_history(std::size_t most, History done) { done(history(most)); }
  // Runs `work`, possibly on another thread, then `done` with its result on the main loop. The default is
  // for journals in memory: it runs both at once, on what history() returns.
  using Inspection = std::function<Result<void>(JournalReader&)>;
  virtual void inspect(Inspection work, std::function<void(Result<void>)> done);
  // Adds or replaces all of `records` or none; `done` as for append(). Refused records may still be stored
  // once the disk has room. The default stores nothing.
  virtual void store(Records records, std::function<void(Result<void>)> done);
  // Keeps the last view with a majority whose entry the disk has refused, in a place that a full disk still
  // lets be written. Zero: there is none. The default keeps nothing.
  virtual void note_unsaved_majority(RingId /*view*/) {}
  // Writes a byte to the journal's disk, to learn whether that still works. `done` comes on the main loop,
  // and no other probe may begin before. A lack of room is no error here. The default succeeds at once.
  virtual void probe(const std::function<void(const Result<void>&)>& done) { done({}); }
};

}  // namespace systole::cib
