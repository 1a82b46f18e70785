// Connection: a member's side of one remote node, from the start of its connection resource until the stop.
//
// Nothing is passed on before the CIB has it as pending, so that the next DC knows of it. What the node sends
// is checked, and recorded only as its own; a node that breaks the protocol loses its connection.
#pragma once

#include <map>
#include <set>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "cib/replica/replica.h"
#include "controller/records/remote_states.h"
#include "controller/remote.pb.h"
#include "controller/remote/link.h"
#include "controller/remote/power_watch.h"
#include "controller/remote/request_queue.h"

namespace systole::controller {

class Connection {
 public:
  struct Parts {
    Ports ports;
    Logger log;
    Dialer* dialer = nullptr;
    std::function<const cib::Document&()> document;
    std::function<void(cib::Op, cib::Replica::Done)> submit;
    // Once every member has all that this one has submitted, or else after on_view().
    std::function<void(std::function<void()>)> when_all_know;
    std::function<bool(const std::string& node)>
        runs_managed;  // Whether the cluster has yet to stop something there.
    std::function<void(const wire::ActionResult&)> unrecorded;  // These three as in Runner::Effects.
    std::function<void(const wire::Waiting&)> waiting;
    std::function<void(const Recorded&)> finished;
    std::function<bool()> cut_off;  // Whether this member hears none of the others. Empty: never.
    RemoteRequests request;
    // How long this member can be cut off without knowing it, and yet stay a member. Empty: it always knows.
    std::function<Duration()> unnoticed_cut;
    std::string member;                  // This one's name.
    stonith::EarlyQuery::Effects power;  // Empty: a silent node's devices are not asked.
    // Of a connection that was up. They come on a turn of their own.
    std::function<void(const std::string& node, const std::string& why)> lost;
    // It has ended without a fault: another member has connected, or the node has shut down.
    std::function<void(const std::string& node)> released;
  };
  using Opened = std::function<void(const Result<void>&)>;

  // Tries until `timeout` is over. `opened` is told once the node's state is in the CIB, unless this is
  // destroyed.
  Connection(const Parts& parts, RemoteAddress address, std::uint64_t token, Duration timeout, Opened opened);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  bool up() const { return phase_ == Phase::kUp; }
  bool released() const { return phase_ == Phase::kReleased; }
  const std::string& problem() const { return problem_; }  // Why it is not up.
  Time last_heard() const { return last_heard_; }
  void set_patience(Duration silence) { patience_ = silence; }
  Duration patience() const { return patience_; }
  // Whether another connection could take its place without the loss of an action or a result.
  bool quiet() const {
    return up() && awaited_.empty() && beginning_ == 0 && !recording_results_ && !leaving_;
  }
  const RemoteAddress& address() const { return address_; }
  std::uint64_t token() const { return writer_.token; }

  void perform(wire::ToRemote::Orders orders);
  void cleanup(const std::map<std::string, bool>& erased);  // As erased_histories() gives it.
  void report_again();  // The CIB may no longer have the node's true state.
  void on_view();
  void on_fencing();  // The CIB has recorded one, of whichever node.
  // Tells the node and the CIB that it ends. `done` is called also if this is destroyed meanwhile.
  void say_goodbye(std::function<void()> done);
  Result<void> check_invariants() const;

 private:
  enum class Phase : std::uint8_t { kDialing, kGreeted, kRecording, kUp, kLost, kReleased };
  // The node's history, as far as it has arrived.
  struct Report {
    LocalHistory history;
    std::set<std::string> resources, failed;
    std::size_t entries = 0, bytes = 0;
  };

  void dial();
  void tick();
  void heard();
  void drop_link();
  void watch_power();
  void broke(const std::string& why);
  void end(Phase phase, const std::string& why);
  void send(const wire::ToRemote& message);
  Result<void> receive(const std::string& bytes);
  Result<void> on_history(const wire::FromRemote::Updates& part);
  Result<void> on_state(const wire::FromRemote::State& state);
  void drop_cleaned_up(Report& report, std::uint64_t life);
  void submit_all(std::vector<cib::Op> ops, std::function<void(const Result<void>&)> done) const;
  void record_state(std::uint64_t life, const LocalHistory& history);
  void state_recorded(const Result<void>& applied);
  Result<void> on_results(const wire::FromRemote::Updates& results);
  void on_leaving();
  void begun(const wire::ToRemote::Orders& orders, bool recorded);
  void answer(const std::string& key, int rc, lrmd::OpStatus status);

  const Parts& parts_;
  const Logger log_;
  RemoteAddress address_;  // With the key of the last attempt.
  std::size_t attempts_ = 0;
  const RemoteWriter writer_;
  Opened opened_;
  Phase phase_ = Phase::kDialing;
  std::string problem_ = "it does not answer";
  std::unique_ptr<Link> link_;
  Lifetime of_link_;
  std::optional<PowerWatch> power_;  // While it is up.
  Timers::Id deadline_ = 0, retry_ = 0, tick_ = 0;
  Duration patience_ = Seconds(20), retry_after_ = Milliseconds(100);
  unsigned silent_ticks_ = 0;
  Time last_heard_{};
  std::string release_;                   // Of the node's daemon; empty: it has not told.
  std::size_t messages_ = 0, bytes_ = 0;  // Received since the last tick.
  Duration extra_patience_{};             // For the present silence, because this member was cut off in it.

  std::uint64_t views_ = 0;
  std::uint64_t ordered_ = 0, passed_on_ = 0;  // Numbers of Orders.
  std::size_t beginning_ = 0;                  // Orders that are not yet recorded as pending.
  // By resource, of what does not recur; 0: nothing else was ordered.
  std::map<std::string, std::uint64_t> last_ordered_;
  std::set<std::string> reported_;    // The resources in its last history.
  std::set<std::string> operations_;  // The keys of those of which it has sent results since then.
  Report report_;
  unsigned leaving_ticks_ = 0;
  std::set<std::string> awaited_;  // Transition keys for which the DC waits.
  bool state_wanted_ = false, state_asked_ = false, recording_results_ = false, leaving_ = false;

  std::optional<RequestQueue> requests_;  // From the node's first state on, while there is a link.
};

}  // namespace systole::controller
