#include "balancer/checks/checker.h"

#include <sys/resource.h>

#include <array>
#include <csignal>
#include <list>

#include "balancer/checks/children.h"
#include "balancer/checks/curl.h"
#include "balancer/checks/probe.h"
#include "base/features.h"

namespace systole::balancer::checks {
namespace {

using namespace std::chrono_literals;

// Starts are rounded to this grid, so that one wake-up serves many checks.
constexpr Duration kStartGrid = 50ms;
// The longest gap between the first runs of new checks.
constexpr Duration kStartGap = 20ms;
constexpr Duration kShortageDelay = 500ms;
// A timeout that is noticed this late means that the director stalled, not the server.
constexpr Duration kStall = 1s;

// A check that needs no probe has the same result each time.
class FixedProbe final : public Probe {
 public:
  FixedProbe(Context& context, const Check& check, Outcome fixed)
      : Probe(context, check), fixed_(std::move(fixed)) {}

 private:
  void start() override { finish(fixed_); }
  Outcome fixed_;
};

ProbePtr make_probe(Context& context, const Check& check, CheckKind kind) {
  switch (kind) {
    case CheckKind::kOn:
      return std::make_unique<FixedProbe>(context, check, passed("Not checked; always up"));
    case CheckKind::kOff:
    case CheckKind::kOracle:
      break;
    case CheckKind::kConnect:
      return check.udp ? ping_probe(context, check) : connect_probe(context, check);
    case CheckKind::kPing:
      return ping_probe(context, check);
    case CheckKind::kUdp:
      return udp_probe(context, check);
    case CheckKind::kExternal:
      return external_probe(context, check);
    case CheckKind::kFile:
      return file_probe(context, check);
    case CheckKind::kDns:
      return dns_probe(context, check);
    case CheckKind::kFtp:
      return ftp_probe(context, check);
    case CheckKind::kHttp:
    case CheckKind::kHttpProxy:
      return http_probe(context, check);
    case CheckKind::kImap:
    case CheckKind::kNntp:
    case CheckKind::kPop:
    case CheckKind::kSmtp:
      return dialogue_probe(context, check);
    case CheckKind::kLdap:
      if constexpr (features::kLdap.built) return ldap_probe(context, check);
      break;
    case CheckKind::kMysql:
      if constexpr (features::kMysql.built) return mysql_probe(context, check);
      break;
    case CheckKind::kPgsql:
      if constexpr (features::kPgsql.built) return pgsql_probe(context, check);
      break;
    case CheckKind::kRadius:
      return radius_probe(context, check);
    case CheckKind::kRedis:
      return redis_probe(context, check);
    case CheckKind::kSimpleTcp:
      return check.udp ? simple_udp_probe(context, check) : simple_tcp_probe(context, check);
    case CheckKind::kSip:
      return sip_probe(context, check);
  }
  return std::make_unique<FixedProbe>(context, check, failed("Not checked; always down"));
}

class Schedule;

// Bounds the runs of one class of cost. Runs beyond the bound wait their turn.
struct Lane {
  std::size_t free = 0;
  std::list<Schedule*> waiting;
};

struct Shared {
  Context context;
  Logger log;
  Checker::OnResult on_result;
  Lane sockets, libraries, processes;
  std::optional<Time> last_shortage_warning;

  Lane& lane_for(const Check& check) {
    if (check.kind == CheckKind::kExternal) return processes;
    for (const CheckKind kind : {CheckKind::kDns, CheckKind::kFtp, CheckKind::kHttpProxy, CheckKind::kLdap,
                                 CheckKind::kMysql, CheckKind::kPgsql})
      if (check.kind == kind) return libraries;
    return check.tls ? libraries : sockets;
  }
};

// The runs of one check: when they start, how long they may take, and what is reported.
class Schedule {
 public:
  Schedule(Shared& shared, const Check& check, CheckId id)
      : shared_(shared),
        check_(check),
        id_(id),
        lane_(shared.lane_for(check)),
        valid_(validate_check(check)),
        timer_(shared.context.poller, [this] { probe_ ? conclude() : ask_to_start(); }) {}
  ~Schedule() {
    if (waiting_) lane_.waiting.erase(*waiting_);
    release();
  }
  CheckId id() const { return id_; }
  const Check& check() const { return check_; }

  void start_at(Time due) {
    due_ = due;
    const Duration grid = check_.interval >= 1s ? kStartGrid : Duration{1ms};
    timer_.at(due + grid - due.time_since_epoch() % grid);
  }

