#include "membership/node/ring_thread.h"

#include <linux/capability.h>
#include <pthread.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <condition_variable>
#include <cstring>
#include <future>
#include <mutex>
#include <thread>

#include "base/os/asio_runtime.h"

namespace systole::membership {
namespace {

constexpr std::size_t kOverhead = 64;                 // Of a message: empty ones have a bound, too.
constexpr std::size_t kOutboxBytes = 8 << 20;         // Accepted by multicast() and not yet by the ring.
constexpr std::size_t kInboxCongested = 16 << 20;     // The main loop is behind: senders shall wait.
constexpr std::size_t kInboxTooMuch = 256 << 20;      // It will not come back.
constexpr Duration kCongestionPatience = Seconds(3);  // One slow node must not stop the others for longer.
constexpr Duration kCongestionInterval = Milliseconds(250);
constexpr Duration kStatusAge = Milliseconds(100);  // Older ones are asked for again.
constexpr Duration kStatusPatience =
    Milliseconds(20);  // The main loop's, with a ring's thread that is starved.

// With a limit on locked memory later allocations would fail: it takes none, or the right to pass it.
bool may_lock_all_memory() {
  const rlimit unlimited{RLIM_INFINITY, RLIM_INFINITY};
  if (setrlimit(RLIMIT_MEMLOCK, &unlimited) == 0) return true;
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct data[_LINUX_CAPABILITY_U32S_3]{};
  return syscall(SYS_capget, &header, data) == 0 &&
         (data[CAP_TO_INDEX(CAP_IPC_LOCK)].effective & CAP_TO_MASK(CAP_IPC_LOCK)) != 0;
}

void raise_priority(const Logger& log) {
  sched_param param{};
  param.sched_priority = 1;
  const int error = pthread_setschedparam(pthread_self(), SCHED_RR | SCHED_RESET_ON_FORK, &param);
  if (error != 0) {
    log.info(
        "The membership thread runs at normal priority: {} (CAP_SYS_NICE or an rtprio limit would allow "
        "real-time priority)",
        std::strerror(error));
  }
  if (!may_lock_all_memory() || mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) != 0) {
    log.info("Memory is not locked, so swapping can cause token loss (CAP_IPC_LOCK would allow locking)");
  }
}

struct Event {
  enum class Kind {
    kTransitional,
    kView,
    kQuorum,
    kAskDevice,
    kMessage,
    kTold,
    kPrepare,
    kChanged,
    kSilent,
    kTooOld,   // About `sender`.
    kGaveWay,  // Likewise.
    kTwin,
    kOutdated
  } kind = Kind::kMessage;
  NodeId sender{};
  Bytes message;
  struct Change {
    View view;
    Quorum quorum;
    RingChange ring;  // kPrepare, kChanged
    Result<void> outcome;
    Silence silence{};  // kSilent
  };
  std::unique_ptr<Change> change;  // Seldom: messages are many, and should be small.
};

Event changed(Event::Kind kind, const View& view, const Quorum& quorum) {
  return {kind, {}, {}, std::make_unique<Event::Change>(Event::Change{view, quorum, {}, {}})};
}

Event changed(Event::Kind kind, const RingChange& ring, const Result<void>& outcome) {
  return {kind, {}, {}, std::make_unique<Event::Change>(Event::Change{{}, {}, ring, outcome})};
}

struct Outgoing {
  Bytes message;
  Delivery delivery;
};

// Writes what the ring wants stored: a disk may take its time, a token may not.
class DiskThread {
 public:
  DiskThread()
      : thread_([this] {
          pthread_setname_np(pthread_self(), "ring-disk");
          loop_.run();
        }) {}
  ~DiskThread() {
    loop_.stop();
    thread_.join();
  }
  DiskThread(const DiskThread&) = delete;
  DiskThread& operator=(const DiskThread&) = delete;
  void run(std::function<void()> work, Timers& back, std::function<void()> then) {
    loop_.timers().post([work = std::move(work), &back, then = std::move(then)]() mutable {
      work();
      back.post(std::move(then));
    });
  }

