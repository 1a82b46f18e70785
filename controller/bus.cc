#include "controller/bus.h"

#include <zlib.h>

namespace systole::controller {
namespace {

constexpr std::uint8_t kCompressed = 128;
constexpr std::size_t kHeader = 5;

// Unchanged where nothing is gained.
Bytes compress(Bytes message) {
  uLongf size = compressBound(static_cast<uLong>(message.size() - 1));
  Bytes out(kHeader + size);
  if (compress2(out.data() + kHeader, &size, message.data() + 1, static_cast<uLong>(message.size() - 1),
                Z_BEST_SPEED) != Z_OK ||
      kHeader + size >= message.size()) {
    return message;
  }
  out.resize(kHeader + size);
  out[0] = message[0] | kCompressed;
  for (std::size_t i = 0; i < 4; ++i) out[1 + i] = static_cast<std::uint8_t>((message.size() - 1) >> (8 * i));
  return out;
}

}  // namespace

std::optional<Bytes> Bus::expand(ByteView message) {
  if (message.size() < kHeader || (message[0] & kCompressed) == 0) return {};
  std::size_t size = 0;
  for (std::size_t i = 0; i < 4; ++i) size |= static_cast<std::size_t>(message[1 + i]) << (8 * i);
  if (size > membership::Membership::kMaxMessage) return {};
  Bytes out(1 + size);
  out[0] = message[0] & ~kCompressed;
  auto expanded = static_cast<uLongf>(size);
  if (uncompress(out.data() + 1, &expanded, message.data() + kHeader,
                 static_cast<uLong>(message.size() - kHeader)) != Z_OK ||
      expanded != size) {
    return {};
  }
  return out;
}

Result<void> Bus::multicast(Channel channel, Bytes message, membership::Delivery delivery) {
  if (message.size() >= membership::Membership::kMaxMessage) {
    return fail(Errc::kInvalidArgument, "a message of {} bytes is too long for the ring", message.size());
  }
  if (waiting_bytes_ + message.size() > kWaiting) {
    return fail(Errc::kUnavailable, "{} bytes are already queued for the ring", waiting_bytes_);
  }
  message.insert(message.begin(), static_cast<std::uint8_t>(channel));
  if (message.size() > kLong) message = compress(std::move(message));
  waiting_bytes_ += message.size();
  waiting_.push_back({std::move(message), delivery});
  on_space();
  return {};
}

void Bus::on_space() {
  while (!waiting_.empty()) {
    const std::size_t size = waiting_.front().bytes.size();
    // A copy: the ring keeps nothing of what it refuses.
    const auto sent = membership_.multicast(waiting_.front().bytes, waiting_.front().delivery);
    if (!sent && sent.error().code == Errc::kUnavailable) return;
    if (!sent) log_.error("a message of {} bytes cannot be sent: {}", size, sent.error().message);
    waiting_bytes_ -= size;
    waiting_.pop_front();
  }
}

void Bus::tell(Channel channel, NodeId member, Bytes message) {
  message.insert(message.begin(), static_cast<std::uint8_t>(channel));
  membership_.tell(member, std::move(message));
}

void Bus::on_told(NodeId sender, ByteView message) {
  if (message.empty()) return;
  const auto receiver = told_.find(static_cast<Channel>(message[0]));
  if (receiver != told_.end()) receiver->second(sender, message.subspan(1));
}

void Bus::on_message(NodeId sender, ByteView message) {
  if (message.empty()) return;
  if (const auto expanded = expand(message)) return on_message(sender, *expanded);
  const auto receiver = receivers_.find(static_cast<Channel>(message[0]));
  if (receiver == receivers_.end()) {
    log_.warning("node {} sent a message on channel {}, which this version does not know", raw(sender),
                 message[0]);
    return;
  }
  receiver->second(sender, message.subspan(1));
}

}  // namespace systole::controller
