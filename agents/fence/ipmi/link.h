// Request and answer over UDP, with retransmission.
#pragma once

#include <functional>

#include "agents/fence/protocol/host.h"
#include "base/bytes.h"
#include "base/os/fd.h"

namespace systole::fence::ipmi {

class Link {
 public:
  Link(Trace& trace, Milliseconds longest_interval) : trace_(trace), longest_interval_(longest_interval) {}

  Result<void> connect(const Endpoint& endpoint);
  // Sends what `build` returns, again and again, until `accept` takes a datagram. A datagram that it rejects
  // is dropped: it may be a late answer, or come from somebody else. kTimeout, kUnavailable.
  Result<void> exchange(const std::function<Bytes()>& build,
                        const std::function<Result<void>(ByteView)>& accept, Milliseconds limit);
  // Without waiting for an answer.
  void send(ByteView datagram);

 private:
  Trace& trace_;
  Milliseconds longest_interval_;
  Fd socket_;
};

}  // namespace systole::fence::ipmi
