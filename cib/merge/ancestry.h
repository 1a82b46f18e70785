// Ancestry: the latest configuration versions that led to a CIB, without gaps. Comparing two of them tells a
// node that was merely behind from one whose changes are dropped.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "cib/journal/journal.h"
#include "cib/journal/notes.h"

namespace systole::cib {

class Ancestry {
 public:
  static constexpr std::size_t kLength = 512;  // Versions; older ones are forgotten.

  Ancestry() : Ancestry(Document::empty()) {}
  explicit Ancestry(const Document& document) { add(document, {}); }  // Nothing is known of its past.
  // `history`: newest first, as Journal::history() returns it.
  static Ancestry from_journal(const Document& document, const std::vector<JournalEntry>& history);
  static std::optional<Ancestry> from_xml(pugi::xml_node element);  // None unless it is what to_xml() wrote.
  std::string to_xml() const;
  // Takes the versions before the oldest one from `other`, if that passes through it.
  void extend_back(const Ancestry& other);

  // `document` has a new configuration version, submitted on node `origin`.
  void add(const Document& document, std::string origin);
  Version head() const { return steps_.back().version; }
  bool ends_at(const Document& document) const;
  bool passes_through(const Document& document) const;  // Its configuration is one of these versions.

  std::optional<Version> last_shared_with(const Ancestry& other) const;
  // The versions after the result are not ancestors of `winner`. Where the two do not reach back far enough
  // to tell, the versions up to `seen_by_majority` are taken to be. That can be wrong where a minority of
  // the daemons has had quorum, by a quorum device's vote or by Corosync's.
  Version fork_from(const Ancestry& winner, const Version& seen_by_majority) const;
  // The versions of `winner` after `fork`. `source` is the node that sent it.
  static std::optional<HistoryGap> gap_after(const Version& fork, const Ancestry& winner,
                                             const std::string& source);

 private:
  struct Step {
    Version version;     // num_updates is 0.
    std::string digest;  // A prefix of the configuration's.
    std::string origin;  // Empty: unknown.
  };
  static Step make_step(Version version, const std::string& digest, std::string origin);
  bool contains(const Step& step) const;

  std::deque<Step> steps_;  // Ascending, never empty.
};

}  // namespace systole::cib
