#include "agents/fence/ipmi/crypto.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include <memory>
#include <stdexcept>

namespace systole::fence::ipmi {
namespace {

void require_algorithm(bool worked, const char* name) {
  if (!worked) throw std::runtime_error(std::string("OpenSSL does not provide ") + name + " on this host");
}

Bytes aes_cbc(bool encrypt, ByteView key, ByteView iv, ByteView data) {
  const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> context(EVP_CIPHER_CTX_new(),
                                                                           EVP_CIPHER_CTX_free);
  Bytes out(data.size() + kAesBlock);
  int size = 0;
  require_algorithm(
      context &&
          EVP_CipherInit_ex(context.get(), EVP_aes_128_cbc(), nullptr, key.data(), iv.data(), encrypt) == 1 &&
          EVP_CIPHER_CTX_set_padding(context.get(), 0) == 1 &&
          EVP_CipherUpdate(context.get(), out.data(), &size, data.data(), static_cast<int>(data.size())) == 1,
      "AES-128-CBC");
  out.resize(static_cast<std::size_t>(size));
  return out;
}

}  // namespace

Bytes hmac(Hash hash, ByteView key, ByteView data) {
  Bytes code(EVP_MAX_MD_SIZE);
  unsigned size = 0;
  require_algorithm(
      HMAC(hash == Hash::kSha1 ? EVP_sha1() : EVP_sha256(), key.data(), static_cast<int>(key.size()),
           data.data(), data.size(), code.data(), &size) != nullptr,
      "HMAC");
  code.resize(size);
  return code;
}

Bytes md5(ByteView data) {
  Bytes code(16);
  require_algorithm(EVP_Digest(data.data(), data.size(), code.data(), nullptr, EVP_md5(), nullptr) == 1,
                    "MD5");
  return code;
}

Bytes aes_encrypt(ByteView key, ByteView iv, ByteView data) { return aes_cbc(true, key, iv, data); }
Bytes aes_decrypt(ByteView key, ByteView iv, ByteView data) { return aes_cbc(false, key, iv, data); }

Bytes random_bytes(std::size_t count) {
  Bytes bytes(count);
  require_algorithm(RAND_bytes(bytes.data(), static_cast<int>(count)) == 1, "random numbers");
  return bytes;
}

bool same_code(ByteView a, ByteView b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace systole::fence::ipmi
