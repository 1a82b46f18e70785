// SharedRecord: keeps a record equal on all members, stores it, and sets it aside with the configuration
// (docs/design/replication.md#shared-records). Its owner has the content and the encodings.
//
// In each view every member greets with the digests of its record's parts. A part that differs is sent by the
// first member that greeted with each version, and all merge it. Nothing is sent or merged until the view's
// members have one CIB, because only then does a node know whether its record is this cluster's.
#pragma once

#include <deque>
#include <set>
#include <variant>

#include "base/lifetime.h"
#include "controller/sharing/shared.h"

namespace systole::controller {

// The digests with which the members of one view have greeted. Pure.
class Holders {
 public:
  using Digests = std::map<std::int64_t, std::uint64_t>;  // By the key of a part.

  void add(NodeId member, Digests digests);  // Replaces the member's earlier ones, and makes it the last.
  bool has(NodeId member) const;
  // The parts in which the members differ, and with whose version `member` was the first to greet.
  Digests owed_by(NodeId member) const;

 private:
  using Entry = std::pair<NodeId, Digests>;
  std::vector<Entry> entries_;  // In order of delivery.
};

class SharedRecord {
 public:
  using Stored = std::function<void(const Result<void>&)>;
  using Receiver = std::function<void(NodeId sender, ByteView body)>;
  struct InJournal {
    std::string key;
    std::function<std::string()> text;
    std::function<Result<void>(std::string_view)> merge;  // kUnsupported: the stored text must stay as it is.
  };
  // For a record with a file of its own, which the owner must not write from `forget` until this call. If the
  // file is from before the configuration with that id was set aside, it is set aside too.
  using OpenFile = std::function<void(const std::string& set_aside)>;
  struct Owner {
    std::string name;      // For the log.
    std::string greeting;  // The bytes with which a greeting begins.
    Shared kind;           // Of all other messages.
    Receiver on_greeting, on_message;
    std::function<std::vector<std::string>(const Holders::Digests& parts)> pages;  // Bodies of messages.
    Duration pause = {};                                                           // Between two pages.
    std::variant<InJournal, OpenFile> storage;
    std::function<void()> forget;          // The record was another cluster's, and must be emptied.
    std::function<void()> may_greet = {};  // Once in each view.
  };

  // Observes the node, which calls it before all observers that are added later.
  SharedRecord(Timers& timers, Logger log, Node& node, Owner owner);
  ~SharedRecord() { alive_.end(); }

  void load();                   // After Node::start(). Only the first call counts.
  void store(Stored done = {});  // Only for a record in the journal.
  void finish();                 // The node has left the cluster.

  void greet(std::string_view body);
  bool has_greeted() const { return view_.greeted; }  // In this view, and no message has failed since.
  Holders& holders() { return view_.holders; }
  void send_owed_parts();  // Each version is sent once in a view.
  void send(std::string_view body) { send_message(tagged(owner_.kind, body)); }

 private:
  void on_synced();
  void on_shared(NodeId sender, ByteView message);
  void send_message(const std::string& message);
  void send_pages();
  void set_aside();
  void store_after_configuration();
  std::string key_aside(const InJournal& journal) const { return journal.key + ".set-aside-" + set_aside_; }
  void after(Duration delay, std::function<void()> work);

  Timers& timers_;
  Logger log_;
  Node& node_;
  Owner owner_;
  bool loaded_ = false, finished_ = false, pausing_ = false;

  struct OfView {
    bool synced = false, greeted = false;
    Holders holders = {};
    std::set<Holders::Digests::value_type> sent = {};
    std::deque<std::string> pages = {};
    std::vector<std::string> unsent = {};  // These two wait until the members are synced.
    std::vector<std::pair<NodeId, Bytes>> unread = {};
  } view_;

  std::string set_aside_;              // Replica::last_set_aside(), as the record in memory reflects it.
  cib::Journal::Records former_;       // Set aside, and not on the disk under these keys yet.
  bool awaits_configuration_ = false;  // The disk may still have the configuration that was set aside.
  std::optional<Error> read_only_;     // The journal has a newer format, which must stay as it is.
  bool storing_ = false, store_again_ = false;
  std::vector<Stored> waiting_;  // For the next write.
  Lifetime alive_;
};

}  // namespace systole::controller
