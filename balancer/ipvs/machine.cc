#include "balancer/ipvs/machine.h"

#include <fcntl.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <filesystem>

#include "balancer/ipvs/address_label.h"
#include "base/os/fd.h"
#include "base/os/run_program.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

constexpr std::chrono::seconds kProgramTimeout{15};

Error sysctl_error(const char* verb, std::string name, int number) {
  std::replace(name.begin(), name.end(), '/', '.');
  Errc code = Errc::kIo;
  if (number == ENOENT || number == ENOTDIR) code = Errc::kNotFound;
  if (number == EACCES || number == EPERM || number == EROFS) code = Errc::kDenied;
  if (number == EINVAL) code = Errc::kInvalidArgument;
  return {code, fmt::format("Could not {} the sysctl {}: {}", verb, name, std::strerror(number))};
}

Result<std::string> find_system_program(const std::string& name) {
  for (const char* directory : {"/usr/local/sbin/", "/usr/sbin/", "/sbin/", "/usr/bin/", "/bin/"})
    if (::access((directory + name).c_str(), X_OK) == 0) return directory + name;
  return fail(Errc::kUnsupported, "The program {} is not installed", name);
}

class RealMachine : public Machine {
 public:
  Result<std::string> read_sysctl(const std::string& name) override {
    const Fd file(::open(("/proc/sys/" + name).c_str(), O_RDONLY | O_CLOEXEC));
    std::array<char, 4096> buffer{};
    const ssize_t count = file.open() ? ::read(file.get(), buffer.data(), buffer.size()) : -1;
    if (count < 0) return fail(sysctl_error("read", name, errno));
    return squeeze_blanks(std::string(buffer.data(), static_cast<std::size_t>(count)));
  }

  Result<void> write_sysctl(const std::string& name, const std::string& value) override {
    const std::string line = value + "\n";
    const Fd file(::open(("/proc/sys/" + name).c_str(), O_WRONLY | O_CLOEXEC));
    if (!file.open() || ::write(file.get(), line.data(), line.size()) < 0)
      return fail(sysctl_error("set", name, errno));
    return {};
  }

  std::vector<std::string> list_sysctls(const std::string& directory) override {
    std::vector<std::string> names;
    std::error_code error;
    for (std::filesystem::directory_iterator entry("/proc/sys/" + directory, error), end;
         !error && entry != end; entry.increment(error))
      names.push_back(entry->path().filename());
    return names;
  }

  Result<std::optional<std::uint32_t>> read_label(const Address& address) override {
    return read_address_label(address);
  }

  Result<void> write_label(const Address& address, std::optional<std::uint32_t> label) override {
    return write_address_label(address, label);
  }

  Result<std::string> run(const std::vector<std::string>& words, const std::string& input) override {
    auto path = find_system_program(words.front());
    if (!path) return path;
    ProgramCall call{words, std::vector<std::string>{"PATH=/usr/sbin:/usr/bin:/sbin:/bin"}, input,
                     ProgramCall::Capture::kMerged, kProgramTimeout};
    call.words.front() = *path;
    const auto end = run_program(std::move(call));
    if (!end) return fail(end.error());
    if (end->code == 0) return end->output;
    return fail(Errc::kIo, "{} failed: {}", *path,
                beginning(end->output.substr(0, end->output.find('\n')), 300));
  }
};

}  // namespace

Machine& real_machine() {
  static RealMachine machine;
  return machine;
}

std::string squeeze_blanks(const std::string& text) {
  return fmt::format("{}", fmt::join(split(text, " \t\r\n\f\v"), " "));
}

}  // namespace systole::balancer
