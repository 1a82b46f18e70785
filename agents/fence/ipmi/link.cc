#include "agents/fence/ipmi/link.h"

#include <sys/socket.h>

#include <algorithm>
#include <cstring>

#include "base/os/addresses.h"

namespace systole::fence::ipmi {
namespace {

constexpr Milliseconds kFirstInterval{500}, kShortestInterval{50}, kLeaveLimit{100};
constexpr std::size_t kLargestDatagram = 1024;

auto unreachable() { return fail(Errc::kUnavailable, "the BMC is unreachable ({})", std::strerror(errno)); }

}  // namespace

Result<void> Link::connect(const Endpoint& endpoint) {
  const auto bmc = resolve_numeric(endpoint.address, static_cast<std::uint16_t>(endpoint.port));
  if (!bmc) return fail(Errc::kIo, "{}", bmc.error().message);
  socket_.reset(::socket(bmc->family(), SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket_.open() || ::connect(socket_.get(), bmc->get(), bmc->size()) != 0) return unreachable();
  return {};
}

void Link::send(ByteView datagram) { (void)::send(socket_.get(), datagram.data(), datagram.size(), 0); }

Result<Bytes> Link::receive(Time until) {
  if (!termination_.wait_for(socket_.get(), until - monotonic_now())) return Bytes();
  Bytes datagram(kLargestDatagram);
  const ssize_t size = ::recv(socket_.get(), datagram.data(), datagram.size(), 0);
  if (size < 0 && errno != EAGAIN && errno != EINTR) return unreachable();
  datagram.resize(size < 0 ? 0 : static_cast<std::size_t>(size));
  return datagram;
}

Duration Link::patience() const {
  return std::max<Duration>(std::clamp(longest_interval_, kShortestInterval, kFirstInterval),
                            slowest_ * 3 / 2);
}

Result<void> Link::exchange(const Question& question, Milliseconds limit) {
  const Time end = monotonic_now() + limit + slowest_;
  const Duration longest = std::max<Duration>(longest_interval_, patience());
  Duration interval = patience();
  std::vector<Time> sent;
  std::string dropped;
  for (Time now = monotonic_now(), resend = now; now < end; now = monotonic_now()) {
    if (auto going = termination_.check(); !going) {
      if (sent.empty() || !question.takes_slot) return going;
      resend = end;
    }
    if (now >= resend) {
      repeated_ = repeated_ || !sent.empty();
      send(question.build());
      sent.push_back(now);
      resend = now + interval;
      interval = std::min(interval * 2, longest);
    }
    const auto datagram = receive(std::min(resend, end));
    if (!datagram) return fail(datagram.error());
    if (datagram->empty()) continue;
    const auto copy = question.accept(*datagram);
    if (copy) {
      slowest_ = std::max(slowest_, monotonic_now() - sent[*copy]);
      await_later_copies(question, *copy, sent.size());
      return {};
    }
    dropped = copy.error().message;
    trace_.note("Dropped a packet that " + dropped);
  }
  if (dropped.empty()) return fail(Errc::kTimeout, "no answer within {}", seconds_text(limit));
  return fail(Errc::kTimeout, "no valid answer within {} (the last packet {})", seconds_text(limit), dropped);
}

void Link::await_later_copies(const Question& question, std::size_t answered, std::size_t copies) {
  if (answered + 1 < copies) trace_.note("The BMC is slow. Waiting for its answer to the repeated request");
  for (Time end = monotonic_now() + patience(); answered + 1 < copies && monotonic_now() < end;) {
    if (!question.takes_slot && !termination_.check()) return;
    const auto datagram = receive(end);
    if (!datagram) return;
    if (const auto copy = question.accept(*datagram); copy && *copy > answered) {
      answered = *copy;
      end = monotonic_now() + patience();
    }
  }
}

void Link::take_leave(const Question& question) {
  send(question.build());
  for (const Time end = monotonic_now() + kLeaveLimit; monotonic_now() < end;)
    if (const auto datagram = receive(end); !datagram || question.accept(*datagram)) return;
  send(question.build());
}

}  // namespace systole::fence::ipmi
