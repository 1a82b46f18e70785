#include "balancer/config/system.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <glob.h>
#include <netdb.h>
#include <sys/utsname.h>

#include <cstring>

#include "base/os/addresses.h"
#include "base/os/fd.h"
#include "base/os/process/user.h"

namespace systole::balancer {
namespace {

constexpr std::size_t kLargestFile = 16 << 20;

class RealSystem final : public System {
 public:
  Result<std::string> read_file(const std::string& path) const override {
    const Fd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
    std::string text;
    std::array<char, 16384> buffer{};
    while (text.size() <= kLargestFile) {
      const ssize_t count = file.open() ? read(file.get(), buffer.data(), buffer.size()) : -1;
      if (count == 0) return text;
      if (count < 0) {
        const int error = errno;
        return fail(error == ENOENT ? Errc::kNotFound : Errc::kIo, "cannot read {}: {}", path,
                    std::strerror(error));
      }
      text.append(buffer.data(), static_cast<std::size_t>(count));
    }
    return fail(Errc::kIo, "cannot read {}: it is larger than {} MiB", path, kLargestFile >> 20);
  }

  std::vector<std::string> glob(const std::string& pattern) const override {
    glob_t found{};
    std::vector<std::string> files;
    if (::glob(pattern.c_str(), GLOB_BRACE | GLOB_MARK, nullptr, &found) == 0) {
      files.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
    }
    globfree(&found);
    std::erase_if(files, [](const std::string& file) { return file.ends_with('/'); });
    return files;
  }

  std::optional<Address> resolve_host(const std::string& name, Family family) const override {
    const auto found = resolve(name, 0, family);
    // A link-local address is of no use without its interface, which a service cannot name.
    return found && found->front().scope() == 0 ? std::optional(found->front().address()) : std::nullopt;
  }

  std::optional<std::uint16_t> resolve_port(const std::string& name) const override {
    const servent* entry = getservbyname(name.c_str(), nullptr);
    if (entry == nullptr) return std::nullopt;
    return ntohs(static_cast<std::uint16_t>(entry->s_port));
  }

  bool has_user(const std::string& name) const override { return find_user(name).has_value(); }

  std::string host_name() const override {
    utsname names{};
    uname(&names);
    return names.nodename;
  }
};

}  // namespace

const System& real_system() {
  static const RealSystem system;
  return system;
}

}  // namespace systole::balancer
