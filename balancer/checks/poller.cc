#include "balancer/checks/poller.h"

#include <sys/epoll.h>
#include <sys/timerfd.h>

#include <array>
#include <cstring>

namespace systole::balancer::checks {

Result<void> Poller::open() {
  epoll_.reset(::epoll_create1(EPOLL_CLOEXEC));
  alarm_.reset(::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK));
  epoll_event event{.events = EPOLLIN, .data = {.u64 = 0}};
  if (!epoll_.open() || !alarm_.open() || ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, alarm_.get(), &event) != 0)
    return fail(Errc::kIo, "Could not set up health checks: {}", std::strerror(errno));
  return {};
}

void Poller::process() {
  std::array<epoll_event, 256> events;
  const int count = ::epoll_wait(epoll_.get(), events.data(), static_cast<int>(events.size()), 0);
  for (int i = 0; i < count; ++i) {
    const epoll_event& event = events[static_cast<std::size_t>(i)];
    const std::uint64_t id = event.data.u64;
    if (id == 0) alarm_time_ = Time::min();  // It stays readable until it is set again.
    if (auto found = watches_.find(id); found != watches_.end())
      Watch::Handler(found->second->handler_)(event.events);
  }
  const Time current = now();
  while (!timers_.empty() && timers_.begin()->first <= current) {
    Timer* timer = timers_.begin()->second;
    timer->cancel();
    const auto handler = timer->handler_;
    handler();
  }
  rearm();
}

void Poller::rearm() {
  std::optional<Time> next;
  if (!timers_.empty()) next = timers_.begin()->first;
  if (next == alarm_time_) return;
  alarm_time_ = next;
  const std::int64_t ns = next ? std::max<std::int64_t>(next->time_since_epoch().count(), 1) : 0;
  const itimerspec setting{.it_value = {.tv_sec = ns / 1'000'000'000, .tv_nsec = ns % 1'000'000'000}};
  ::timerfd_settime(alarm_.get(), TFD_TIMER_ABSTIME, &setting, nullptr);
}

void Timer::at(Time when) {
  cancel();
  position_ = poller_.timers_.emplace(when, this);
}

void Timer::cancel() {
  if (position_) poller_.timers_.erase(*position_);
  position_.reset();
}

bool Watch::set(int fd, std::uint32_t events) {
  if (fd == fd_ && events == events_) return true;
  if (fd != fd_) cancel();
  const bool added = fd_ < 0;
  if (added) id_ = ++poller_.last_watch_;
  epoll_event event{.events = events, .data = {.u64 = id_}};
  if (::epoll_ctl(poller_.epoll_.get(), added ? EPOLL_CTL_ADD : EPOLL_CTL_MOD, fd, &event) != 0) return false;
  poller_.watches_[id_] = this;
  fd_ = fd;
  events_ = events;
  return true;
}

void Watch::cancel() {
  if (fd_ < 0) return;
  ::epoll_ctl(poller_.epoll_.get(), EPOLL_CTL_DEL, fd_, nullptr);
  poller_.watches_.erase(id_);
  fd_ = -1;
}

}  // namespace systole::balancer::checks
