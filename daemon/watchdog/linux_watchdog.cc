#include "daemon/watchdog/linux_watchdog.h"

#include <linux/watchdog.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>

namespace systole::daemon {
namespace {

bool is_ipmi(const watchdog_info& info) {
  return std::string(std::begin(info.identity), std::ranges::find(info.identity, 0)) == "IPMI";
}

// Source: the kernel's Documentation/driver-api/ipmi.rst. The other actions reset the host or cut its power.
bool has_no_action(const std::string& parameter) {
  std::string action;
  return std::ifstream(parameter) >> action && action == "none";
}

// Whether the timer goes on when the device is closed without a "V". Linux's ipmi_watchdog behaves so, but
// reports no options at all.
bool outlasts_its_user(const watchdog_info& info) {
  return (info.options & WDIOF_MAGICCLOSE) != 0 || is_ipmi(info);
}

}  // namespace

int LinuxWatchdog::system_ioctl(int fd, unsigned long request, void* argument) {
  return ::ioctl(fd, request, argument);
}

Result<stonith::WatchdogTimes> LinuxWatchdog::arm() {
  auto opened = opener_.open();
  if (!opened) return fail(opened.error());
  watchdog_info info{};
  if (ioctl_(opened->get(), WDIOC_GETSUPPORT, &info) != 0)
    return fail(Errc::kInvalidConfig, "{} is not a watchdog; correct SBD_WATCHDOG_DEV", opener_.path());
  device_ = std::move(*opened);
  if (is_ipmi(info) && has_no_action(ipmi_action_)) {
    close_cleanly();
    return fail(Errc::kInvalidConfig,
                "ipmi_watchdog is loaded with action=none, so {} resets nothing; load it with action=reset",
                opener_.path());
  }
  auto times = outlasts_its_user(info)
                   ? set_up()
                   : fail(Errc::kUnsupported, "the driver of {} stops the timer when the daemon is killed",
                          opener_.path());
  if (!times) close_cleanly();
  return times;
}

// A driver may round the timeout or have a fixed one, so only what it reports counts.
Result<stonith::WatchdogTimes> LinuxWatchdog::set_up() {
  int seconds = static_cast<int>(timeout_.count());
  ioctl_(device_.get(), WDIOC_SETTIMEOUT, &seconds);
  if (ioctl_(device_.get(), WDIOC_GETTIMEOUT, &seconds) != 0 || seconds <= 0)
    return fail(Errc::kUnsupported, "the driver of {} does not report its timeout", opener_.path());
  // Opening starts most timers. That of ipmi_watchdog starts now, and only this shows that the BMC has it.
  if (ioctl_(device_.get(), WDIOC_KEEPALIVE, nullptr) != 0)
    return fail(Errc::kIo, "the driver of {} could not start the timer: {}", opener_.path(),
                std::strerror(errno));
  // The kernel may still remember the "V" with which an earlier user has closed a stopped timer. It would
  // then stop the timer when this daemon is killed. Only a write withdraws that.
  if (::write(device_.get(), "-", 1) != 1)
    return fail(Errc::kIo, "cannot write to {}: {}", opener_.path(), std::strerror(errno));
  drivers_timeout_ = Seconds(seconds);
  feed();
  return stonith::WatchdogTimes{drivers_timeout_, std::min(pretimeout(), drivers_timeout_)};
}

// A driver may have one without reporting WDIOF_PRETIMEOUT, so every driver is asked.
Seconds LinuxWatchdog::pretimeout() {
  int seconds = 0;
  return Seconds(ioctl_(device_.get(), WDIOC_GETPRETIMEOUT, &seconds) == 0 ? std::max(seconds, 0) : 0);
}

// The hardware may get the new value only with the next feeding.
bool LinuxWatchdog::drop_pretimeout() {
  int seconds = 0;
  ioctl_(device_.get(), WDIOC_SETPRETIMEOUT, &seconds);
  feed();
  return pretimeout() == Seconds();
}

void LinuxWatchdog::feed_for_test(Milliseconds delay) {
  opener_.timer().restart(std::chrono::steady_clock::now() + delay, drivers_timeout_);
  ioctl_(device_.get(), WDIOC_KEEPALIVE, nullptr);
}

// Closing does not tell whether the timer has stopped; WDIOS_DISABLECARD does.
Result<void> LinuxWatchdog::disarm() {
  // That holds with nowayout too: nobody counts on a reset, and another program may go on feeding.
  opener_.timer().stop();
  int options = WDIOS_DISABLECARD;
  if (ioctl_(device_.get(), WDIOC_SETOPTIONS, &options) != 0 && errno == EBUSY)
    return fail(Errc::kUnsupported, "the driver of {} is loaded with nowayout", opener_.path());
  close_cleanly();
  return {};
}

void LinuxWatchdog::close_cleanly() {
  [[maybe_unused]] const ssize_t written = ::write(device_.get(), "V", 1);
  device_.reset();
}

}  // namespace systole::daemon
