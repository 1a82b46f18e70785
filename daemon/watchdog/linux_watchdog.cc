#include "daemon/watchdog/linux_watchdog.h"

#include <linux/watchdog.h>
#include <sys/ioctl.h>

#include <cerrno>

namespace systole::daemon {

Result<Milliseconds> LinuxWatchdog::arm() {
  auto opened = opener_.open();
  if (!opened) return fail(opened.error());
  watchdog_info info{};
  if (::ioctl(opened->get(), WDIOC_GETSUPPORT, &info) != 0)
    return fail(Errc::kInvalidConfig, "{} is not a watchdog; correct SBD_WATCHDOG_DEV", opener_.path());
  device_ = std::move(*opened);
  auto timeout = (info.options & WDIOF_MAGICCLOSE) != 0
                     ? set_up()
                     : fail(Errc::kUnsupported, "the driver of {} stops the timer when the daemon is killed",
                            opener_.path());
  if (!timeout) close_cleanly();
  return timeout;
}

// A driver may round the timeout or have a fixed one, so only what it reports counts.
Result<Milliseconds> LinuxWatchdog::set_up() {
  int seconds = static_cast<int>(timeout_.count());
  ::ioctl(device_.get(), WDIOC_SETTIMEOUT, &seconds);
  if (::ioctl(device_.get(), WDIOC_GETTIMEOUT, &seconds) != 0 || seconds <= 0)
    return fail(Errc::kUnsupported, "the driver of {} does not report its timeout", opener_.path());
  return Seconds(seconds);
}

void LinuxWatchdog::feed() { ::ioctl(device_.get(), WDIOC_KEEPALIVE, 0); }

// Closing does not tell whether the timer has stopped; WDIOS_DISABLECARD does.
Result<void> LinuxWatchdog::disarm() {
  int options = WDIOS_DISABLECARD;
  if (::ioctl(device_.get(), WDIOC_SETOPTIONS, &options) != 0 && errno == EBUSY)
    return fail(Errc::kUnsupported, "the driver of {} is loaded with nowayout", opener_.path());
  close_cleanly();
  return {};
}

void LinuxWatchdog::close_cleanly() {
  [[maybe_unused]] const ssize_t written = ::write(device_.get(), "V", 1);
  device_.reset();
}

}  // namespace systole::daemon