 private:
  void ask_to_start() {
    if (!has_turn_) {
      if (lane_.free == 0) {
        waiting_ = lane_.waiting.insert(lane_.waiting.end(), this);
        return;
      }
      --lane_.free;
      has_turn_ = true;
    }
    const bool only_connect = connects_left_ > 0;
    timeout_ = only_connect ? check_.connect_timeout : check_.timeout;
    deadline_ = Poller::now() + timeout_;
    timer_.at(deadline_);
    probe_ = valid_ ? make_probe(shared_.context, check_, only_connect ? CheckKind::kConnect : check_.kind)
                    : std::make_unique<FixedProbe>(shared_.context, check_, failed(valid_.error().message));
    probe_->run(timer_);
  }

  // Ends the run and passes its turn on.
  void release() {
    probe_.reset();
    if (!std::exchange(has_turn_, false)) return;
    if (lane_.waiting.empty()) {
      ++lane_.free;
      return;
    }
    Schedule* next = lane_.waiting.front();
    lane_.waiting.pop_front();
    next->waiting_.reset();
    next->has_turn_ = true;
    next->timer_.after(1ms);
  }

  Outcome timed_out() {
    const double seconds = static_cast<double>(timeout_.count()) / 1000;
    if (probe_->silence_passes()) return passed(fmt::format("No error within {:g} s", seconds));
    if (auto partial = probe_->outcome_so_far()) return *partial;
    // Only once in a row: a director that is always late must still notice dead servers.
    if (Poller::now() > deadline_ + kStall && !std::exchange(stalled_, true))
      return {{.reason = "The director stalled"}, true};
    return failed(fmt::format("Timed out after {:g} s", seconds));
  }

  void conclude() {
    const Outcome outcome = probe_->outcome() ? *probe_->outcome() : timed_out();
    release();
    if (outcome.shortage) return postpone(outcome.result.reason);
    stalled_ = false;
    const bool healthy = outcome.result.healthy;
    if (!healthy && !failing_ && retries_made_ < check_.retries) {
      ++retries_made_;
      shared_.log.debug("Retrying the check of {} port {}: {}", check_.address, check_.port,
                        outcome.result.reason);
      return timer_.after(check_.retry_delay);
    }
    retries_made_ = 0;
    failing_ = !healthy;
    // A server that failed returns only by a full check.
    if (!healthy)
      connects_left_ = 0;
    else
      connects_left_ = connects_left_ > 0 ? connects_left_ - 1 : check_.connects_between;

    const Duration interval = std::max<Duration>(check_.interval, 1ms);
    start_at(due_ + ((Poller::now() - due_) / interval + 1) * interval);
    shared_.on_result(id_, outcome.result);
  }

  void postpone(const std::string& reason) {
    const Time now = Poller::now();
    if (!shared_.last_shortage_warning || now > *shared_.last_shortage_warning + 1min) {
      shared_.last_shortage_warning = now;
      shared_.log.warning(
          "Could not run a health check on this host: {}. Servers keep their last state until it can run",
          reason);
    }
    timer_.after(std::min<Duration>(kShortageDelay, check_.interval));
  }

  Shared& shared_;
  const Check& check_;
  const CheckId id_;
  Lane& lane_;
  const Result<void> valid_;
  Timer timer_;  // Starts a run, or ends the one in progress.
  ProbePtr probe_;
  std::optional<std::list<Schedule*>::iterator> waiting_;
  Time due_, deadline_;
  Milliseconds timeout_{};
  std::uint32_t retries_made_ = 0, connects_left_ = 0;
  bool has_turn_ = false, failing_ = false, stalled_ = false;
};

std::size_t raise_descriptor_limit() {
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  const rlimit raised{limit.rlim_max, limit.rlim_max};
  return ::setrlimit(RLIMIT_NOFILE, &raised) == 0 ? limit.rlim_max : limit.rlim_cur;
}

class ConcurrentChecker final : public Checker {
 public:
  ConcurrentChecker(Logger log, OnResult on_result)
      : curl_(poller_),
        children_(poller_),
        shared_{{poller_, curl_, children_}, std::move(log), std::move(on_result)} {
    // A socket run takes one descriptor, the others up to three; an eighth is left for the director.
    const std::size_t descriptors = raise_descriptor_limit();
    shared_.sockets.free = std::clamp<std::size_t>(descriptors / 2, 1, 8192);
    shared_.libraries.free = std::clamp<std::size_t>(descriptors / 12, 1, 1024);
    shared_.processes.free = std::clamp<std::size_t>(descriptors / 24, 1, 256);
  }
  Result<void> open() { return poller_.open(); }

