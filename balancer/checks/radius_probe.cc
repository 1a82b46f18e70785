// RADIUS (RFC 2865): an Access-Request with a Message-Authenticator (RFC 3579) must be accepted.
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "balancer/checks/socket.h"

namespace systole::balancer::checks {
namespace {

constexpr std::size_t kMd5Size = 16;

std::string md5_of(const std::string& bytes) {
  std::string digest(kMd5Size, '\0');
  EVP_Digest(bytes.data(), bytes.size(), reinterpret_cast<unsigned char*>(digest.data()), nullptr, EVP_md5(),
             nullptr);
  return digest;
}

class RadiusProbe final : public DatagramProbe {
 public:
  RadiusProbe(Context& context, const Check& check) : DatagramProbe(context, check, true) {}

 private:
  static constexpr char kAccessRequest = 1, kAccessAccept = 2;
  static constexpr char kUserName = 1, kUserPassword = 2, kNasIdentifier = 32, kMessageAuthenticator = 80;
  static constexpr std::size_t kHeaderSize = 20;

  static std::string attribute(char type, const std::string& value) {
    return std::string{type, static_cast<char>(value.size() + 2)} + value;
  }

  std::string hidden_password() const {
    std::string hidden = check_.password;
    hidden.resize(std::max(kMd5Size, (hidden.size() + kMd5Size - 1) / kMd5Size * kMd5Size));
    for (std::size_t block = 0; block < hidden.size(); block += kMd5Size) {
      const std::string key =
          md5_of(check_.secret + (block == 0 ? authenticator_ : hidden.substr(block - kMd5Size, kMd5Size)));
      for (std::size_t i = 0; i < kMd5Size; ++i)
        hidden[block + i] = static_cast<char>(hidden[block + i] ^ key[i]);
    }
    return hidden;
  }

  std::string request() override {
    const std::string attributes =
        attribute(kMessageAuthenticator, std::string(kMd5Size, '\0')) + attribute(kUserName, check_.login) +
        attribute(kUserPassword, hidden_password()) + attribute(kNasIdentifier, "ldirectord");
    const std::size_t size = kHeaderSize + attributes.size();
    std::string packet =
        std::string{kAccessRequest, id_, static_cast<char>(size >> 8), static_cast<char>(size)} +
        authenticator_ + attributes;
    std::string signature(kMd5Size, '\0');
    HMAC(EVP_md5(), check_.secret.c_str(), static_cast<int>(check_.secret.size()),
         reinterpret_cast<const unsigned char*>(packet.data()), packet.size(),
         reinterpret_cast<unsigned char*>(signature.data()), nullptr);
    return packet.replace(kHeaderSize + 2, kMd5Size, signature);
  }

  void on_reply(std::string_view bytes) override {
    if (bytes.size() < kHeaderSize || bytes[1] != id_) return;
    const std::size_t size =
        std::size_t{static_cast<unsigned char>(bytes[2])} << 8 | static_cast<unsigned char>(bytes[3]);
    if (size < kHeaderSize || size > bytes.size()) return;
    if (md5_of(std::string(bytes.substr(0, size)).replace(4, kMd5Size, authenticator_) + check_.secret) !=
        bytes.substr(4, kMd5Size))
      return finish(failed("The reply is not signed with the configured secret", Impairment::kRefused));
    finish(bytes[0] == kAccessAccept ? passed("Access accepted")
                                     : failed("Access rejected", Impairment::kRefused));
  }

  const char id_ = random_bytes(1)[0];
  const std::string authenticator_ = random_bytes(kMd5Size);
};

}  // namespace

ProbePtr radius_probe(Context& context, const Check& check) {
  return std::make_unique<RadiusProbe>(context, check);
}

}  // namespace systole::balancer::checks
