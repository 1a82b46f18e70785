// One member's share of one ring's flow control. The token carries the window and the ring's totals; this
// class keeps what this member added to them, so that it can replace its part at the next visit.
#pragma once

#include <algorithm>

#include "base/check.h"
#include "base/time.h"
#include "membership/totem/packet_store.h"
#include "membership/wire.h"

namespace systole::membership {

class FlowControl {
 public:
  static constexpr std::uint64_t kMaxUnacknowledged =
      PacketStore::kWindow / 2;  // Packets between aru and seq.

  struct Limits {
    unsigned window_size;   // The window does not shrink below this.
    unsigned max_messages;  // Of window_size, in one visit while others wait.
  };

  unsigned window() const { return window_; }
  unsigned sent_in_visit() const { return visit_sent_; }
  bool reported_backlog() const { return sent_backlog_ > 0; }

  // A visit may have several passes, if the token lingers.
  void begin_visit(Token& token, Limits limits) {
    visit_sent_ = 0;
    if (token.window == 0) token.window = static_cast<std::uint16_t>(std::min(limits.window_size, 4096U));
    window_ = token.window;
  }

  // How many packets this visit may send: the window, shared by backlog if `fair`. Never so many that the
  // sequence would pass `last_seq`. At least one otherwise, or members that were idle would never get a turn.
  unsigned allowance(const Token& token, Limits limits, std::uint64_t backlog, bool fair,
                     std::uint64_t last_seq) const {
    const std::uint64_t outstanding = token.seq - std::min(token.seq, token.aru);
    if (outstanding >= kMaxUnacknowledged) return 0;
    const unsigned others_sent = token.fcc - std::min(token.fcc, sent_packets_);
    unsigned allowed = std::max(1U, window_ - std::min(window_, others_sent));
    const std::uint64_t others = token.backlog - std::min(token.backlog, sent_backlog_);
    if (fair && others > 0) {
      unsigned most = std::max(1U, window_ * limits.max_messages / std::max(1U, limits.window_size));
      if (others + backlog > window_)
        most = std::min(most, std::max(1U, static_cast<unsigned>(window_ * backlog / (others + backlog))));
      allowed = std::min(allowed, most);
    }
    return static_cast<unsigned>(std::min<std::uint64_t>(
        {allowed, kMaxUnacknowledged - outstanding, last_seq - std::min(last_seq, token.seq)}));
  }

  void count_sent(unsigned packets) { visit_sent_ += packets; }

  // This member lacks packets: halves the window, at most once in `pause`.
  void shrink(Token& token, Limits limits, Time now, Duration pause) {
    if (now - shrunk_at_ <= pause) return;
    token.window = static_cast<std::uint16_t>(
        std::max<unsigned>(token.window / 2, std::min<unsigned>(token.window, limits.window_size)));
    shrunk_at_ = now;
  }

  // Replaces this member's part of the token's totals.
  void report(Token& token, std::uint32_t backlog) {
    token.fcc = token.fcc - std::min(token.fcc, sent_packets_) + visit_sent_;
    sent_packets_ = visit_sent_;
    token.backlog = token.backlog - std::min(token.backlog, sent_backlog_) + backlog;
    sent_backlog_ = backlog;
  }

  // The representative widens the window while three quarters of it are used.
  static void grow(Token& token, Limits limits) {
    constexpr unsigned kMostGrowth = 16;
    if (4 * token.fcc < 3 * token.window) return;
    const unsigned most = std::min<unsigned>(kMostGrowth * limits.window_size, kMaxUnacknowledged / 2);
    token.window =
        static_cast<std::uint16_t>(std::min(token.window + token.window / 4 + 1U, std::max(most, 1U)));
    check(token.window > 0, "a window that has grown admits a packet");
  }

 private:
  unsigned window_ = 0;             // Of the last token.
  std::uint32_t visit_sent_ = 0;    // Packets in this visit.
  std::uint32_t sent_packets_ = 0;  // This member's part of Token::fcc.
  std::uint32_t sent_backlog_ = 0;  // Its part of Token::backlog.
  Time shrunk_at_;
};

}  // namespace systole::membership
