#include "lrmd/replica_keys.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "base/os/asio_runtime.h"
#include "base/os/fd.h"
#include "lrmd/remote_keys.h"

namespace systole::lrmd {
namespace {

std::string replicas_directory(const Paths& paths) { return paths.run + "/bundles"; }

Result<Fd> lock_replicas(const std::string& directory) {
  Fd lock(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (lock.open() && TEMP_FAILURE_RETRY(::flock(lock.get(), LOCK_EX)) == 0) return lock;
  return fail(errno == ENOENT ? Errc::kNotFound : Errc::kIo, "cannot lock {}: {}", directory,
              std::strerror(errno));
}

Result<std::string> write_in_place(const std::string& directory, const KeyFile& of_replicas,
                                   const std::string& replica) {
  std::string path = fmt::format("{}/{}/authkey", directory, replica);
  const std::string content = of_replicas.own_file(replica);
  const Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (file.open() && ::write(file.get(), content.data(), content.size()) == std::ssize(content) &&
      ::ftruncate(file.get(), std::ssize(content)) == 0)
    return path;
  return fail(Errc::kIo, "cannot write {}: {}", path, std::strerror(errno));
}

}  // namespace

Result<std::string> write_replica_key(const Paths& paths, const std::string& key_path,
                                      const std::string& host, const std::string& replica) {
  const auto files = posix_files();
  const std::string directory = replicas_directory(paths);
  const auto lock = files->make_directory(directory, 0700).and_then([&] { return lock_replicas(directory); });
  if (!lock) return fail(lock.error());
  const auto key = KeyFile::read(*files, key_path);
  if (!key) return fail(key.error());
  return files->make_directory(directory + "/" + replica, 0700).and_then([&] {
    return write_in_place(directory, key->for_replicas_on(host), replica);
  });
}

Result<void> renew_replica_keys(const Paths& paths, const std::string& key_path, const std::string& host) {
  const auto files = posix_files();
  const std::string directory = replicas_directory(paths);
  const auto lock = lock_replicas(directory);
  if (!lock) return lock.error().code == Errc::kNotFound ? Result<void>() : fail(lock.error());
  const auto key = KeyFile::read(*files, key_path);
  if (!key) return fail(key.error());
  const auto replicas = files->list(directory);
  if (!replicas) return fail(replicas.error());
  for (const std::string& replica : *replicas) {
    const auto written = write_in_place(directory, key->for_replicas_on(host), replica);
    if (!written) return fail(written.error());
  }
  return {};
}

}  // namespace systole::lrmd