 private:
  AsioRuntime loop_;
  std::thread thread_;
};

}  // namespace

struct RingThread::State : std::enable_shared_from_this<RingThread::State> {
  explicit State(Parts p) : parts(std::move(p)) {}

  Parts parts;
  AsioRuntime runtime;
  std::unique_ptr<DiskThread> disk;  // Likewise.
  std::shared_ptr<Random> random;    // The ring's.
  std::unique_ptr<Lines> lines;      // Likewise.
  std::unique_ptr<Membership> node;  // Used on the ring's thread only, once that runs.
  std::unique_ptr<LoopWatch> watch;  // Likewise.
  std::thread thread;
  std::promise<void> ended;  // By the ring's thread, as the last that it does.

  // Main thread.
  Handler handler;
  std::atomic<bool> running{false};  // Read by tell() on other threads too.
  std::unique_ptr<LoopWatch> ring_watch;
  std::optional<Quorum> last_quorum;  // As the ring told it.
  bool doubted = false;               // That does not count: the ring's thread was silent for too long.
  Seconds answers{0};                 // How long it has answered since.
  bool stalled = false;               // As Handler::stalled was told last.
  // This node's own messages: accepted, delivered, and accepted before the doubt began.
  std::uint64_t own_sent = 0, own_delivered = 0, sent_before_doubt = 0;

  // Both.
  std::mutex mutex;
  std::vector<Event> inbox;  // To the main loop.
  bool inbox_posted = false;
  std::vector<Outgoing> outbox;  // To the ring.
  bool outbox_posted = false;
  RingStatus status;
  Time status_at;
  bool status_asked = false;
  std::condition_variable status_told;
  std::atomic<std::size_t> inbox_bytes{0}, outbox_bytes{0};
  std::atomic<bool> space_wanted{false};

  // Ring's thread.
  std::deque<Outgoing> waiting;  // The ring's queue was full.
  std::optional<Time> congested_since;
  bool watching = false;  // Looks again by itself.

  void run();
  void join();
  void to_main(Event event);
  void drain_inbox();
  void take_outbox();
  void send_waiting();
  void offer_space();
  void watch_congestion();
  void publish_status();
  void watch_ring();
  void heard_ring(Seconds silent);
  void set_doubted(bool now);
  void set_stalled(bool now);
  Quorum counted(const Quorum& told);
};

Result<std::unique_ptr<RingThread>> RingThread::create(Parts parts) {
  std::shared_ptr<Random> random = system_random();
  auto ring = RingNode::Parts{
      {}, parts.log, parts.config, parts.state, std::move(parts.key), std::move(parts.next_key)};
  ring.ports.random = random.get();
  ring.device_record = parts.device_record;
  ring.voter_file = parts.voter_file;
  std::unique_ptr<Lines> lines;
  auto disk = std::make_unique<DiskThread>();
  auto thread = create(std::move(parts), [&](AsioRuntime& runtime) -> Result<std::unique_ptr<Membership>> {
    ring.ports.clock = &runtime.boot_clock();
    ring.ports.timers = &runtime.boot_timers();
    ring.ports.network = &runtime.network();
    lines = asio_lines(*static_cast<boost::asio::io_context*>(runtime.io_context()));
    ring.lines = lines.get();
    ring.aside = [&runtime, d = disk.get()](std::function<void()> work, std::function<void()> then) {
      d->run(std::move(work), runtime.timers(), std::move(then));
    };
    auto node = RingNode::create(std::move(ring));
    if (!node) return fail(std::move(node.error()));
    return std::unique_ptr<Membership>(std::move(*node));
  });
  if (thread) {
    (*thread)->state_->random = std::move(random);
    (*thread)->state_->lines = std::move(lines);
    (*thread)->state_->disk = std::move(disk);
  }
  return thread;
}

