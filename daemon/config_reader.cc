#include "daemon/config_reader.h"

#include <pthread.h>

#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include "daemon/startup.h"

namespace systole::daemon {
namespace {

// One answer: the file's, or that it came too late. The main loop's alone.
struct Answer {
  void give(Timers& timers, ConfigReader::Loaded loaded) {
    timers.cancel(deadline);
    if (const auto call = std::exchange(done, nullptr)) call(std::move(loaded));
  }
  ConfigReader::Done done;
  Timers::Id deadline = 0;
};

}  // namespace

struct ConfigReader::Shared {
  std::function<Loaded()> read;
  std::mutex mutex;
  Timers* timers;  // Null once the reader is gone: a thread may outlive it.
};

ConfigReader::ConfigReader(Timers& timers, std::function<Loaded()> read, Milliseconds patience)
    : shared_(new Shared{std::move(read), {}, &timers}), patience_(patience) {}

ConfigReader::~ConfigReader() {
  const std::lock_guard held(shared_->mutex);
  shared_->timers = nullptr;
}

void ConfigReader::read(Done done) {
  Timers& timers = *shared_->timers;
  const auto answer = std::make_shared<Answer>(Answer{std::move(done)});
  answer->deadline = timers.after(patience_, [answer, &timers, patience = patience_] {
    answer->give(timers,
                 fail(Errc::kTimeout,
                      "a host name in its corosync.conf was not resolved within {} s, because DNS did not "
                      "answer: enter the nodes' names in /etc/hosts, or write numeric addresses",
                      patience / Seconds(1)));
  });
  const auto work = [shared = shared_, answer] {
    pthread_setname_np(pthread_self(), "config");
    Loaded loaded = shared->read();
    const std::lock_guard held(shared->mutex);
    if (shared->timers == nullptr) return;
    shared->timers->post(
        [answer, &timers = *shared->timers, loaded = std::move(loaded)] { answer->give(timers, loaded); });
  };
  try {
    std::thread(work).detach();
  } catch (const std::system_error& e) {
    timers.post([answer, &timers, why = std::string(e.what())] {
      answer->give(timers,
                   fail(Errc::kUnavailable, "no thread can be started to read corosync.conf: {}", why));
    });
  }
}

ConfigReader::Loaded reload_config(const Paths& paths, NodeId self) {
  const auto files = daemon_files(paths);
  auto setup = load_config(*files, paths, self);
  if (!setup) return fail(setup.error());
  return controller::RingHost::Loaded{std::move(setup->config), std::move(setup->digest)};
}

}  // namespace systole::daemon
