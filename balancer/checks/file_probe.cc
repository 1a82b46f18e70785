// keepalived's FILE_CHECK: a number in a file.
#include <fcntl.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "balancer/checks/probe.h"
#include "base/text.h"

namespace systole::balancer::checks {
namespace {

class FileProbe final : public Probe {
 public:
  using Probe::Probe;

 private:
  void start() override {
    const FileCheck& file = check_.file;
    std::array<char, 64> text{};
    const Fd fd(::open(file.path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    // A file that is missing or holds no number counts as 0.
    if (fd.open() ? ::read(fd.get(), text.data(), text.size() - 1) < 0 : errno != ENOENT) {
      Outcome unreadable = system_failure(errno);
      unreadable.result =
          failed(fmt::format("Could not read {}: {}", file.path, unreadable.result.reason)).result;
      return finish(unreadable);
    }
    constexpr std::int64_t kLimit = std::int64_t{1} << 31;
    const auto value = std::clamp(lenient_number<std::int64_t>(text.data()).value_or(0), -kLimit, kLimit);
    const std::string reason = fmt::format("{} holds {}", file.path, value);
    if (file.weight == 0) return finish(value == 0 ? passed(reason) : failed(reason));
    const std::int64_t product = value * file.weight * (file.reverse ? -1 : 1);
    Outcome judged = product > -kLimit ? passed(reason) : failed(reason);
    if (judged.result.healthy) judged.result.weight_adjustment = std::min(product, kLimit - 1);
    finish(judged);
  }
};

}  // namespace

ProbePtr file_probe(Context& context, const Check& check) {
  return std::make_unique<FileProbe>(context, check);
}

}  // namespace systole::balancer::checks
