// Archiver: writes scheduler inputs and searches them, on a thread of low priority that also writes cib.xml.
// Neither the main loop nor the scheduler waits for it; if the disk falls behind, inputs are dropped.
// The last input that could not be written is tried again until there is room.
#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <thread>

#include "base/log.h"
#include "base/paths.h"
#include "controller/inputs/input_archive.h"

namespace systole::daemon {

class Archiver {
 public:
  // `timers` are the main loop's. `files` is used from the archiver's thread. `retry` is the time between
  // two attempts at what has failed.
  Archiver(Timers& timers, Files& files, Logger log, const Paths& paths, std::string node,
           Duration retry = Seconds(5));
  ~Archiver();  // Finishes what is queued, for at most 2 s after the task under way.
  Archiver(const Archiver&) = delete;
  Archiver& operator=(const Archiver&) = delete;

  void save(controller::PreparedInput input);  // From any thread.
  std::map<std::string, std::string> warnings() const;  // What failed when it was last tried.

  // On the main loop, where `done` is called too.
  void answer(const ipc::InputRequest& request, std::function<void(const ipc::Response&)> done);
  // Runs `work` on the thread, however full its queue is. The caller has one such task at a time.
  void run(std::function<void()> work, std::function<void()> done);

 private:
  struct Task {
    std::function<void()> run;
    std::size_t bytes = 0;
  };

  using Attempt = std::function<Result<void>()>;
  struct Failure {
    std::string message;
    Attempt again;
  };

  bool enqueue(Task task);  // False: the queue is full.
  void work();
  void retry();
  void report(const std::string& subject, const Result<void>& result, const Attempt& again);

  Timers& timers_;
  Logger log_;
  controller::InputArchive inputs_;
  const Duration retry_;

  mutable std::mutex mutex_;  // For the rest.
  std::condition_variable changed_;
  std::deque<Task> queue_;
  std::size_t queued_bytes_ = 0;
  std::map<std::string, Failure> failures_;  // By subject.
  std::optional<Time> end_by_;
  std::thread thread_;
};

}  // namespace systole::daemon
