#include "lrmd/process_helper.h"

#include <sys/socket.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>

#include "base/os/process/child.h"

namespace systole::lrmd {
namespace {

Result<std::string> find_program(const std::string& given) {
  std::vector<std::string> places{given};
  if (given.empty()) {
    std::error_code error;
    const auto self = std::filesystem::read_symlink("/proc/self/exe", error);
    places = {"/usr/lib/systole/systole-execd", "/usr/libexec/systole/systole-execd",
              "/usr/sbin/systole-execd"};
    if (!error) places.insert(places.begin(), self.parent_path() / "systole-execd");
  }
  for (const auto& place : places) {
    if (::access(place.c_str(), X_OK) == 0) return place;
  }
  return fail(Errc::kNotFound, "the process helper systole-execd is not installed: looked for {}",
              fmt::join(places, ", "));
}

}  // namespace

Result<HelperHandle> start_process_helper(const std::string& program) {
  const auto path = find_program(program);
  if (!path) return fail(path.error());
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
    return fail(Errc::kIo, "cannot make a socket pair for the process helper: {}", std::strerror(errno));
  }
  Fd ours(ends[0]);
  const Fd theirs(ends[1]);
  const auto pid = start_child({.words = {"systole-execd"}, .file = *path},
                               {.channel = theirs.get(), .close_others = true});
  if (!pid) return fail(Errc::kIo, "cannot start the process helper {}: {}", *path, pid.error().text());
  return HelperHandle{ours.release(), *pid};
}

}  // namespace systole::lrmd
