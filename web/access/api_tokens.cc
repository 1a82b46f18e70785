#include "web/access/api_tokens.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <cstring>
#include <filesystem>
#include <fstream>
#include "base/os/fd.h"
#include "base/text.h"
#include "web/access/secret.h"

namespace systole::web {
namespace {

constexpr std::string_view kTokenFormat = "systole-api-token 1";

// The last line is optional, and release 0.2.0 does not read it.
bool read_uid(std::istream& file, ApiToken& token) {
  std::string label, number;
  if (!(file >> label)) return true;
  if (label == "uid" && file >> number) token.uid = number_from<unsigned>(number);
  return token.uid.has_value();
}

}  // namespace

Result<std::string> ApiTokens::path_of(std::string_view name) const {
  if (name.empty() || name.size() > 64 ||
      lower_case(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") != std::string::npos)
    return fail(Errc::kInvalidArgument,
                "A token's name has 1 to 64 letters, digits, '_' and '-', unlike \"{}\"", name);
  return fmt::format("{}/{}", directory_, name);
}

Result<ApiToken> ApiTokens::read(std::string_view name) const {
  const auto path = path_of(name);
  if (!path) return fail(path.error());
  std::ifstream file(*path);
  ApiToken token{std::string(name)};
  std::string format;
  if (std::getline(file, format) && format == kTokenFormat && std::getline(file, token.user) &&
      file >> token.created >> token.digest && read_uid(file, token))
    return token;
  return fail(Errc::kCorrupt, "{} cannot be read as a token of the format \"{}\"", *path, kTokenFormat);
}

Result<std::string> ApiTokens::create(const std::string& name, const std::string& user, unsigned uid,
                                      std::int64_t now) const {
  const auto path = path_of(name);
  if (!path) return fail(path.error());
  // The server reads the files after it has given up root's rights, so the umask must not apply.
  const bool made = ::mkdir(directory_.c_str(), 0755) == 0;
  if (made ? ::chmod(directory_.c_str(), 0755) != 0 : errno != EEXIST)
    return fail(Errc::kIo, "Cannot create {}: {}", directory_, std::strerror(errno));
  const Fd file(::open(path->c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
  if (!file.open() && errno == EEXIST)
    return fail(Errc::kExists, "There is a token {} already; revoke it, or choose another name", name);
  std::string secret = name + "." + random_secret();
  const std::string content =
      fmt::format("{}\n{}\n{}\n{}\nuid {}\n", kTokenFormat, user, now, digest_of(secret), uid);
  if (file.open() && ::fchmod(file.get(), 0644) == 0 &&
      ::write(file.get(), content.data(), content.size()) == std::ssize(content) && ::fsync(file.get()) == 0)
    return secret;
  const int error = errno;
  if (file.open()) ::unlink(path->c_str());
  return fail(Errc::kIo, "Cannot write {}: {}", *path, std::strerror(error));
}

Result<void> ApiTokens::revoke(const std::string& name) const {
  const auto path = path_of(name);
  if (!path) return fail(path.error());
  // Synced, so that a fencing does not bring the token back.
  const Fd directory(::open(directory_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (::unlink(path->c_str()) == 0 && ::fsync(directory.get()) == 0) return {};
  if (errno == ENOENT) return fail(Errc::kNotFound, "There is no token {} on this node", name);
  return fail(Errc::kIo, "Cannot remove {}: {}", *path, std::strerror(errno));
}

Result<ApiTokens::Listing> ApiTokens::list() const {
  Listing listing;
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(directory_, error)) {
    if (auto token = read(file.path().filename().string()))
      listing.tokens.push_back(std::move(*token));
    else
      listing.strays.push_back(file.path().string());
  }
  if (error && error != std::errc::no_such_file_or_directory)
    return fail(Errc::kIo, "Cannot read {}: {}", directory_, error.message());
  std::ranges::sort(listing.tokens, {}, &ApiToken::name);
  std::ranges::sort(listing.strays);
  return listing;
}

std::optional<ApiToken> ApiTokens::find(std::string_view presented) const {
  const auto token = read(presented.substr(0, presented.find('.')));
  return token && token->digest == digest_of(presented) ? std::optional(*token) : std::nullopt;
}

}  // namespace systole::web