Result<std::unique_ptr<RingThread>> RingThread::create(Parts parts, const Make& make) {
  auto state = std::make_shared<State>(std::move(parts));
  auto node = make(state->runtime);
  if (!node) return fail(std::move(node.error()));
  state->node = std::move(*node);
  state->status = state->node->status();
  state->thread = std::thread([s = state.get()] {
    pthread_setname_np(pthread_self(), "ring");
    if (s->parts.real_time) raise_priority(s->parts.log);
    s->runtime.run();
    s->ended.set_value();
  });
  return std::unique_ptr<RingThread>(new RingThread(std::move(state)));
}

// A thread that waits for an engine that hangs would hold up this daemon's end for ever.
void RingThread::State::join() {
  if (!thread.joinable()) return;
  if (parts.give_up && ended.get_future().wait_for(parts.patience) != std::future_status::ready)
    parts.give_up("The membership thread did not exit: it is waiting for Corosync or for processor time");
  thread.join();
}

RingThread::~RingThread() {
  state_->running = false;
  state_->ring_watch.reset();
  state_->runtime.stop();
  state_->join();
  state_->disk.reset();
  state_->watch.reset();
  state_->node.reset();
}

void RingThread::start(Handler handler) {
  state_->handler = std::move(handler);
  state_->running = true;
  state_->runtime.timers().post([s = state_.get()] { s->run(); });
  if (state_->parts.give_up) state_->watch_ring();
}

// A healthy Corosync leaves calls unanswered until it has synchronised a new membership, which has no time
// limit. That happens on all members at once, so giving up would end all of their daemons.
void RingThread::State::watch_ring() {
  const bool over_corosync = parts.config.provider == Provider::kCorosync;
  ring_watch = std::make_unique<LoopWatch>(
      *parts.main, runtime.timers(), parts.log, over_corosync ? nullptr : parts.give_up,
      WatchedLoop{"the ring's thread",
                  "it is waiting for Corosync or for processor time, and quorum is uncertain"},
      [this](Seconds silent) { heard_ring(silent); });
  ring_watch->start();
}

// By then the others have gone on without this node. What it tells once it goes on may be of before: it is
// believed again when it has answered for as long, or has shown that it works. It shows that by a new view,
// or by ordering a message that was sent during the doubt. A DC can do nothing before one of the two, so its
// own doubt never stops the resources of other nodes.
void RingThread::State::heard_ring(Seconds silent) {
  const auto [patience, vote_wait] = [this] {
    const std::lock_guard lock(mutex);
    return std::pair(status.patience, status.vote_wait);
  }();
  answers = silent > Seconds(0) ? Seconds(0) : answers + LoopWatch::kEvery;
  set_stalled(silent > patience || (stalled && answers <= patience));
  const bool doubts = silent > patience + vote_wait || (doubted && answers <= patience);
  if (doubts && !doubted && last_quorum && last_quorum->quorate)
    parts.log.critical("The membership thread has not responded for {} s; this node gives up quorum",
                       silent.count());
  set_doubted(doubts);
}

void RingThread::State::set_doubted(bool now) {
  if (std::exchange(doubted, now) == now) return;
  sent_before_doubt = own_sent;
  if (last_quorum && last_quorum->quorate && running && handler.quorum) handler.quorum(counted(*last_quorum));
}

void RingThread::State::set_stalled(bool now) {
  if (std::exchange(stalled, now) != now && running && handler.stalled) handler.stalled(now);
}

Quorum RingThread::State::counted(const Quorum& told) {
  last_quorum = told;
  Quorum counts = told;
  counts.quorate = told.quorate && !doubted;
  return counts;
}

