#include "admin/session/secret_files.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

// The EVP interface would link all of OpenSSL's providers into the tools.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
#include <openssl/md5.h>

#include "admin/session/host.h"
#include "base/os/fd.h"
#include "base/sha256.h"
#include "lrmd/secrets/secret.h"
#include "report/format/output.h"

namespace systole::cli {

std::string secret_digest(const std::string& value) {
  unsigned char sum[MD5_DIGEST_LENGTH];
  MD5(reinterpret_cast<const unsigned char*>(value.data()), value.size(), sum);
  return hex(sum);
}
#pragma GCC diagnostic pop

namespace {

// A value and its sum are two files: nobody may read between the two writes.
Fd lock_secrets(const std::string& directory, int how) {
  Fd fd(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (fd.open()) ::flock(fd.get(), how);
  return fd;
}

Result<void> make_private_directory(const std::string& path) {
  std::error_code ignored;  // mkdir() reports it.
  std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
  if (::mkdir(path.c_str(), 0700) == 0 || errno == EEXIST) return {};
  return fail(Errc::kIo, "Cannot create {}: {}", path, std::strerror(errno));
}

std::string without_trailing_space(const std::string& text) {
  return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

}  // namespace

Result<void> check_secret_name(const SecretName& name) {
  for (const std::string& part : {name.resource, name.parameter}) {
    if (part.empty() || part[0] == '.' || part.find('/') != std::string::npos || printable(part) != part)
      return fail(Errc::kInvalidArgument, "\"{}\" cannot name a secret: it is not a plain file name",
                  printable(part));
  }
  if (name.parameter.ends_with(".sign"))
    return fail(Errc::kInvalidArgument, "Parameter {} cannot be a secret: .sign names the checksums",
                name.parameter);
  return {};
}

Result<void> SecretFiles::check_access() const {
  if (::access(directory_.c_str(), R_OK | X_OK) == 0 || errno != EACCES) return {};
  return fail(Errc::kDenied, "Only root can read the secrets in {}", directory_);
}

Result<std::string> SecretFiles::read(const SecretName& name) const {
  if (auto usable = check_secret_name(name).and_then([this] { return check_access(); }); !usable)
    return fail(usable.error());
  const Fd lock = lock_secrets(directory_, LOCK_SH);
  const auto problem = [&name](Errc code, const std::string& what) {
    return fail(code, "Secret {} of {} {}; set it again, or run `cibsecret sync` on a node that has it",
                name.parameter, name.resource, what);
  };
  const std::string file = path(name);
  if (!file_exists(file)) return problem(Errc::kNotFound, fmt::format("is missing ({})", file));
  auto value = read_file(file, lrmd::kLongestSecret + 1);
  const auto sum = read_file(file + ".sign", 1024);
  if (!value || !sum)
    return problem(Errc::kCorrupt,
                   fmt::format("is unreadable ({})", (value ? sum.error() : value.error()).message));
  if (value->ends_with('\n')) value->pop_back();
  if (value->find('\0') == std::string::npos) {
    for (const std::string& candidate : {*value, without_trailing_space(*value)})
      if (secret_digest(candidate) == without_trailing_space(*sum)) return candidate;
  }
  return problem(Errc::kCorrupt, fmt::format("does not match its checksum ({}.sign)", file));
}

Result<void> SecretFiles::write(const SecretName& name, const std::string& value) const {
  if (auto named = check_secret_name(name); !named) return named;
  if (value.find('\0') != std::string::npos)
    return fail(Errc::kInvalidArgument, "A secret cannot have a zero byte");
  if (auto made = make_private_directory(directory_); !made) return made;
  const Fd lock = lock_secrets(directory_, LOCK_EX);
  if (auto made = make_private_directory(directory_ + "/" + name.resource); !made) return made;
  if (auto written = write_file(path(name), value + "\n"); !written) return written;
  return write_file(path(name) + ".sign", secret_digest(value) + "\n");
}

Result<void> SecretFiles::remove(const SecretName& name) const {
  if (auto usable = check_secret_name(name).and_then([this] { return check_access(); }); !usable)
    return usable;
  const Fd lock = lock_secrets(directory_, LOCK_EX);
  for (const std::string& file : {path(name), path(name) + ".sign"}) {
    if (!file_exists(file)) continue;
    if (auto removed = remove_file(file); !removed) return removed;
  }
  ::rmdir((directory_ + "/" + name.resource).c_str());  // Fails while it has other secrets.
  return {};
}

Result<std::vector<SecretName>> SecretFiles::list() const {
  if (auto allowed = check_access(); !allowed) return fail(allowed.error());
  std::vector<SecretName> names;
  for (const std::string& resource : list_folder(directory_)) {
    for (const std::string& file : list_folder(directory_ + "/" + resource))
      if (!file.ends_with(".sign")) names.push_back({resource, file});
  }
  return names;
}

}  // namespace systole::cli
