// DroppedList: the configuration changes that were lost at merges, and the notices about configurations that
// were set aside, until an administrator closes them.
//
// The node whose CIB lost finds them in its journal and shares them; every node stores them as journal
// records. Members share their open changes again in each view, and a node that knows one to be closed says
// so. The lists therefore converge without an agreement, and a lost message costs nothing.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "cib/identity/notice.h"
#include "cib/journal/dropped_change.h"
#include "cib/journal/journal.h"

namespace systole::cib {

class DroppedList {
 public:
  using Share = std::function<void(const std::string& xml)>;  // To receive() on the other members.
  DroppedList(Timers& timers, Logger log, Journal& journal, Share share);
  ~DroppedList();
  DroppedList(const DroppedList&) = delete;
  DroppedList& operator=(const DroppedList&) = delete;

  // With the journal's records and newest entries. Finishes a scan that a crash interrupted.
  void start(const Journal::Records& records, const std::vector<JournalEntry>& history);
  // Looks through the journal for superseded CIBs that have not been examined yet.
  void scan();
  void ignore(const Version& version, WallTime when);  // The next scan does not list this change.
  void announce();                                     // The members may have changed.
  void receive(pugi::xml_node message);                // Unknown elements are ignored.

  void notify(const Notice& notice);    // Of this node.
  void end_notices(Notice::Kind kind);  // Every member sees by itself that they are outdated.
  void forget_all();                    // What is open concerns a cluster that this node has left.

  std::vector<DroppedChange> changes() const;  // Oldest first.
  std::vector<Notice> notices() const;         // Likewise.
  // Errors: kNotFound, with nothing closed; kIo.
  void close(const std::vector<std::string>& ids, std::function<void(Result<void>)> done);

 private:
  struct Scan;
  void finish_scan(const Scan& scan, const Result<void>& result);
  void add(const DroppedChange& change);
  void add(const Notice& notice);
  bool is_open(const std::string& id) const { return open_.contains(id) || notices_.contains(id); }
  Journal::Records mark_closed(const std::vector<std::string>& ids);
  void share_closed(const std::string& id);
  void store(Journal::Records records);

  Timers& timers_;
  Logger log_;
  Journal& journal_;
  Share share_;
  std::map<std::string, DroppedChange> open_;  // By id.
  std::map<std::string, Notice> notices_;      // Likewise.
  std::set<std::string> closed_;               // Ids of closed changes and of examined merges.
  std::set<std::string> ignored_;
  Timers::Id retry_ = 0;
  Lifetime alive_;
};

}  // namespace systole::cib
