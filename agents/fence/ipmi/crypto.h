// The algorithms of IPMI over LAN, from OpenSSL. A failure of the library throws std::runtime_error.
#pragma once

#include "base/bytes.h"

namespace systole::fence::ipmi {

enum class Hash { kSha1, kSha256 };

inline constexpr std::size_t kAesBlock = 16;

Bytes hmac(Hash hash, ByteView key, ByteView data);
Bytes md5(ByteView data);
// AES-128-CBC without padding: `data` is a whole number of blocks.
Bytes aes_encrypt(ByteView key, ByteView iv, ByteView data);
Bytes aes_decrypt(ByteView key, ByteView iv, ByteView data);
Bytes random_bytes(std::size_t count);
// In constant time.
bool same_code(ByteView a, ByteView b);

}  // namespace systole::fence::ipmi