void RingThread::State::run() {
  Handler h;
  h.transitional = [this](const View& view) { to_main(changed(Event::Kind::kTransitional, view, {})); };
  h.view = [this](const View& view, const Quorum& quorum) {
    publish_status();
    to_main(changed(Event::Kind::kView, view, quorum));
  };
  h.quorum = [this](const Quorum& quorum) {
    publish_status();
    to_main(changed(Event::Kind::kQuorum, {}, quorum));
  };
  if (handler.ask_device) {
    h.ask_device = [this](const View& view, const Quorum& quorum) {
      to_main(changed(Event::Kind::kAskDevice, view, quorum));
    };
  }
  if (handler.prepare) {
    h.prepare = [this](const RingChange& change) { to_main(changed(Event::Kind::kPrepare, change, {})); };
  }
  h.changed = [this](const RingChange& change, const Result<void>& outcome) {
    publish_status();
    to_main(changed(Event::Kind::kChanged, change, outcome));
  };
  h.message = [this](NodeId sender, ByteView message) {
    to_main({Event::Kind::kMessage, sender, Bytes(message.begin(), message.end()), nullptr});
  };
  h.told = [this](NodeId sender, ByteView message) {
    to_main({Event::Kind::kTold, sender, Bytes(message.begin(), message.end()), nullptr});
  };
  if (handler.silent) {
    h.silent = [this](const Silence& silence) {
      Event event = changed(Event::Kind::kSilent, View{}, {});
      event.change->silence = silence;
      to_main(std::move(event));
    };
  }
  h.too_old = [this](NodeId peer, bool gave_way) {
    to_main({gave_way ? Event::Kind::kGaveWay : Event::Kind::kTooOld, peer, {}, nullptr});
  };
  h.dismissed = [this](Dismissal why) {
    publish_status();
    to_main({why == Dismissal::kTwin ? Event::Kind::kTwin : Event::Kind::kOutdated, {}, {}, nullptr});
  };
  h.space = [this] { send_waiting(); };
  if (parts.give_up) {
    watch = std::make_unique<LoopWatch>(runtime.timers(), *parts.main, parts.log, parts.give_up);
    watch->start();
  }
  node->start(std::move(h));
}

void RingThread::State::publish_status() {
  RingStatus now = node->status();
  const std::lock_guard lock(mutex);
  status = std::move(now);
  status_at = runtime.clock().now();
  status_asked = false;
  status_told.notify_all();
}

void RingThread::State::to_main(Event event) {
  inbox_bytes += event.message.size() + kOverhead;
  bool post = false;
  {
    const std::lock_guard lock(mutex);
    inbox.push_back(std::move(event));
    post = !inbox_posted;
    inbox_posted = true;
  }
  if (post) {
    parts.main->post([weak = weak_from_this()] {
      if (const auto s = weak.lock()) s->drain_inbox();
    });
  }
  if (inbox_bytes > kInboxCongested) watch_congestion();
}

void RingThread::State::drain_inbox() {
  std::vector<Event> events;
  {
    const std::lock_guard lock(mutex);
    events.swap(inbox);
    inbox_posted = false;
  }
  for (Event& event : events) {
    inbox_bytes -= event.message.size() + kOverhead;
    if (!running) continue;
    switch (event.kind) {
      case Event::Kind::kTransitional:
        if (handler.transitional) handler.transitional(event.change->view);
        break;
      case Event::Kind::kView:
        doubted = false;
        set_stalled(false);
        if (handler.view) handler.view(event.change->view, counted(event.change->quorum));
        break;
      case Event::Kind::kQuorum:
        if (handler.quorum) handler.quorum(counted(event.change->quorum));
        break;
      case Event::Kind::kAskDevice:
        if (handler.ask_device) handler.ask_device(event.change->view, event.change->quorum);
        break;
      case Event::Kind::kPrepare:
        handler.prepare(event.change->ring);
        break;
      case Event::Kind::kChanged:
        if (handler.changed) handler.changed(event.change->ring, event.change->outcome);
        break;
      case Event::Kind::kSilent:
        handler.silent(event.change->silence);
        break;
      case Event::Kind::kTooOld:
      case Event::Kind::kGaveWay:
        if (handler.too_old) handler.too_old(event.sender, event.kind == Event::Kind::kGaveWay);
        break;
      case Event::Kind::kTwin:
      case Event::Kind::kOutdated:
        if (handler.dismissed)
          handler.dismissed(event.kind == Event::Kind::kTwin ? Dismissal::kTwin : Dismissal::kOutdated);
        break;
      case Event::Kind::kMessage:
        if (event.sender == parts.state.self().node && ++own_delivered > sent_before_doubt)
          set_doubted(false);
        if (handler.message) handler.message(event.sender, event.message);
        break;
      case Event::Kind::kTold:
        if (handler.told) handler.told(event.sender, event.message);
        break;
    }
  }
}

