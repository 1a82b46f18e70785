#include "agents/fence/ipmi/session.h"

#include <algorithm>
#include <array>

namespace systole::fence::ipmi {
namespace {

constexpr std::uint8_t kApplication = 0x06;
constexpr std::uint8_t kGetCapabilities = 0x38, kGetChallenge = 0x39, kActivateSession = 0x3a,
                       kSetPrivilege = 0x3b, kCloseSession = 0x3c;
constexpr std::uint8_t kThisChannel = 0x0e, kExtended = 0x80, kHasLanplus = 0x02;
// How far an answer's sequence number may be ahead: the answers in between were lost.
constexpr std::uint32_t kSequenceWindow = 64;
constexpr Milliseconds kFirstWaitForSlot{250};

bool lacks_slot(const Request& request, std::uint8_t code) {
  if (request.function != kApplication) return false;
  if (code == 0xc0) return request.command == kGetChallenge || request.command == kActivateSession;
  return request.command == kActivateSession && code >= 0x81 && code <= 0x83;
}

bool lacks_user(const Request& request, std::uint8_t code) {
  return request.function == kApplication && request.command == kGetChallenge &&
         (code == 0x81 || code == 0x82);
}

// The BMC is busy, starting or being updated, could not reach a part of itself, is in another state, or does
// not say why it has failed (specification, table 5-2).
bool is_passing(std::uint8_t code) {
  constexpr std::array<std::uint8_t, 10> kPassing{0xc0, 0xc3, 0xce, 0xcf, 0xd0, 0xd1, 0xd2, 0xd3, 0xd5, 0xff};
  return std::ranges::count(kPassing, code) != 0;
}

const char* completion_text(const Request& request, std::uint8_t code) {
  const std::uint8_t command = request.function == kApplication ? request.command : 0;
  if (lacks_user(request, code)) return "unknown user";
  if (lacks_slot(request, code)) return "no free session";
  if (command == kActivateSession && code == 0x86) return "privilege level not allowed";
  if (command == kSetPrivilege && (code == 0x80 || code == 0x81)) return "privilege level not allowed";
  switch (code) {
    case 0xc0:
      return "busy";
    case 0xc1:
      return "unknown command";
    case 0xcc:
      return "invalid data";
    case 0xd4:
      return "insufficient privilege";
    case 0xd5:
      return "not possible in the present state";
    default:
      return "error";
  }
}

}  // namespace

Bytes Channel::wrap(Bytes message) {
  const Packet packet{bmc_session, next_sequence, std::move(message)};
  if (next_sequence != 0) next_sequence = std::max<std::uint32_t>(next_sequence + 1, 1);
  return keys ? encode_lanplus(packet, *keys) : encode_lan(packet, lan);
}

Result<Bytes> Channel::unwrap(ByteView datagram) {
  auto packet = keys ? decode_lanplus(datagram, *keys) : decode_lan(datagram, lan);
  if (!packet) return fail(packet.error());
  if (next_sequence == 0) return std::move(packet->payload);
  if (packet->session != own_session) return fail(Errc::kOld, "belonged to another session");
  if (last_received && packet->sequence - *last_received - 1 >= kSequenceWindow)
    return fail(Errc::kOld, "had an old or invalid sequence number");
  last_received = packet->sequence;
  return std::move(packet->payload);
}

void Session::close(Channel& channel) {
  if (channel.next_sequence != 0) {
    const Request request{kApplication, kCloseSession, le32(channel.bmc_session)};
    const std::uint8_t number = next_number();
    const auto accept = [&](ByteView datagram) {
      return channel.unwrap(datagram)
          .and_then([&](const Bytes& message) { return decode_response(message, request, number); })
          .transform([](const Response&) { return std::size_t{0}; });
    };
    link_.take_leave({[&] { return channel.wrap(encode_request(request, number)); }, accept});
  }
  channel = {};
}

Result<std::vector<Bytes>> Session::call_for_all(const Request& request, std::size_t least,
                                                 Milliseconds limit) {
  std::vector<std::uint8_t> numbers;  // Of the copies.
  std::vector<Response> responses;
  const auto build = [&] {
    numbers.push_back(request.once && !numbers.empty() ? numbers.back() : next_number());
    return channel_.wrap(encode_request(request, numbers.back()));
  };
  const auto accept = [&](ByteView datagram) -> Result<std::size_t> {
    const auto message = channel_.unwrap(datagram);
    if (!message) return fail(message.error());
    for (std::size_t copy = numbers.size() - 1;; --copy) {
      auto response = decode_response(*message, request, numbers[copy]);
      if (!response && copy == 0) return fail(response.error());
      if (!response) continue;
      responses.push_back(std::move(*response));
      return copy;
    }
  };
  const bool activates = request.function == kApplication && request.command == kActivateSession;
  if (const auto done = link_.exchange({build, accept, activates}, limit); !done) return fail(done.error());
  std::vector<Bytes> data;
  for (Response& response : responses)
    if (response.completion == 0 && response.data.size() >= least) data.push_back(std::move(response.data));
  if (!data.empty()) return data;
  const std::uint8_t code = responses.front().completion;
  if (code == 0) return fail(Errc::kParse, "the BMC's answer is too short");
  const Errc kind = lacks_slot(request, code)   ? Errc::kUnavailable
                    : lacks_user(request, code) ? Errc::kDenied
                    : is_passing(code)          ? Errc::kConflict
                                                : Errc::kInvalidArgument;
  return fail(kind, "the BMC answered \"{}\" (completion code {:#04x})", completion_text(request, code),
              code);
}

Result<Bytes> Session::call(const Request& request, std::size_t least, Milliseconds limit) {
  return call_for_all(request, least, limit).transform([](const std::vector<Bytes>& all) {
    return all.back();
  });
}

Result<Bytes> Session::capabilities(const Login& login) {
  const auto ask = [&](std::uint8_t channel) {
    return call({kApplication, kGetCapabilities, {channel, login.privilege}}, 4, login.limit);
  };
  if (!login.lanplus.value_or(true)) return ask(kThisChannel);
  auto answer = ask(kThisChannel | kExtended);
  // A BMC that knows only IPMI 1.5 rejects the extended question.
  const bool rejected =
      !answer && (answer.error().code == Errc::kInvalidArgument || answer.error().code == Errc::kConflict);
  return rejected ? ask(kThisChannel) : answer;
}

Result<void> Session::open(const Login& login) {
  const auto offer = capabilities(login);
  if (!offer)
    return failed_step("connecting", offer.error(), "ip, ipport, and that IPMI over LAN is enabled");
  const Time end = monotonic_now() + login.limit;
  Duration wait = kFirstWaitForSlot;
  for (bool restarted = false;;) {
    link_.take_repeated();
    auto done = log_in(login, *offer);
    if (done) return {};
    close(channel_);
    if (done.error().code == Errc::kUnavailable) {
      // Another node's monitor holds its session only for a moment.
      if (monotonic_now() + wait > end) return fail(Error{Errc::kConflict, done.error().message});
      if (!link_.pause(wait)) return done;
      wait *= 2;
    } else if (done.error().code == Errc::kCancelled || !link_.take_repeated() ||
               std::exchange(restarted, true)) {
      // Only a repeated message can have confused the BMC, and that is given one more login.
      return done;
    }
    trace_.note(done.error().message);
  }
}

Result<void> Session::log_in(const Login& login, ByteView offer) {
  const bool has_lanplus = (offer[1] & kExtended) != 0 && (offer[3] & kHasLanplus) != 0;
  auto opened = login.lanplus.value_or(has_lanplus) ? open_lanplus(link_, login, trace_, channel_)
                                                    : open_lan(login, offer[1]);
  if (!opened) return opened;
  // A session starts at the level "user" at most.
  if (login.privilege <= 2) return {};
  const auto raised = call({kApplication, kSetPrivilege, {login.privilege}}, 1, login.limit);
  if (!raised)
    return failed_step("setting the privilege level", raised.error(), "privlvl and the user's rights");
  return {};
}

Result<void> Session::open_lan(const Login& login, std::uint8_t offered) {
  constexpr std::string_view kStep = "logging in with IPMI 1.5";
  const auto type = static_cast<std::uint8_t>(login.auth);
  if ((offered & (1U << type)) == 0)
    return failed_step(kStep, {Errc::kDenied, "the BMC does not offer this authentication"},
                       "auth and lanplus");
  if (login.password.size() > 16)
    return failed_step(kStep, {Errc::kDenied, "the password exceeds 16 bytes"}, "password and lanplus");
  const auto challenge =
      call({kApplication, kGetChallenge, concat({Bytes{type}, padded(login.user, 16)})}, 20, login.limit);
  if (!challenge) return failed_step(kStep, challenge.error(), login_remedy(challenge.error(), "username"));
  channel_.lan = {login.auth, padded(login.password, 16)};
  channel_.bmc_session = read_le32(*challenge, 0);
  // Random, so that no answer of an earlier session fits. Far from 0, which a sequence skips.
  const std::uint32_t first = read_le32(random_bytes(4), 0) / 2 + 1;
  const Bytes data = concat({Bytes{type, login.privilege}, ByteView(*challenge).subspan(4, 16), le32(first)});
  const auto answers = call_for_all({kApplication, kActivateSession, data}, 9, login.limit);
  if (!answers)
    return failed_step(kStep, answers.error(), login_remedy(answers.error(), "password and privlvl"));
  // Each copy of the request may have opened a session.
  const LanKey key = channel_.lan;
  for (const Bytes& active : *answers) {
    const std::uint32_t id = read_le32(active, 1);
    if (id != channel_.bmc_session) close(channel_);
    channel_ = {key, std::nullopt, id, id, std::max(read_le32(active, 5), 1U), first - 1};
  }
  if (answers->back()[0] != type) {
    return failed_step(kStep, {Errc::kDenied, "the BMC would not authenticate its answers"},
                       "that per-message authentication is enabled, or set lanplus=1");
  }
  trace_.note("Logged in with IPMI 1.5");
  return {};
}

}  // namespace systole::fence::ipmi
