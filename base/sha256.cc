#include "base/sha256.h"

// The plain functions, which OpenSSL calls deprecated: those in their place load all its algorithms, and were
// half of what a tool did at its start.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>

#include "base/check.h"

namespace systole {

static_assert(sizeof(SHA256_CTX) <= sizeof(Sha256::State) && alignof(SHA256_CTX) <= alignof(Sha256::State));

namespace {
SHA256_CTX* of(Sha256::State& state) { return reinterpret_cast<SHA256_CTX*>(state.bytes); }
}  // namespace

Sha256::Sha256() { check(SHA256_Init(of(state_)) == 1, "SHA-256 begins"); }

void Sha256::add(ByteView bytes) {
  check(SHA256_Update(of(state_), bytes.data(), bytes.size()) == 1, "SHA-256 takes bytes");
}
void Sha256::add(std::string_view text) {
  check(SHA256_Update(of(state_), text.data(), text.size()) == 1, "SHA-256 takes text");
}

Sha256Sum Sha256::finish() {
  Sha256Sum sum;
  check(SHA256_Final(sum.data(), of(state_)) == 1 && SHA256_Init(of(state_)) == 1, "SHA-256 ends");
  return sum;
}

std::string hex(std::span<const std::uint8_t> bytes) {
  static constexpr char kDigits[] = "0123456789abcdef";
  std::string out;
  out.reserve(2 * bytes.size());
  for (const std::uint8_t byte : bytes) {
    out += kDigits[byte >> 4];
    out += kDigits[byte & 15];
  }
  return out;
}

std::string sha256_hex(std::string_view text) {
  Sha256 sha;
  sha.add(text);
  return hex(sha.finish());
}

}  // namespace systole
