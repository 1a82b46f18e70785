// Recorder: keeps this node's copy of the availability record (docs/design/availability.md).
//
// All members watch the cluster. One of them turns what it sees into entries and sends them to the others, so
// that all hold the same entries with one clock's times. It only observes the node, and touches no disk.
#pragma once

#include "base/timer.h"
#include "controller/availability/exchange.h"
#include "controller/availability/last_alive.h"
#include "controller/availability/membership_witness.h"
#include "controller/availability/tracker.h"
#include "controller/sharing/shared_record.h"

namespace systole::ipc {
class Availability;  // ipc/systole.pb.h
class AvailabilityRequest;
class Memory;
}  // namespace systole::ipc

namespace systole::controller::availability {

class Recorder {
 public:
  // Neither function may block.
  struct File {
    // As SharedRecord::OpenFile. Until `loaded` is called, this node only takes what others send.
    std::function<void(const std::string& set_aside, std::function<void(Record)> loaded)> open;
    std::function<void(const Batch&)> add;  // Gets what is new to the record.
  };
  static constexpr Seconds kHeartbeat{10};         // How often the recorder vouches for the time since.
  static constexpr Seconds kGreetingWait{2};       // For members that are still reading their record.

  // Before the node's first view. The node must not call its observers after the recorder is destroyed.
  Recorder(Ports ports, Logger log, Node& node, File file);

  void start() { shared_.load(); }  // After Node::start().
  void finish();               // The node has left the cluster.
  // Puts one of cluster_events.h on record, whichever member is the recorder.
  void note(Entry event) { note(std::move(event), monotonic_ms()); }

  Result<ipc::Availability> answer(const ipc::AvailabilityRequest& request);
  void recall(ipc::Memory& memory) const;  // Adds nothing unless this partition watches the resources.
  const Record& record() const { return record_; }

 private:
  enum class Message : std::uint8_t { kGreeting = 1, kPart, kNews };

  void open_file(const std::string& set_aside);
  void forget();
  void save(const Batch& batch) const;

  void on_view(const membership::View& view);
  void on_change(const cib::Change& change);
  void on_message(NodeId sender, ByteView message);
  void on_greeting(NodeId sender, ByteView body);
  void on_batch(NodeId sender, Message kind, const Batch& batch);
  void tick();

  bool is_running(const stonith::Request& request) const;
  bool may_watch(bool already) const;
  void review();
  void begin_watch();
  void end_watch(std::int64_t known_until);
  void greet();
  void settle();
  std::vector<std::string> pages(const Record::Digests& parts) const;
  void note(Entry event, std::int64_t at);
  void note_membership();
  void review_gaps();
  void write_soon();
  void write(bool vouch);
  static std::string message_of(Message kind, const Batch& batch);

  std::int64_t monotonic_ms() const;
  std::int64_t last_alive(NodeId node) const;
  std::int64_t shift() const;
  Span unvouched(std::int64_t until) const;
  bool is_recorder() const { return tracker_ && recorder_ == node_.self().node; }

  Ports ports_;
  Logger log_;
  Node& node_;
  File file_;
  std::optional<std::string> opened_;  // With this id. None: the file is not this record's.
  Record record_;
  SharedRecord shared_;
  bool loaded_ = false, finished_ = false;

  // Watching. Times are monotonic milliseconds.
  std::optional<Tracker> tracker_;
  std::int64_t watched_since_ = 0, last_tick_ = 0;
  std::vector<Entry> unwritten_;       // Seen since the recorder last wrote.
  bool must_compare_ = false;          // The record may differ from the tracker in more than that.
  std::optional<std::int64_t> shift_;  // Record time minus monotonic time, as the recorder has it.
  LastAlive last_alive_;
  MembershipWitness witness_;
  FencedNodes fenced_;
  std::vector<NodeLife> members_;

  // Of this view.
  Exchange exchange_;
  std::optional<bool> greeted_as_watching_;
  bool settled_ = false, was_recorder_ = false;
  std::optional<NodeId> recorder_;

  Timer tick_timer_, review_timer_, settle_timer_, write_timer_, catalog_timer_, gap_timer_;
};

}  // namespace systole::controller::availability
