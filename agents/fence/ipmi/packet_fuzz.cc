// The IPMI packet decoders on arbitrary bytes, also behind a valid signature.
#include <cstdlib>

#include "agents/fence/ipmi/packet.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace systole;
  using namespace systole::fence::ipmi;
  const ByteView bytes(data, size);
  const Request status{0, 1, {}};
  (void)decode_response(bytes, status, 1);
  (void)decode_setup_answer(bytes, SetupType::kRakp1);
  for (const AuthType type : {AuthType::kNone, AuthType::kMd5, AuthType::kPassword}) {
    if (const auto packet = decode_lan(bytes, {type, padded("secret", 16)}))
      (void)decode_response(packet->payload, status, 1);
  }
  static const SessionKeys keys(kSuite17, Bytes(32, 7));
  if (decode_lanplus(bytes, keys)) std::abort();  // No input knows the key.
  if (size < 4 || size > 1024) return 0;
  (void)decode_lanplus(concat({bytes, keys.sign(bytes.subspan(4))}), keys);
  const auto again = decode_lanplus(encode_lanplus({1, 2, concat({bytes})}, keys), keys);
  if (!again || !same_code(again->payload, bytes)) std::abort();
  return 0;
}
