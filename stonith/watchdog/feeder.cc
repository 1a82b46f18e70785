#include "stonith/watchdog/feeder.h"

#include <algorithm>
#include <utility>

namespace systole::stonith {
namespace {

constexpr Seconds kArmAgainAfter{5};
// After its timeout, until a watchdog has failed its test.
constexpr Seconds kTestTolerance{1};
// The daemon's own reset stays within the promise, whose notice time is longer than this.
constexpr Seconds kBackupDelay{2};

double in_seconds(Milliseconds time) { return std::chrono::duration<double>(time).count(); }

}  // namespace

void Feeder::on_contact(Time sent) {
  contact_ = std::max(sent, contact_.value_or(sent));
  if (!published_since_ || sent <= *published_since_) return;
  binding_ = promise_ ? std::optional(promise_->notice) : std::nullopt;
}

void Feeder::set_published(bool published) {
  if (!published) published_since_.reset();
  if (published && !published_since_) published_since_ = clock_.now();
}

void Feeder::step() {
  if (doomed_ || (test_ends_ && clock_.now() < *test_ends_)) return;
  if (std::exchange(test_ends_, std::nullopt)) {
    failed_test_ = true;
    log_.error("The watchdog has not reset this node in a test; feeding it again");
  }
  if (!terms_) problem_.clear();
  if (!terms_ || refused_limit_ != terms_->limit) refused_limit_.reset();
  if (terms_ && !armed()) arm();
  make_promise();
  if (armed() && !binding_ && !unstoppable_) disarm();
  if (armed()) feed();
}

// Opening the device feeds it, so it takes fresh contact like any other feeding.
void Feeder::arm() {
  const Time now = clock_.now();
  if (!contact_ || now - *contact_ > 2 * kProbeInterval || now < next_attempt_ || refused_limit_) return;
  const auto hardware = device_->arm();
  if (!hardware) {
    next_attempt_ = now + kArmAgainAfter;
    return complain(hardware.error().message);
  }
  hardware_ = *hardware;
  if (hardware->pretimeout == Milliseconds()) return;
  if (hardware->survival() >= kLeastSurvival || !device_->drop_pretimeout()) {
    return log_.notice("The watchdog has a pretimeout of {} s, so it may end this node {} s after a feeding",
                       in_seconds(hardware->pretimeout), in_seconds(hardware->survival()));
  }
  hardware_->pretimeout = {};
  log_.warning(
      "Switched the watchdog's pretimeout of {} s off, because it leaves too little of the timeout of {} s",
      in_seconds(hardware->pretimeout), in_seconds(hardware->timeout));
}

void Feeder::make_promise() {
  std::optional<Promise> promise;
  if (terms_ && armed() && hardware_->timeout >= terms_->limit) {
    refused_limit_ = terms_->limit;
    complain(fmt::format(
        "its hardware timeout of {} s is not shorter than stonith-watchdog-timeout ({} s); raise that "
        "property or lower SBD_WATCHDOG_TIMEOUT",
        in_seconds(hardware_->timeout), in_seconds(terms_->limit)));
  } else if (terms_ && armed()) {
    promise = Promise{incarnation_, notice_time(terms_->pause, hardware_->survival()), hardware_->timeout};
    binding_ = std::min(promise->notice, binding_.value_or(promise->notice));
    problem_.clear();
  }
  if (std::exchange(promise_, promise) == promise) return;
  published_since_.reset();
  if (!promise) return;
  log_.notice(
      "Watchdog armed with a timeout of {} s; if this node is lost, the others wait {} s for its reset",
      in_seconds(promise->hardware), in_seconds(std::max(promise->reset_within(), terms_->limit)));
}

void Feeder::feed() {
  const bool allowed = !binding_ || (contact_ && clock_.now() - *contact_ <= *binding_);
  if (allowed) device_->feed();
  if (std::exchange(starving_, !allowed) == !allowed) return;
  if (allowed) return log_.notice("Contact with a quorate partition is back; feeding the watchdog again");
  log_.log(contact_ ? systole::Level::kWarning : systole::Level::kCritical,
           "{}: the watchdog resets this node unless that ends within {} s",
           contact_ ? "The ring delivers no messages" : "This node has no quorum",
           in_seconds(hardware_->survival()));
}

void Feeder::disarm() {
  if (const auto stopped = device_->disarm(); !stopped) {
    unstoppable_ = true;
    return log_.error("Could not disarm the watchdog: {}. This node is reset when the daemon ends",
                      stopped.error().message);
  }
  hardware_.reset();
  starving_ = false;
  log_.notice("Watchdog disarmed");
}

bool Feeder::reset_node() {
  doomed_ = armed();
  return doomed_;
}

bool Feeder::begin_test() {
  if (!armed() || doomed_ || starving_ || test_ends_ || !contact_ ||
      clock_.now() - *contact_ > 2 * kProbeInterval)
    return false;
  device_->feed_for_test(kBackupDelay);
  test_ends_ = clock_.now() + hardware_->timeout + kTestTolerance;
  return true;
}

void Feeder::leave(bool harmless) {
  if (!armed() || std::exchange(doomed_, true)) return;
  if (harmless) return disarm();
  log_.critical("Resources may still be active here: the watchdog stays armed and resets this node");
}

void Feeder::complain(std::string problem) {
  if (problem == problem_) return;
  problem_ = std::move(problem);
  log_.error("This node cannot be fenced by its watchdog: {}", problem_);
}

}  // namespace systole::stonith
