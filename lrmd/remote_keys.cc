#include "lrmd/remote_keys.h"

#include <openssl/hmac.h>

#include "base/check.h"
#include "base/sha256.h"
#include "base/text.h"

namespace systole::lrmd {
namespace {

constexpr std::string_view kOwnKeyMark = "systole-remote-key ", kOwnKeyHeader = "systole-remote-key 1\n";
constexpr std::size_t kShortestSharedKey = 16;

}  // namespace

std::string remote_key_path() {
  const char* given = std::getenv("PCMK_authkey_location");
  return given != nullptr && *given != '\0' ? given : kRemoteKeyPath;
}

Result<KeyFile> KeyFile::read(Files& files, const std::string& path) {
  auto file = files.read(path).and_then(parse);
  if (!file) return fail(file.error().code, "the key in {} cannot be used: {}", path, file.error().message);
  return file;
}

Result<KeyFile> KeyFile::parse(Bytes content) {
  KeyFile file;
  const std::string text(content.begin(), content.end());
  if (!text.starts_with(kOwnKeyMark)) {
    if (content.size() < kShortestSharedKey)
      return fail(Errc::kParse, "it has fewer than {} bytes", kShortestSharedKey);
    file.shared_ = std::move(content);
    return file;
  }
  bool whole = text.starts_with(kOwnKeyHeader) && text.size() >= kOwnKeyHeader.size() + 2 * file.own_.size();
  for (std::size_t i = 0; whole && i < file.own_.size(); ++i) {
    const auto byte = leading_hex_byte(text.substr(kOwnKeyHeader.size() + 2 * i));
    whole = byte.has_value();
    file.own_.at(i) = byte.value_or(0);
  }
  if (!whole) return fail(Errc::kParse, "it is damaged, or of a later release");
  return file;
}

RemoteKey KeyFile::key_of(std::string_view node) const {
  if (!is_shared()) return own_;
  const std::string purpose = fmt::format("systole-remote 1 {}", node);
  RemoteKey key{};
  check(HMAC(EVP_sha256(), shared_.data(), static_cast<int>(shared_.size()), as_bytes(purpose).data(),
             purpose.size(), key.data(), nullptr) != nullptr,
        "OpenSSL computes an HMAC");
  return key;
}

std::uint64_t KeyFile::fingerprint() const {
  const RemoteKey key = key_of("");  // No node has this name.
  std::uint64_t number = 0;
  for (std::size_t i = 0; i < sizeof number; ++i) number = number << 8U | key.at(i);
  return number | 1U;
}

KeyFile KeyFile::for_replicas_on(std::string_view host) const {
  const RemoteKey key = key_of(host);
  KeyFile file;
  file.shared_.assign(key.begin(), key.end());
  return file;
}

std::string KeyFile::own_file(std::string_view node) const {
  return fmt::format("{}{}\n", kOwnKeyHeader, hex(key_of(node)));
}

}  // namespace systole::lrmd
