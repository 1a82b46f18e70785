// corosync.conf is read beside the main loop.
#include "daemon/config_reader.h"

#include <gtest/gtest.h>

#include <future>

#include "base/no_threads.h"
#include "base/os/asio_runtime.h"

namespace systole::daemon {
namespace {

TEST(ConfigReader, TheMainLoopGoesOnWhileDnsIsSilent) {
  AsioRuntime runtime;
  std::promise<void> dns;
  const auto silent = [answered = dns.get_future().share()]() -> ConfigReader::Loaded {
    answered.wait();
    return controller::RingHost::Loaded{};
  };
  ConfigReader reader(runtime.timers(), silent, Milliseconds(1000));
  int turns = 0;
  std::string refused;
  runtime.timers().after(Milliseconds(1), [&] { ++turns; });
  reader.read([&](const ConfigReader::Loaded& loaded) {
    refused = loaded ? "Done" : loaded.error().message;
    runtime.stop();
  });
  runtime.run();
  EXPECT_EQ(turns, 1);
  EXPECT_NE(refused.find("not resolved within 1 s"), std::string::npos) << refused;
  dns.set_value();  // Nobody waits for that any more.
}

TEST(ConfigReader, WithoutAThreadItSaysSo) {
  AsioRuntime runtime;
  ConfigReader reader(runtime.timers(),
                      []() -> ConfigReader::Loaded { return controller::RingHost::Loaded{}; });
  Errc refused{};
  {
    const NoThreads none;
    reader.read([&](const ConfigReader::Loaded& loaded) {
      refused = loaded.error().code;
      runtime.stop();
    });
  }
  runtime.run();
  EXPECT_EQ(refused, Errc::kUnavailable);
}

TEST(ConfigReader, WhatWasReadComesOnTheMainLoop) {
  AsioRuntime runtime;
  const auto main = std::this_thread::get_id();
  ConfigReader reader(runtime.timers(), []() -> ConfigReader::Loaded {
    return controller::RingHost::Loaded{{}, Bytes{7}};
  });
  bool came = false;
  reader.read([&](const ConfigReader::Loaded& loaded) {
    came = loaded && loaded->digest == Bytes{7} && std::this_thread::get_id() == main;
    runtime.stop();
  });
  EXPECT_FALSE(came);  // Never inside the call.
  runtime.run();
  EXPECT_TRUE(came);
}

}  // namespace
}  // namespace systole::daemon