  std::vector<CheckId> set(const std::vector<const Check*>& checks) override {
    Schedules kept;
    std::vector<CheckId> ids;
    std::vector<Schedule*> added;
    for (const Check* check : checks) {
      auto position = kept.find(*check);
      if (position == kept.end()) {
        if (auto old = schedules_.extract(*check)) {
          position = kept.insert(std::move(old)).position;
        } else {
          position = kept.emplace(*check, nullptr).first;
          position->second = std::make_unique<Schedule>(shared_, position->first, ++last_id_);
          added.push_back(position->second.get());
        }
      }
      ids.push_back(position->second->id());
    }
    schedules_ = std::move(kept);
    shared_.context.patterns.clear();
    spread(added);
    poller_.rearm();
    return ids;
  }

  int descriptor() const override { return poller_.descriptor(); }
  void process() override { poller_.process(); }

 private:
  using Schedules = std::map<Check, std::unique_ptr<Schedule>>;

  static void spread(const std::vector<Schedule*>& added) {
    const Time now = Poller::now();
    const auto count = static_cast<std::int64_t>(added.size());
    std::int64_t index = 0;
    for (Schedule* schedule : added) {
      const Check& check = schedule->check();
      const Duration window = check.warmup.count() < 0 ? check.interval : check.warmup;
      schedule->start_at(now + std::min(window / count, kStartGap) * index++);
    }
  }

  Poller poller_;
  CurlMulti curl_;
  Children children_;
  Shared shared_;
  Schedules schedules_;
  CheckId last_id_ = 0;
};

Result<void> load_library_of(CheckKind kind) {
  switch (kind) {
    case CheckKind::kLdap:
      if constexpr (features::kLdap.built) return load_ldap_library();
      return features::left_out(features::kLdap);
    case CheckKind::kMysql:
      if constexpr (features::kMysql.built) return load_mysql_library();
      return features::left_out(features::kMysql);
    case CheckKind::kPgsql:
      if constexpr (features::kPgsql.built) return load_pgsql_library();
      return features::left_out(features::kPgsql);
    default:
      return {};
  }
}

bool uses_receive(CheckKind kind) {
  return kind == CheckKind::kDns || kind == CheckKind::kFtp || kind == CheckKind::kLdap ||
         kind == CheckKind::kSimpleTcp;
}

}  // namespace
}  // namespace systole::balancer::checks

namespace systole::balancer {

Result<void> validate_check(const Check& check) {
  if (auto loaded = checks::load_library_of(check.kind); !loaded) return loaded;
  if (checks::uses_receive(check.kind))
    if (auto pattern = checks::compile_pattern(check.receive); !pattern) return fail(pattern.error());
  switch (check.kind) {
    case CheckKind::kOracle:
      return fail(
          Errc::kUnsupported,
          "The oracle check is not supported; use checktype=external with a script, or checktype=connect");
    case CheckKind::kDns:
      return checks::validate_dns(check);
    case CheckKind::kHttp:
    case CheckKind::kHttpProxy:
      return checks::validate_http(check);
    case CheckKind::kExternal:
      return checks::validate_external(check);
    case CheckKind::kMysql:
    case CheckKind::kPgsql:
      if (check.login.empty() || check.request.empty())
        return fail(Errc::kInvalidConfig,
                    "A database check needs a login and a request, such as \"SELECT 1\"");
      return {};
    case CheckKind::kRadius:
      if (check.login.empty() || check.login.size() > 253 || check.password.size() > 128)
        return fail(Errc::kInvalidConfig,
                    "A RADIUS check needs a login of 1 to 253 bytes and a password of at most 128");
      return {};
    default:
      return {};
  }
}

Result<std::unique_ptr<Checker>> Checker::create(Logger log, OnResult on_result) {
  std::signal(SIGPIPE, SIG_IGN);
  auto checker = std::make_unique<checks::ConcurrentChecker>(std::move(log), std::move(on_result));
  if (auto opened = checker->open(); !opened) return fail(opened.error());
  return std::unique_ptr<Checker>(std::move(checker));
}

}  // namespace systole::balancer
