// Keeper: what of the document goes to the journal, and what is known to be on this node's disk. Patches
// mostly, a whole document now and then, and first of all after a start or a failure. A disk that refuses is
// tried again with the whole document until it takes it.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "base/log.h"
#include "base/ports.h"
#include "cib/journal/journal.h"
#include "cib/ops/ops.h"

namespace systole::cib {

class Keeper {
 public:
  // `progressed`: journaled(), failing() or reason() changed. `clock` dates the entries that have no
  // author; without it they have no time.
  Keeper(Timers& timers, Logger log, Journal& journal, std::function<const Document&()> document,
         std::function<void()> progressed, const Clock* clock = nullptr);
  ~Keeper();

  // The document from the disk, or an empty one. Its status is empty, its num_updates zero.
  Result<Document> load(Journal::Records* records = nullptr, RingId* unsaved_majority = nullptr);
  // The document is now at a new configuration version. `word`: to be said as soon as it is on the disk, on
  // any thread. What journaled() tells of it may wait for collect().
  void changed(const Op& op, const Applied& applied, const std::string& author, Journal::Word word);
  // The document's cib/@update-quorum from now on, until a change of the configuration brings a later one.
  void keep_mark(const std::string& mark);
  // The comment that precedes each whole document (cib/identity/identity.h). A changed one is written with
  // the next entry, or by store_identity().
  void restore_identity(std::string comment) { identity_ = std::move(comment); }
  void change_identity(std::string comment);
  void store_identity();
  void collect() { journal_.collect(); }
  // The document will be replaced: keeps it, with a note, as what was lost.
  void keep_loser(const std::string& note);
  // It has been replaced. Nothing of it counts as durable until it is on the disk.
  void replaced(const std::string& note);

  const std::optional<Version>& journaled() const { return journaled_; }
  bool failing() const { return failing_; }
  // The journal has confirmed the document and the mark as they are now.
  bool stored_all() const { return !failing_ && unanswered_ == 0; }
  const Version& refused() const { return refused_; }  // The newest version that could not be written.
  const std::string& reason() const { return reason_; }

 private:
  void append_losers();
  void append(JournalEntry entry, Journal::Word word = {}, bool quiet = false);
  JournalEntry current(std::string note) const;
  JournalEntry whole(std::string note) const;
  JournalEntry whole_again();
  void written(const Version& version, bool is_whole);
  void refused_by_disk(const Version& version, const Error& error);

  Timers& timers_;
  const Clock* clock_;
  Logger log_;
  Journal& journal_;
  std::function<const Document&()> document_;
  std::function<void()> progressed_;
  std::shared_ptr<std::uint64_t> chain_;  // Counts up at each replacement; gone with the keeper.
  std::optional<Version> journaled_;
  std::vector<JournalEntry> losers_;  // Of keep_loser(), and not on the disk yet.
  bool failing_ = false, whole_due_ = true;
  Version refused_;
  std::string reason_;
  std::size_t patches_ = 0, patch_bytes_ = 0;
  std::size_t unanswered_ = 0;  // Entries of append() that the journal has not answered yet.
  Timers::Id retry_ = 0;
  std::string identity_;
  bool identity_due_ = false;  // No whole document has been given to the journal since it changed.
  std::string mark_;       // Of keep_mark(); empty: the document's own.
  bool mark_due_ = false;  // It came while the disk refused, and was not given to it since.
};

}  // namespace systole::cib
