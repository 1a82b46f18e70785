#include "lrmd/watch/passing_failures.h"

#include <limits>

#include "base/text.h"
#include "lrmd/health_check.h"
#include "lrmd/watch/watching_agents.h"

namespace systole::lrmd {
namespace {

constexpr Duration kGatherReviews = Milliseconds(250);
// A failure is counted a moment after it happens, and a node's counts are missing while it joins.
constexpr Duration kUncounted = Seconds(60);

Duration doubled(Duration first, std::size_t times, Duration most) {
  for (; times > 0 && first < most; --times) first *= 2;
  return std::min(first, most);
}

}  // namespace

PassingFailures::PassingFailures(Ports ports, Logger log, const Paths& paths, Cluster cluster)
    : ports_(ports),
      log_(std::move(log)),
      path_(paths.run + "/obstacles"),
      cluster_(std::move(cluster)),
      watch_(ports, log_, address_program(paths),
             "an address that lacked a carrier or was in use needs a cleanup"),
      review_(*ports.timers) {
  load();
}

PassingFailures::Blocked& PassingFailures::blocked(const std::string& resource) {
  Blocked& found = resources_[resource];
  if (found.key == 0) found.key = ++last_key_;
  return found;
}

void PassingFailures::on_failure(const Counter& counter, const std::string& obstacle) {
  if (obstacle.empty() && !resources_.contains(counter.resource)) return;
  Blocked& entry = blocked(counter.resource);
  if (!obstacle.empty()) {
    entry.obstacle = obstacle;
    entry.shares.try_emplace(counter, Share{std::numeric_limits<int>::max()});
  } else if (counter.task == "start") {
    // A single failed start counts as infinitely many, so none can be told apart.
    entry.shares.erase(counter);
  }
  if (const auto share = entry.shares.find(counter); share != entry.shares.end()) {
    const int others = std::min(share->second.others, cluster_.count(counter));
    share->second = {others + (obstacle.empty() ? 1 : 0)};
  }
  store();
  on_change();
}

void PassingFailures::on_change() {
  if (!resources_.empty() && !review_.pending()) review_.start(kGatherReviews, [this] { review(); });
}

// Whether an obstacle still adds to a fail count. Forgets the failures that something else has cleared.
bool PassingFailures::review_shares(Blocked& blocked) {
  const Time now = ports_.clock->now();
  bool counts = false;
  for (auto& [counter, share] : blocked.shares) {
    const bool adds = cluster_.count(counter) > share.others;
    share.uncounted = adds ? std::nullopt : std::optional(share.uncounted.value_or(now));
    counts |= adds;
  }
  const auto was_cleared = [&](const auto& each) {
    return now - each.second.uncounted.value_or(now) > kUncounted;
  };
  if (std::erase_if(blocked.shares, was_cleared) > 0) store();
  std::erase_if(blocked.returns, [&](Time at) { return now - at > kMemory; });
  return counts;
}

void PassingFailures::review() {
  std::optional<std::set<std::string>> running;
  for (auto& [resource, entry] : resources_) {
    if (const bool counts = review_shares(entry); !counts || entry.obstacle == kFailedCheck) {
      watch_.remove(entry.key);
      entry.watched.clear();
      if (counts) passed(resource);  // Only a file of release 0.4.0 names that obstacle.
      continue;
    }
    if (!entry.returns.empty() && !running) running = cluster_.running();
    const bool waits = !entry.returns.empty() && running->contains(resource);
    const Duration steady = waits ? doubled(kSteadyAgain, entry.returns.size() - 1, kSteadyMost) : kSteady;
    const std::string subject = fmt::format("{}{}{}", entry.obstacle, kSteadyField, to_ms(steady));
    if (std::exchange(entry.watched, subject) == subject) continue;
    if (waits)
      log_.notice("{} has failed here again; its failure is cleared when the cause has been gone for {} s",
                  resource, steady / Seconds(1));
    watch_.add(entry.key, subject, [this, name = resource] {
      log_.notice("The cause of the failure of {} on this node has passed; clearing that failure", name);
      passed(name);
    });
  }
  std::erase_if(resources_,
                [](const auto& each) { return each.second.shares.empty() && each.second.returns.empty(); });
}

void PassingFailures::passed(const std::string& resource) {
  Blocked& entry = resources_.at(resource);
  entry.watched.clear();
  entry.returns.push_back(ports_.clock->now());
  for (const auto& [counter, share] : std::map(entry.shares)) {
    if (cluster_.count(counter) <= share.others) continue;
    const auto done = [this, alive = alive_.watch(), cleared = counter](const Result<void>& set) {
      if (!alive) return;
      if (!set) {
        log_.warning("The failure of {} was not cleared, and that is tried again: {}", cleared.resource,
                     set.error().message);
        return on_change();
      }
      blocked(cleared.resource).shares.erase(cleared);
      store();
    };
    cluster_.set_count(counter, share.others, done);
  }
}

// Each line has the resource, the task, the interval, Share::others and the obstacle, with tabs between them.
void PassingFailures::load() {
  const Bytes content = ports_.files->read(path_).value_or(Bytes());
  for (const std::string& line : split(std::string(content.begin(), content.end()), "\n")) {
    const std::vector<std::string> fields = split(line, "\t");
    if (fields.size() != 5) continue;
    Blocked& entry = blocked(fields[0]);
    entry.obstacle = fields[4];
    entry.shares[{fields[0], fields[1], Milliseconds(leading_number<std::int64_t>(fields[2]))}] = {
        leading_number<int>(fields[3])};
  }
}

void PassingFailures::store() {
  std::string text;
  for (const auto& [resource, entry] : resources_)
    for (const auto& [counter, share] : entry.shares)
      text += fmt::format("{}\t{}\t{}\t{}\t{}\n", resource, counter.task, counter.interval.count(),
                          share.others, entry.obstacle);
  const auto stored =
      text.empty() ? ports_.files->remove(path_) : ports_.files->write_atomic(path_, as_bytes(text), 0600);
  if (!stored && stored.error().code != Errc::kNotFound)
    log_.warning("After a restart of the daemon, failed resources may need a cleanup: {}",
                 stored.error().message);
}

}  // namespace systole::lrmd
