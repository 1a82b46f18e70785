#include "web/console/feed.h"

#include <algorithm>

namespace systole::web {
namespace {

constexpr Duration kShortestRest = Milliseconds(20);
constexpr Duration kLongestRest = Seconds(1);

}  // namespace

void Feed::Audience::publish(const Event& event) {
  latest = event;
  for (const auto& reader : readers) reader->send(event);
}

Feed::Feed(Overview overview, Duration refresh)
    : overview_(std::move(overview)),
      refresh_(refresh),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

void Feed::join(const std::string& user, std::shared_ptr<Exchange> reader) {
  const std::lock_guard lock(mutex_);
  drop_closed_readers();
  Audience& audience = audiences_[user];
  if (const Event& first = problem_ ? problem_ : audience.latest) reader->send(first);
  audience.readers.push_back(std::move(reader));
  wake_.notify_all();
}

bool Feed::has_readers() {
  const std::lock_guard lock(mutex_);
  drop_closed_readers();
  return !audiences_.empty();
}

bool Feed::wait_for_readers(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  drop_closed_readers();
  return wake_.wait(lock, stop, [this] { return !audiences_.empty(); }) && !stop.stop_requested();
}

void Feed::changed() {
  const std::lock_guard lock(mutex_);
  problem_.reset();
  for (auto& entry : audiences_) entry.second.stale = true;
  wake_.notify_all();
}

void Feed::unreachable(const Error& error) {
  const Event problem = make_event("problem", error_response(503, "unavailable", error.message).body);
  const std::lock_guard lock(mutex_);
  if (problem_ && *problem_ == *problem) return;
  problem_ = problem;
  for (auto& entry : audiences_) entry.second.publish(problem);
}

// Resting as long as a round took merges bursts of changes, and leaves the daemon at least half of its time.
void Feed::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    const std::vector<std::string> users = wait_for_stale_users(stop);
    const Time began = std::chrono::steady_clock::now();
    for (const std::string& user : users) update(user);
    const Duration took = std::chrono::steady_clock::now() - began;
    std::this_thread::sleep_for(std::clamp(took, kShortestRest, kLongestRest));
  }
}

std::vector<std::string> Feed::wait_for_stale_users(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  const bool some_stale = wake_.wait_for(lock, stop, refresh_, [this] {
    return !problem_ && std::any_of(audiences_.begin(), audiences_.end(),
                                    [](const auto& entry) { return entry.second.stale; });
  });
  drop_closed_readers();
  std::vector<std::string> users;
  if (problem_ || stop.stop_requested()) return users;
  for (auto& [user, audience] : audiences_)
    if (std::exchange(audience.stale, false) || !some_stale) users.push_back(user);
  return users;
}

void Feed::update(const std::string& user) {
  const Response response = overview_(user);
  const Event event = make_event(response.status == 200 ? "overview" : "problem", response.body);
  const std::lock_guard lock(mutex_);
  const auto audience = audiences_.find(user);
  if (!problem_ && audience != audiences_.end()) audience->second.publish(event);
}

void Feed::drop_closed_readers() {
  for (auto& entry : audiences_)
    std::erase_if(entry.second.readers, [](const auto& reader) { return !reader->open(); });
  std::erase_if(audiences_, [](const auto& entry) { return entry.second.readers.empty(); });
  if (audiences_.empty()) problem_.reset();  // Nobody watches the daemon now, so it would get out of date.
}

}  // namespace systole::web
