#include "agents/fence/ipmi/packet.h"

#include <algorithm>
#include <array>
#include <numeric>

namespace systole::fence::ipmi {
namespace {

constexpr std::array<std::uint8_t, 4> kRmcp{0x06, 0x00, 0xff,
                                            0x07};  // Version, reserved, no ACK, class IPMI.
constexpr std::uint8_t kBmcAddress = 0x20, kConsoleAddress = 0x81;
constexpr std::uint8_t kLanplusFormat = 0x06, kSignedAndEncrypted = 0xc0, kNextHeader = 0x07;
constexpr std::size_t kLanplusHeader = 16;

std::uint8_t octet(std::size_t number) { return static_cast<std::uint8_t>(number); }
std::uint8_t checksum(ByteView bytes) { return octet(0U - std::accumulate(bytes.begin(), bytes.end(), 0U)); }

auto malformed() { return fail(Errc::kParse, "was malformed"); }
auto forged() { return fail(Errc::kDenied, "failed its integrity check"); }

bool is_rmcp(ByteView datagram, std::size_t least) {
  return datagram.size() >= least && datagram[0] == kRmcp[0] && datagram[3] == kRmcp[3];
}

Bytes lan_code(const Packet& packet, const LanKey& key) {
  if (key.type == AuthType::kNone) return {};
  if (key.type == AuthType::kPassword) return key.password;
  return md5(
      concat({key.password, le32(packet.session), packet.payload, le32(packet.sequence), key.password}));
}

Bytes lanplus_frame(std::uint8_t type, std::uint32_t session, std::uint32_t sequence, ByteView payload) {
  return concat({kRmcp, Bytes{kLanplusFormat, type}, le32(session), le32(sequence),
                 Bytes{octet(payload.size()), octet(payload.size() >> 8U)}, payload});
}

Result<ByteView> lanplus_payload(ByteView datagram, std::uint8_t type) {
  if (!is_rmcp(datagram, kLanplusHeader)) return malformed();
  if (datagram[4] != kLanplusFormat || datagram[5] != type)
    return fail(Errc::kParse, "was of the wrong type");
  const std::size_t size = datagram[14] + 256U * datagram[15];
  if (size > datagram.size() - kLanplusHeader) return malformed();
  return datagram.subspan(kLanplusHeader, size);
}

Bytes encrypted(Bytes message, ByteView key) {
  const std::size_t pad = kAesBlock - 1 - message.size() % kAesBlock;
  for (std::size_t i = 1; i <= pad; ++i) message.push_back(octet(i));
  message.push_back(octet(pad));
  const Bytes iv = random_bytes(kAesBlock);
  return concat({iv, aes_encrypt(key, iv, message)});
}

Result<Bytes> decrypted(ByteView payload, ByteView key) {
  if (payload.size() < 2 * kAesBlock || payload.size() % kAesBlock != 0) return malformed();
  Bytes message = aes_decrypt(key, payload.first(kAesBlock), payload.subspan(kAesBlock));
  if (message.back() >= message.size()) return malformed();
  message.resize(message.size() - 1 - message.back());
  return message;
}

}  // namespace

Bytes concat(std::initializer_list<ByteView> parts) {
  Bytes all;
  for (const ByteView part : parts) std::ranges::copy(part, std::back_inserter(all));
  return all;
}

Bytes le32(std::uint32_t number) {
  return {octet(number), octet(number >> 8U), octet(number >> 16U), octet(number >> 24U)};
}

std::uint32_t read_le32(ByteView bytes, std::size_t at) {
  std::uint32_t number = 0;
  for (std::size_t i = 4; i-- > 0;) number = number << 8U | bytes[at + i];
  return number;
}

Bytes padded(std::string_view text, std::size_t size) {
  Bytes bytes = to_bytes(text);
  bytes.resize(size);
  return bytes;
}

Bytes encode_request(const Request& request, std::uint8_t number) {
  const Bytes head{kBmcAddress, octet(request.function * 4U)};
  const Bytes body = concat({Bytes{kConsoleAddress, octet(number * 4U), request.command}, request.data});
  return concat({head, Bytes{checksum(head)}, body, Bytes{checksum(body)}});
}

Result<Response> decode_response(ByteView message, const Request& request, std::uint8_t number) {
  if (message.size() < 8) return malformed();
  if (checksum(message.first(3)) != 0 || checksum(message.subspan(3)) != 0)
    return fail(Errc::kParse, "had a wrong checksum");
  if (message[1] / 4 != request.function + 1 || message[4] / 4 != number || message[5] != request.command)
    return fail(Errc::kOld, "answered another request");
  return Response{message[6], concat({message.subspan(7, message.size() - 8)})};
}

Bytes encode_lan(const Packet& packet, const LanKey& key) {
  return concat({kRmcp, Bytes{static_cast<std::uint8_t>(key.type)}, le32(packet.sequence),
                 le32(packet.session), lan_code(packet, key), Bytes{octet(packet.payload.size())},
                 packet.payload});
}

Result<Packet> decode_lan(ByteView datagram, const LanKey& key) {
  if (!is_rmcp(datagram, 14)) return malformed();
  if (datagram[4] != static_cast<std::uint8_t>(key.type))
    return fail(Errc::kDenied, "had another authentication type than the session");
  const std::size_t code_size = key.type == AuthType::kNone ? 0 : 16, start = 14 + code_size;
  if (datagram.size() < start || datagram[start - 1] > datagram.size() - start) return malformed();
  Packet packet{read_le32(datagram, 9), read_le32(datagram, 5),
                concat({datagram.subspan(start, datagram[start - 1])})};
  if (!same_code(datagram.subspan(13, code_size), lan_code(packet, key))) return forged();
  return packet;
}

Bytes encode_setup(SetupType type, ByteView payload) {
  return lanplus_frame(static_cast<std::uint8_t>(type), 0, 0, payload);
}

Result<Bytes> decode_setup_answer(ByteView datagram, SetupType request) {
  const auto payload = lanplus_payload(datagram, octet(static_cast<std::size_t>(request) + 1));
  if (!payload) return fail(payload.error());
  if (payload->size() < 2) return malformed();  // Tag and status are always there.
  return concat({*payload});
}

SessionKeys::SessionKeys(const CipherSuite& chosen, ByteView session_integrity_key)
    : suite(chosen),
      signing(hmac(chosen.hash, session_integrity_key, Bytes(20, 1))),
      encryption(hmac(chosen.hash, session_integrity_key, Bytes(20, 2))) {
  encryption.resize(kAesBlock);
}

Bytes SessionKeys::sign(ByteView data) const {
  Bytes code = hmac(suite.hash, signing, data);
  code.resize(suite.code_size);
  return code;
}

Bytes encode_lanplus(const Packet& packet, const SessionKeys& keys) {
  const Bytes frame = lanplus_frame(kSignedAndEncrypted, packet.session, packet.sequence,
                                    encrypted(packet.payload, keys.encryption));
  const std::size_t pad = (4 - (frame.size() + 2) % 4) % 4;
  const Bytes covered = concat({frame, Bytes(pad, 0xff), Bytes{octet(pad), kNextHeader}});
  return concat({covered, keys.sign(ByteView(covered).subspan(kRmcp.size()))});
}

Result<Packet> decode_lanplus(ByteView datagram, const SessionKeys& keys) {
  const std::size_t code_size = keys.suite.code_size;
  if (datagram.size() < kLanplusHeader + code_size) return malformed();
  const ByteView covered = datagram.first(datagram.size() - code_size);
  if (!same_code(datagram.last(code_size), keys.sign(covered.subspan(kRmcp.size())))) return forged();
  auto message = lanplus_payload(covered, kSignedAndEncrypted).and_then([&](ByteView payload) {
    return decrypted(payload, keys.encryption);
  });
  if (!message) return fail(message.error());
  return Packet{read_le32(datagram, 6), read_le32(datagram, 10), std::move(*message)};
}

}  // namespace systole::fence::ipmi
