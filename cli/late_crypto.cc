// Loading libcrypto takes a third of the time of a short tool such as cibadmin, which needs nothing from it.
// These functions stand in for OpenSSL's in the program `systole`, and load the library at the first call.
// If the tools use a function that is missing here, the linker adds the library again. A bundle's container
// has the library because systole-remote links it.
#define OPENSSL_SUPPRESS_DEPRECATED  // See base/sha256.cc.
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/kdf.h>
#include <openssl/md5.h>
#include <openssl/rand.h>
#include <openssl/sha.h>

#include <mutex>
#include <stdexcept>

#include "base/os/shared_library.h"

namespace {

class Libcrypto : public systole::SharedLibrary {
 public:
  Libcrypto()
      : SharedLibrary({{"libcrypto.so." OPENSSL_MSTR(OPENSSL_SHLIB_VERSION)},
                       "This command needs OpenSSL's libcrypto",
                       "libssl3",
                       "openssl-libs",
                       "libopenssl3"}) {}

  // main() reports the exception.
  static void* function(const char* name) {
    static std::mutex mutex;
    static Libcrypto library;
    const std::scoped_lock lock(mutex);
    void* address = library.find(name);
    if (address == nullptr) throw std::runtime_error(library.loaded().error().message);
    return address;
  }
};

using In = const unsigned char*;
using Out = unsigned char*;

}  // namespace

// The symbol is hidden, or else libcrypto's own calls would come here too.
// NOLINTBEGIN(bugprone-macro-parentheses)
#define STAND_IN(result, name, parameters, arguments)                                        \
  __attribute__((visibility("hidden"))) result name parameters {                             \
    static const auto kReal = reinterpret_cast<decltype(&name)>(Libcrypto::function(#name)); \
    return kReal arguments;                                                                  \
  }
// NOLINTEND(bugprone-macro-parentheses)

// clang-format off
STAND_IN(Out, MD5, (In data, size_t size, Out sum), (data, size, sum))
STAND_IN(int, SHA256_Init, (SHA256_CTX* c), (c))
STAND_IN(int, SHA256_Update, (SHA256_CTX* c, const void* data, size_t size), (c, data, size))
STAND_IN(int, SHA256_Final, (Out sum, SHA256_CTX* c), (sum, c))
STAND_IN(int, RAND_bytes, (Out out, int size), (out, size))
STAND_IN(const EVP_MD*, EVP_sha256, (), ())
STAND_IN(Out, HMAC, (const EVP_MD* md, const void* key, int key_size, In data, size_t size, Out sum, unsigned* n),
         (md, key, key_size, data, size, sum, n))

STAND_IN(EVP_PKEY_CTX*, EVP_PKEY_CTX_new_id, (int id, ENGINE* engine), (id, engine))
STAND_IN(void, EVP_PKEY_CTX_free, (EVP_PKEY_CTX* c), (c))
STAND_IN(int, EVP_PKEY_CTX_set_hkdf_md, (EVP_PKEY_CTX* c, const EVP_MD* md), (c, md))
STAND_IN(int, EVP_PKEY_CTX_set1_hkdf_salt, (EVP_PKEY_CTX* c, In salt, int size), (c, salt, size))
STAND_IN(int, EVP_PKEY_CTX_set1_hkdf_key, (EVP_PKEY_CTX* c, In key, int size), (c, key, size))
STAND_IN(int, EVP_PKEY_CTX_add1_hkdf_info, (EVP_PKEY_CTX* c, In info, int size), (c, info, size))
STAND_IN(int, EVP_PKEY_derive_init, (EVP_PKEY_CTX* c), (c))
STAND_IN(int, EVP_PKEY_derive, (EVP_PKEY_CTX* c, Out key, size_t* size), (c, key, size))

STAND_IN(const EVP_CIPHER*, EVP_aes_256_gcm, (), ())
STAND_IN(EVP_CIPHER_CTX*, EVP_CIPHER_CTX_new, (), ())
STAND_IN(void, EVP_CIPHER_CTX_free, (EVP_CIPHER_CTX* c), (c))
STAND_IN(int, EVP_CIPHER_CTX_ctrl, (EVP_CIPHER_CTX* c, int type, int size, void* data), (c, type, size, data))
STAND_IN(int, EVP_CipherInit_ex, (EVP_CIPHER_CTX* c, const EVP_CIPHER* cipher, ENGINE* e, In key, In iv, int way),
         (c, cipher, e, key, iv, way))
STAND_IN(int, EVP_CipherUpdate, (EVP_CIPHER_CTX* c, Out out, int* n, In in, int size), (c, out, n, in, size))
STAND_IN(int, EVP_CipherFinal_ex, (EVP_CIPHER_CTX* c, Out out, int* n), (c, out, n))
// clang-format on
