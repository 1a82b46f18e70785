// PowerWatch: reads a lost node's power state again and again while its fencing waits. A node that is off
// neither fences nor comes back by itself, so there is nothing to wait for.
#pragma once

#include "stonith/requests/device_pool.h"

namespace systole::stonith {

class PowerWatch {
 public:
  static constexpr Seconds kPause{2};  // Between the readings of one level.

  // `off` is called at most once, on a later turn, when every device of a level reads "off". It may destroy
  // the watch.
  PowerWatch(const Context& context, DevicePool& devices, const Request& request, std::function<void()> off);
  ~PowerWatch();
  PowerWatch(const PowerWatch&) = delete;
  PowerWatch& operator=(const PowerWatch&) = delete;

 private:
  struct Reading {
    std::vector<Step> steps;
    DeviceRunner::Id query = 0;
    Timers::Id timer = 0;
  };
  void read(Reading& level, std::size_t next);

  const Context& context_;
  DevicePool& devices_;
  std::string target_;
  std::function<void()> off_;
  std::vector<Reading> levels_;
};

}  // namespace systole::stonith
