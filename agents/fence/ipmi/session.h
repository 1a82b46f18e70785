// An authenticated session with a BMC, in IPMI 2.0 (lanplus) or 1.5.
#pragma once

#include <optional>

#include "agents/fence/ipmi/link.h"
#include "agents/fence/ipmi/packet.h"

namespace systole::fence::ipmi {

struct Login {
  std::string user, password;
  Bytes kg;  // The BMC key of IPMI 2.0, or empty.
  std::uint8_t privilege = 4;
  std::optional<bool> lanplus;      // Unset: 2.0 if the BMC has it.
  std::vector<CipherSuite> suites;  // In order of preference.
  AuthType auth = AuthType::kMd5;
  Milliseconds limit{};  // For each answer.
};

// What messages to the BMC are wrapped in. Checks the session id and sequence number of each answer.
struct Channel {
  Bytes wrap(Bytes message);
  Result<Bytes> unwrap(ByteView datagram);

  LanKey lan;
  std::optional<SessionKeys> keys;  // Set in IPMI 2.0.
  std::uint32_t bmc_session = 0, own_session = 0;
  std::uint32_t next_sequence = 0;             // 0 outside a session.
  std::optional<std::uint32_t> last_received;  // Unset until a sequence number is known.
};

// What to check if a login fails: `remedy`, unless the BMC had no free session.
inline std::string_view login_remedy(const Error& cause, std::string_view remedy) {
  return cause.code == Errc::kUnavailable ? "the BMC, and which other programs are logged in to it" : remedy;
}
// The RAKP handshake of IPMI 2.0. It sets `channel` as soon as the BMC may have opened the session, so also
// before some failures. kUnavailable: the BMC has no free session.
Result<void> open_lanplus(Link& link, const Login& login, Trace& trace, Channel& channel);

class Session {
 public:
  Session(Link& link, Trace& trace) : link_(link), trace_(trace) {}
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  ~Session() { close(channel_); }

  Result<void> open(const Login& login);
  // The response's data, of `least` bytes or more. kConflict: the BMC rejected the command.
  Result<Bytes> call(const Request& request, std::size_t least, Milliseconds limit);

 private:
  // The data of the responses to all copies that the BMC has carried out, the latest last. At least one.
  Result<std::vector<Bytes>> call_for_all(const Request& request, std::size_t least, Milliseconds limit);
  Result<Bytes> capabilities(const Login& login);
  Result<void> log_in(const Login& login, ByteView offer);
  Result<void> open_lan(const Login& login, std::uint8_t offered);
  // Logs out, because a BMC has only a few session slots.
  void close(Channel& channel);
  std::uint8_t next_number() { return number_ = static_cast<std::uint8_t>((number_ + 1) % 64); }

  Link& link_;
  Trace& trace_;
  Channel channel_;
  std::uint8_t number_ = 0;
};

}  // namespace systole::fence::ipmi