// Senders wait while the main loop here is behind, but not for ever.
void RingThread::State::watch_congestion() {
  const std::size_t bytes = inbox_bytes;
  const Time now = runtime.clock().now();
  if (bytes > kInboxTooMuch) {
    const std::string why =
        fmt::format("the main loop is not processing messages: {} MiB are queued", bytes >> 20);
    if (parts.give_up) return parts.give_up(why);
    parts.log.critical("{}: this node leaves the ring", why);
    return node->leave();
  }
  if (bytes > kInboxCongested) {
    if (!congested_since) congested_since = now;
    node->set_congested(now - *congested_since < kCongestionPatience);
  } else if (congested_since && bytes < kInboxCongested / 4) {
    congested_since.reset();
    node->set_congested(false);
  }
  if (!congested_since || watching) return;
  watching = true;
  runtime.timers().after(kCongestionInterval, [this] {
    watching = false;
    watch_congestion();
  });
}

Result<void> RingThread::multicast(Bytes message, Delivery delivery) {
  State& s = *state_;
  if (message.size() > kMaxMessage) {
    return fail(Errc::kInvalidArgument, "cannot send a message of {} bytes: the limit is {} bytes",
                message.size(), kMaxMessage);
  }
  if (!s.running) return fail(Errc::kUnavailable, "cannot send: this node is not in the ring");
  const std::size_t cost = message.size() + kOverhead;
  if (s.outbox_bytes > 0 && s.outbox_bytes + cost > kOutboxBytes) {
    // It may have been emptied since it was looked at: then nobody else would tell of the space.
    if (!s.space_wanted.exchange(true)) s.runtime.timers().post([&s] { s.send_waiting(); });
    return fail(Errc::kUnavailable, "cannot send now: the ring's queue is full");
  }
  s.outbox_bytes += cost;
  ++s.own_sent;
  bool post = false;
  {
    const std::lock_guard lock(s.mutex);
    s.outbox.push_back({std::move(message), delivery});
    post = !s.outbox_posted;
    s.outbox_posted = true;
  }
  if (post) s.runtime.timers().post([&s] { s.take_outbox(); });
  return {};
}

void RingThread::tell(NodeId member, Bytes message) {
  if (!state_->running) return;
  state_->runtime.timers().post(
      [s = state_.get(), member, message = std::move(message)] { s->node->tell(member, message); });
}

void RingThread::drop_silent(std::uint64_t number) {
  if (!state_->running) return;
  state_->runtime.timers().post([s = state_.get(), number] { s->node->drop_silent(number); });
}

void RingThread::set_lead(Lead lead) {
  if (!state_->running) return;
  state_->runtime.timers().post([s = state_.get(), lead] { s->node->set_lead(lead); });
}

void RingThread::State::take_outbox() {
  std::vector<Outgoing> messages;
  {
    const std::lock_guard lock(mutex);
    messages.swap(outbox);
    outbox_posted = false;
  }
  for (Outgoing& m : messages) waiting.push_back(std::move(m));
  send_waiting();
}

void RingThread::State::send_waiting() {
  while (!waiting.empty()) {
    const std::size_t cost = waiting.front().message.size() + kOverhead;
    if (!node->has_room(waiting.front().message.size())) break;
    (void)node->multicast(std::move(waiting.front().message),
                          waiting.front().delivery);  // Refused: it has left.
    waiting.pop_front();
    outbox_bytes -= cost;
  }
  if (space_wanted && outbox_bytes < kOutboxBytes / 2) {
    parts.main->post([weak = weak_from_this()] {
      if (const auto s = weak.lock()) s->offer_space();
    });
  }
}

