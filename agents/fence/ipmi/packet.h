// The packets of IPMI over LAN (IPMI 2.0 specification, chapter 13). No input or output, and no state.
// A decoder's error completes the sentence "the last packet ...".
#pragma once

#include <initializer_list>

#include "agents/fence/ipmi/crypto.h"
#include "base/result.h"

namespace systole::fence::ipmi {

Bytes concat(std::initializer_list<ByteView> parts);
Bytes le32(std::uint32_t number);
std::uint32_t read_le32(ByteView bytes, std::size_t at);
// Filled with zeros to `size`.
Bytes padded(std::string_view text, std::size_t size);

struct Request {
  std::uint8_t function = 0, command = 0;
  Bytes data;
  bool once = false;  // Its copies have one number, so that the BMC can tell them from new requests.
};
struct Response {
  std::uint8_t completion = 0;
  Bytes data;
};

// `number` is the 6-bit sequence number that pairs a response with its request.
Bytes encode_request(const Request& request, std::uint8_t number);
Result<Response> decode_response(ByteView message, const Request& request, std::uint8_t number);

struct Packet {
  std::uint32_t session = 0, sequence = 0;
  Bytes payload;
};

// IPMI 1.5, and commands outside a session.
enum class AuthType : std::uint8_t { kNone = 0, kMd5 = 2, kPassword = 4 };
struct LanKey {
  AuthType type = AuthType::kNone;
  Bytes password;  // 16 bytes.
};
Bytes encode_lan(const Packet& packet, const LanKey& key);
Result<Packet> decode_lan(ByteView datagram, const LanKey& key);

// IPMI 2.0 session setup, which is neither signed nor encrypted. The answer's type is the request's plus 1.
enum class SetupType : std::uint8_t { kOpenSession = 0x10, kRakp1 = 0x12, kRakp3 = 0x14 };
Bytes encode_setup(SetupType type, ByteView payload);
Result<Bytes> decode_setup_answer(ByteView datagram, SetupType request);

// IPMI 2.0 within a session: always signed and encrypted.
struct CipherSuite {
  int id = 0;
  Hash hash = Hash::kSha1;
  std::uint8_t authentication = 0, integrity = 0, confidentiality = 0;  // Algorithm numbers.
  std::size_t code_size = 0;                                            // Of a truncated HMAC.
};
inline constexpr CipherSuite kSuite3{3, Hash::kSha1, 1, 1, 1, 12}, kSuite17{17, Hash::kSha256, 3, 4, 1, 16};

struct SessionKeys {
  SessionKeys(const CipherSuite& chosen, ByteView session_integrity_key);
  Bytes sign(ByteView data) const;

  CipherSuite suite;
  Bytes signing, encryption;
};
Bytes encode_lanplus(const Packet& packet, const SessionKeys& keys);
Result<Packet> decode_lanplus(ByteView datagram, const SessionKeys& keys);

}  // namespace systole::fence::ipmi
