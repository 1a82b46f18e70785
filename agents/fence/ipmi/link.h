// Request and answer over UDP, with retransmission.
//
// A slow BMC cannot be told from a lost packet, so it gets a request more than once, and may act on each
// copy.
#pragma once

#include <functional>

#include "agents/fence/protocol/host.h"
#include "agents/fence/protocol/termination.h"
#include "base/bytes.h"
#include "base/os/fd.h"

namespace systole::fence::ipmi {

struct Question {
  // The next copy of the request.
  std::function<Bytes()> build;
  // Takes an answer, and says to which copy it belongs, counted from 0. A datagram that it rejects is
  // dropped: it may be a late answer, or come from somebody else.
  std::function<Result<std::size_t>(ByteView)> accept;
  // The answer tells how to free a session slot, so it is awaited even after a signal.
  bool takes_slot = false;
};

class Link {
 public:
  Link(Trace& trace, Termination& termination, Milliseconds longest_interval)
      : trace_(trace), termination_(termination), longest_interval_(longest_interval) {}

  Result<void> connect(const Endpoint& endpoint);
  // Sends copies until one is answered. If that is not the last, the BMC is slow, and the answers to the
  // later ones are awaited too. The BMC's slowest answer so far is added to `limit`. kTimeout, kUnavailable,
  // kCancelled.
  Result<void> exchange(const Question& question, Milliseconds limit);
  // For a request whose answer is not worth a wait: it is sent once more unless that comes at once.
  void take_leave(const Question& question);
  // Without waiting for an answer.
  void send(ByteView datagram);

  // Whether a request has been sent more than once since the last call.
  bool take_repeated() { return std::exchange(repeated_, false); }
  Result<void> pause(Duration time) { return termination_.pause(time); }

 private:
  // Empty if none has come by then. kUnavailable.
  Result<Bytes> receive(Time until);
  // How long an answer may take before the request counts as lost.
  Duration patience() const;
  void await_later_copies(const Question& question, std::size_t answered, std::size_t copies);

  Trace& trace_;
  Termination& termination_;
  Milliseconds longest_interval_;
  Duration slowest_{};
  bool repeated_ = false;
  Fd socket_;
};

}  // namespace systole::fence::ipmi