void RingThread::State::offer_space() {
  if (!running || !space_wanted.exchange(false)) return;
  if (handler.space) handler.space();
}

void RingThread::leave() {
  State& s = *state_;
  s.running = false;
  s.ring_watch.reset();
  if (!s.thread.joinable()) return;
  s.runtime.timers().post([&s] {
    s.node->leave();
    s.publish_status();
    s.runtime.stop();
  });
  s.join();
}

// Asked for when somebody wants to know, so that a ring of which nobody does is not woken for it.
RingStatus RingThread::status() const {
  State& s = *state_;
  std::unique_lock lock(s.mutex);
  if (s.running && s.runtime.clock().now() - s.status_at > kStatusAge) {
    if (!std::exchange(s.status_asked, true)) {
      lock.unlock();
      s.runtime.timers().post([&s] { s.publish_status(); });
      lock.lock();
    }
    s.status_told.wait_for(lock, kStatusPatience, [&s] { return !s.status_asked; });
  }
  RingStatus told = s.status;
  told.quorum.quorate = told.quorum.quorate && !s.doubted;
  return told;
}

Result<void> RingThread::set_expected_votes(unsigned votes) {
  if (!state_->running)
    return fail(Errc::kUnavailable, "cannot set expected votes: this node is not in the ring");
  if (auto may = may_set_expected_votes(status().quorum, votes); !may) return may;
  state_->runtime.timers().post([s = state_.get(), votes] {
    if (const auto set = s->node->set_expected_votes(votes); !set)
      s->parts.log.warning("{}", set.error().message);
  });
  return {};
}

Result<void> RingThread::set_device_vote(const RingId& view, const QuorumDeviceVote& vote) {
  if (!state_->running)
    return fail(Errc::kUnavailable, "cannot report the quorum device's vote: this node is not in the ring");
  state_->runtime.timers().post([s = state_.get(), view, vote] {
    if (const auto set = s->node->set_device_vote(view, vote); !set)
      s->parts.log.warning("{}", set.error().message);
  });
  return {};
}

Result<void> RingThread::cancel_wait_for_all() {
  if (!state_->running)
    return fail(Errc::kUnavailable, "cannot cancel wait_for_all: this node is not in the ring");
  state_->runtime.timers().post([s = state_.get()] {
    if (const auto done = s->node->cancel_wait_for_all(); !done)
      s->parts.log.warning("{}", done.error().message);
  });
  return {};
}

void RingThread::read_engine(std::function<void(std::shared_ptr<const EngineKeys>)> done) {
  if (!state_->running) return done(nullptr);
  state_->runtime.timers().post([s = state_.get(), done = std::move(done)]() mutable {
    s->node->read_engine([s, done = std::move(done)](std::shared_ptr<const EngineKeys> keys) mutable {
      s->parts.main->post([done = std::move(done), keys = std::move(keys)] { done(keys); });
    });
  });
}

// The ring's thread answers what it refuses by Handler::changed too, so that every proposal ends there.
Result<void> RingThread::propose(RingChange::Kind kind, Bytes payload) {
  if (!state_->running) return fail(Errc::kUnavailable, "cannot change the ring: this node is not in it");
  state_->runtime.timers().post([s = state_.get(), kind, payload = std::move(payload)]() mutable {
    const RingChange change{kind, 0, s->parts.state.self().node, {}};
    if (const auto proposed = s->node->propose(kind, std::move(payload)); !proposed)
      s->to_main(changed(Event::Kind::kChanged, change, proposed));
  });
  return {};
}

void RingThread::prepared(std::uint64_t id, Result<void> ready, std::shared_ptr<const ClusterConfig> config) {
  state_->runtime.timers().post(
      [s = state_.get(), id, ready = std::move(ready), config = std::move(config)]() mutable {
        s->node->prepared(id, std::move(ready), std::move(config));
      });
}

}  // namespace systole::membership
