#include "qdevice/net/net_device.h"

#include "base/text.h"
#include "qdevice/qdevice.pb.h"

namespace systole::qdevice {
using membership::DeviceOptions;

namespace {
constexpr Milliseconds kRetry{1000}, kRetryAtOnce{50};
// While a view waits for its word, members go by the last one, which had the vote, and another side may
// have it already. So they ask more often, and do not wait for who is silent: this long, for so many beats.
constexpr Milliseconds kWaitingPace{250}, kSilence{1500};
constexpr Milliseconds kLongestTry{8000};  // Well within the time that a reload may take.
constexpr const char* kNoAnswer =
    "it does not answer (a corosync-qnetd never does: the arbitrator must be systole-qnetd)";
constexpr std::size_t kUnanswered = 4;
constexpr unsigned kChangesOfAView = 16;  // Bits of Settings::changed that count them.

Greeting greeting_of(const membership::ClusterConfig& config, NodeLife self) {
  const DeviceOptions& d = config.quorum.device;
  Greeting g{config.totem.cluster_name, self, {}};
  g.settings.lease = d.timeout;
  g.settings.breakup = breakup_of(config);
  g.settings.config_version = config.totem.config_version;
  g.settings.rules = {d.algorithm, d.tie_breaker, d.tie_breaker_node, d.keep_active, {}};
  for (const auto& node : config.nodes) g.settings.rules.nodes.push_back(node.id);
  return g;
}
}  // namespace

NetDevice::NetDevice(Ports ports, Logger log, const membership::ClusterConfig& config, NodeLife self,
                     std::unique_ptr<Connection> connection)
    : ports_(ports),
      log_(std::move(log)),
      options_(config.quorum.device),
      greeting_(greeting_of(config, self)),
      connection_(std::move(connection)),
      keeper_(options_.timeout),
      heuristics_(*ports.processes, *ports.timers, options_.heuristics) {}

NetDevice::~NetDevice() {
  for (const Timers::Id id : {connect_timer_, beat_timer_, lease_timer_, examination_timer_})
    ports_.timers->cancel(id);
}

void NetDevice::start(Say say) {
  say_ = std::move(say);
  dial();
  if (!has_heuristics()) return;
  heuristics_.start(options_.heuristics.mode == DeviceOptions::Heuristics::Mode::kOn, [this] {
    log_.notice("the quorum device's heuristics {}", heuristics_.summary());
    if (examined_ == view_.id) report();
  });
}

// It greets and reports no view, so it gets no vote. An arbitrator that serves the cluster already refuses
// other rules than those of the connected nodes, so it is greeted with the running ones.
void NetDevice::try_out(const membership::ClusterConfig& running, std::function<void(Result<void>)> done) {
  const DeviceOptions& used = running.quorum.device;
  const bool in_use = running.quorum.device_votes && used.host == options_.host && used.port == options_.port;
  const auto end = [this, done = std::move(done)](const std::string& problem) {
    connection_->close();
    ports_.timers->cancel(connect_timer_);
    if (problem.empty()) return done({});
    last_problem_ = problem;
    done(fail(Errc::kUnavailable, "{}", unreached()));
  };
  connect_timer_ =
      ports_.timers->after(std::min(options_.connect_timeout, kLongestTry), [end] { end(kNoAnswer); });
  Connection::Handler handler;
  handler.opened = [this, greeting = in_use ? greeting_of(running, greeting_.life) : greeting_] {
    wire::ToArbiter hello;
    write(greeting, *hello.mutable_hello());
    connection_->send(hello);
  };
  handler.received = [end](const std::string& frame) {
    wire::FromArbiter message;
    if (!message.ParseFromString(frame)) return end("it sent an invalid message");
    if (message.has_welcome()) return end("");
    if (message.has_refused()) end("it refuses this node: " + std::string(beginning(message.refused(), 200)));
  };
  handler.closed = [end](const std::string& why) { end(why.empty() ? "it closed the connection" : why); };
  connection_->open(std::move(handler));
}

bool NetDevice::has_heuristics() const {
  return options_.heuristics.mode != DeviceOptions::Heuristics::Mode::kOff;
}

void NetDevice::view(const membership::View& view, const membership::Quorum&) {
  view_ = view;
  after_ = rival_ = 0;
  keeper_.view(now(), view.id);
  examine();
  flush();
  beat();
}

// The arbitrator hears of the new nodelist by a new greeting. What it voted holds meanwhile. All members make
// a change in the same view, and views in which one can be made have growing sequences.
void NetDevice::configure(const membership::ClusterConfig& config) {
  const Settings before = std::exchange(greeting_, greeting_of(config, greeting_.life)).settings;
  greeting_.settings.changed = before.changed;
  if (greeting_.settings.rules.nodes != before.rules.nodes)
    greeting_.settings.changed = std::max(before.changed + 1, view_.id.sequence << kChangesOfAView);
  if (greeted_) hang_up(true);
  ports_.timers->cancel(connect_timer_);
  dial();
}

void NetDevice::counted(const membership::Quorum& quorum) {
  keeper_.counted(quorum.device_casts);
  flush();
}

void NetDevice::dial() {
  connect_timer_ = ports_.timers->after(options_.connect_timeout, [this] { failed(kNoAnswer); });
  Connection::Handler handler;
  handler.opened = [this] {
    wire::ToArbiter hello;
    write(greeting_, *hello.mutable_hello());
    connection_->send(hello);
  };
  handler.received = [this](const std::string& frame) { received(frame); };
  handler.closed = [this](const std::string& why) { failed(why); };
  connection_->open(std::move(handler));
}

std::string NetDevice::unreached() const {
  const bool lacks_tls = options_.tls != DeviceOptions::Tls::kOff && !connection_->encrypted();
  return fmt::format("Could not reach the quorum device at {}:{}: {}{}", options_.host, options_.port,
                     last_problem_,
                     lacks_tls ? ". This node has no certificates for it: copy them here, then run  crm "
                                 "cluster reload"
                               : "");
}

std::string NetDevice::problem() const {
  if (!greeted_ && !last_problem_.empty()) return unreached();
  if (!has_heuristics() || heuristics_.result() != Heuristics::kFailed) return {};
  return "the quorum device's heuristics fail on this node: " + heuristics_.failing();
}

void NetDevice::failed(const std::string& why) {
  if (std::exchange(last_problem_, why) != why) log_.warning("{}", unreached());
  // A connection that breaks once costs no vote: the next one is there before it lapses.
  const bool lasted = greeted_ && now() - welcomed_ >= kRetry;
  hang_up(lasted);
  connect_timer_ = ports_.timers->after(
      lasted ? kRetryAtOnce : std::min<Milliseconds>(kRetry, options_.timeout / 4), [this] { dial(); });
}

// If the next connection is made at once, a view waits for it, but no longer than for a silent arbitrator.
void NetDevice::hang_up(bool dials_at_once) {
  const Time unanswered_since = beats_.empty() ? now() : beats_.begin()->second;
  connection_->close();
  greeted_ = false;
  beats_.clear();
  ports_.timers->cancel(beat_timer_);
  ports_.timers->cancel(connect_timer_);
  keeper_.disconnected(now(), dials_at_once ? unanswered_since + kSilence : now());
  flush();
}

void NetDevice::received(const std::string& frame) {
  wire::FromArbiter message;
  if (!message.ParseFromString(frame)) return failed("it sent an invalid message");
  switch (message.body_case()) {
    case wire::FromArbiter::kWelcome:
      return welcomed();
    case wire::FromArbiter::kRefused:
      keeper_.refused(now());
      return failed(fmt::format("it refuses this node: {}", beginning(message.refused(), 200)));
    case wire::FromArbiter::kVote:
      return voted(message.vote());
    case wire::FromArbiter::kBeat: {
      const auto sent = beats_.find(message.beat().number());
      if (sent == beats_.end()) return;
      answered_ = now();
      keeper_.answered(now(), sent->second);
      beats_.erase(beats_.begin(), std::next(sent));
      break;
    }
    default:
      return;
  }
  flush();
}

void NetDevice::welcomed() {
  if (std::exchange(greeted_, true)) return;
  ports_.timers->cancel(connect_timer_);
  last_problem_.clear();
  log_.notice("Connected to the quorum device at {}:{}{}", options_.host, options_.port,
              connection_->encrypted() ? "" : ", without TLS");
  answered_ = welcomed_ = now();
  keeper_.connected(now());
  flush();
  if (has_heuristics() && examined_ == view_.id) heuristics_.refresh();
  beat();
}

void NetDevice::voted(const wire::Vote& vote) {
  const RingId ring = read(vote.ring());
  if (vote.after() == 0) {
    if (vote.casts() && ring == view_.id) rival_ = vote.rival();
    keeper_.vote(now(), ring, vote.casts());
    flush();
  } else if (ring == view_.id) {
    after_ = vote.after();
    say_(ring, {.after = after_});
  }
}

void NetDevice::beat() {
  if (!greeted_) return;
  if (answered_ + options_.timeout < now()) return failed("it sent nothing within the timeout");
  wire::ToArbiter message;
  message.mutable_beat()->set_number(next_beat_);
  beats_[next_beat_++] = now();
  connection_->send(message);
  if (after_ > 0) say_(view_.id, {.after = after_});  // It has not come about yet: a failed disk, perhaps.
  if (beats_.size() >= kUnanswered && beats_.begin()->second + kSilence < now()) {
    keeper_.unheard(now());
    flush();
  }
  ports_.timers->cancel(beat_timer_);
  const Milliseconds pace = options_.timeout / 10;
  beat_timer_ =
      ports_.timers->after(keeper_.waits() ? std::min(pace, kWaitingPace) : pace, [this] { beat(); });
}

// Heuristics first, where there are some; then the arbitrator hears of the new view. It does not wait for
// what hangs: it may be the last one's vote that keeps this node's services running.
void NetDevice::examine() {
  if (!has_heuristics()) {
    examined_ = view_.id;
    return;
  }
  heuristics_.refresh([this] { examined(); });
  ports_.timers->cancel(examination_timer_);
  examination_timer_ = ports_.timers->after(options_.heuristics.sync_timeout, [this] { examined(); });
}

void NetDevice::examined() {
  if (std::exchange(examined_, view_.id) == view_.id) return;
  ports_.timers->cancel(std::exchange(examination_timer_, 0));
  report();
}

void NetDevice::report() {
  if (!greeted_ || view_.members.empty()) return;
  Report r{greeting_.life.node, view_.id, {}, heuristics_.result(), keeper_.counts()};
  for (const NodeLife& life : view_.members) r.members.push_back(life.node);
  wire::ToArbiter message;
  write(r, *message.mutable_report());
  connection_->send(message);
  keeper_.reported(now());
}

void NetDevice::flush() {
  const VoteKeeper::Out out = keeper_.take();
  if (out.say && say_) {
    const auto holds = std::chrono::duration_cast<Milliseconds>(out.until - now());
    say_(out.ring, {.casts = *out.say,
                    .refuses = out.refuses,
                    .holds = *out.say ? std::max(holds, Milliseconds(1)) : Milliseconds(0),
                    .rival = *out.say ? rival_ : 0});
  }
  if (out.confirm && greeted_) {
    wire::ToArbiter message;
    write(*out.confirm, *message.mutable_released());
    connection_->send(message);
  }
  if (out.report && examined_ == view_.id) report();
  ports_.timers->cancel(lease_timer_);
  lease_timer_ = 0;
  if (const auto at = keeper_.deadline()) {
    lease_timer_ = ports_.timers->after(*at - now(), [this] {
      keeper_.advance(now());
      flush();
    });
  }
}

}  // namespace systole::qdevice
