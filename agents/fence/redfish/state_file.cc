#include "agents/fence/redfish/state_file.h"

#include <fcntl.h>
#include <fmt/ranges.h>
#include <openssl/sha.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <array>
#include <cstring>

#include "agents/fence/protocol/bmc_address.h"
#include "agents/fence/redfish/https.h"
#include "agents/fence/redfish/json.h"

namespace systole::fence::redfish {
namespace {

constexpr std::uint64_t kStateFormat = 1;
constexpr std::size_t kMostStateBytes = 65536;

bool is_private(const Fd& fd) {
  struct stat status{};
  return ::fstat(fd.get(), &status) == 0 && status.st_uid == ::geteuid() && (status.st_mode & 077U) == 0;
}

Result<Fd> open_private_file(const std::string& directory, const std::string& name) {
  if (::mkdir(directory.c_str(), 0700) != 0 && errno != EEXIST)
    return fail(Errc::kIo, "{}", std::strerror(errno));
  const Fd parent(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!parent.open()) return fail(Errc::kIo, "{}", std::strerror(errno));
  if (!is_private(parent)) return fail(Errc::kDenied, "other users have access to the directory");
  Fd file(::openat(parent.get(), name.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file.open()) return fail(Errc::kIo, "{}", std::strerror(errno));
  if (!is_private(file)) return fail(Errc::kDenied, "other users have access to {}", name);
  return file;
}

Kept decode_state(const Json& stored) {
  if (number_at(stored, {"format"}) != kStateFormat) return {};
  const auto path = [&](const char* name) {
    const std::string text = text_at(stored, {name});
    return is_path(text) ? text : "";
  };
  const auto time = [&](const char* name) {
    constexpr std::uint64_t kLatest = std::uint64_t{1} << 42U;  // More would overflow as nanoseconds.
    return Time(Milliseconds(std::min(number_at(stored, {name}), kLatest)));
  };
  Kept kept;
  kept.system = {path("system"), path("reset"), text_at(stored, {"identity"}), time("read_at")};
  if (const std::string token = text_at(stored, {"token"}); is_plain_word(token))
    kept.session = {token, path("session"), text_at(stored, {"proof"})};
  kept.sessions_path = path("sessions");
  kept.no_login_before = time("no_login_before");
  kept.needs_session = value_at(stored, {"needs_session"}) == true;
  return kept;
}

std::string encode_state(const Kept& kept) {
  return json_text({{"format", kStateFormat},
                    {"system", kept.system.path},
                    {"reset", kept.system.reset_path},
                    {"identity", kept.system.identity},
                    {"read_at", to_ms(kept.system.read_at.time_since_epoch())},
                    {"token", kept.session.token},
                    {"session", kept.session.path},
                    {"proof", kept.session.proof},
                    {"sessions", kept.sessions_path},
                    {"no_login_before", to_ms(kept.no_login_before.time_since_epoch())},
                    {"needs_session", kept.needs_session}});
}

}  // namespace

std::string digest_of(std::string_view text) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

void StateFile::open(const Options& options) {
  const std::string key =
      fmt::format("{}\n{}\n{}\n{}\n{}", bmc_host(options), options.integer("ipport"),
                  options.text("username"), options.text("redfish_uri"), options.text("systems_uri"));
  auto file = open_private_file(options.text("state_dir"), "redfish-" + digest_of(key));
  if (!file) {
    trace_.note(fmt::format("Nothing is kept in {}: {}", options.text("state_dir"), file.error().message));
    return;
  }
  const bool first = ::flock(file->get(), LOCK_EX | LOCK_NB) == 0;
  std::string text(kMostStateBytes, '\0');
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(::read(file->get(), text.data(), text.size()), 0)));
  kept_ = decode_state(parse_json(text));
  if (first) locked_ = std::move(*file);
}

// The file is written in place, because it carries the lock. A part of it is not JSON, and so reads as empty.
bool StateFile::save() {
  if (!locked_.open()) return false;
  const std::string text = encode_state(kept_);
  if (::ftruncate(locked_.get(), 0) == 0 &&
      ::pwrite(locked_.get(), text.data(), text.size(), 0) == std::ssize(text))
    return true;
  trace_.note("Nothing is kept: the file in state_dir could not be written");
  return false;
}

}  // namespace systole::fence::redfish
