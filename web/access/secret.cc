#include "web/access/secret.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <system_error>

#include "base/sha256.h"

namespace systole::web {
namespace {

constexpr std::size_t kShortestToken = 32, kLongestToken = 512;

}  // namespace

std::string random_secret() {
  std::array<std::uint8_t, 32> bytes{};
  if (::getentropy(bytes.data(), bytes.size()) != 0)
    throw std::system_error(errno, std::generic_category(), "getentropy");
  return hex(bytes);
}

std::string digest_of(std::string_view secret) { return sha256_hex(secret); }

bool same_secret(std::string_view presented, std::string_view real) {
  return !real.empty() && digest_of(presented) == digest_of(real);
}

Result<void> check_private_file(const std::string& path, std::string_view what) {
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0 || ::access(path.c_str(), R_OK) != 0)
    return fail(Errc::kInvalidConfig, "Cannot read the {} {}: {}", what, path, std::strerror(errno));
  if (!S_ISREG(status.st_mode)) return fail(Errc::kInvalidConfig, "The {} {} is not a file", what, path);
  if ((status.st_mode & (S_IROTH | S_IWOTH)) != 0)
    return fail(Errc::kInvalidConfig, "The {0} {1} is open to all users; run: chmod o-rw {1}", what, path);
  return {};
}

Result<std::string> read_token_file(const std::string& path) {
  if (auto usable = check_private_file(path, "metrics token"); !usable) return fail(usable.error());
  std::string token(2 * kLongestToken, '\0');
  std::ifstream file(path);
  file.read(token.data(), static_cast<std::streamsize>(token.size()));
  token.resize(static_cast<std::size_t>(file.gcount()));
  token.erase(token.find_last_not_of(" \r\n") + 1);
  const bool one_word = std::all_of(token.begin(), token.end(), [](char c) { return c > ' ' && c <= '~'; });
  if (!one_word || token.size() < kShortestToken || token.size() > kLongestToken)
    return fail(
        Errc::kInvalidConfig,
        "The metrics token in {} must be one word of {} to {} characters; make one with: openssl rand "
        "-hex 32",
        path, kShortestToken, kLongestToken);
  return token;
}

}  // namespace systole::web
