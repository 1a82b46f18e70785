#include "daemon/archive/archiver.h"

#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include "ipc/systole.pb.h"

namespace systole::daemon {
namespace {

constexpr std::size_t kMostQueuedBytes = 64U << 20, kMostQueuedTasks = 256;
constexpr Seconds kFinishWithin{2};
constexpr int kArchiverNice = 10;
constexpr const char* kInputSubject = "a scheduler input";

std::unexpected<Error> queue_full() { return fail(Errc::kUnavailable, "the disk is too slow"); }

}  // namespace

Archiver::Archiver(Timers& timers, Files& files, Logger log, const Paths& paths, std::string node,
                   Duration retry)
    : timers_(timers),
      log_(std::move(log)),
      inputs_(files, paths.pengine, std::move(node)),
      retry_(retry),
      thread_([this] { work(); }) {}

Archiver::~Archiver() {
  {
    const std::lock_guard lock(mutex_);
    end_by_ = Time::clock::now() + kFinishWithin;
  }
  changed_.notify_one();
  thread_.join();
}

bool Archiver::enqueue(Task task) {
  const std::lock_guard lock(mutex_);
  if (queued_bytes_ > kMostQueuedBytes || queue_.size() >= kMostQueuedTasks) return false;
  queued_bytes_ += task.bytes;
  queue_.push_back(std::move(task));
  changed_.notify_one();
  return true;
}

void Archiver::work() {
  pthread_setname_np(pthread_self(), "archiver");
  ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), kArchiverNice);
  for (Time retry_at{};;) {
    std::unique_lock lock(mutex_);
    const auto called = [this] { return end_by_ || !queue_.empty(); };
    if (!failures_.empty()) changed_.wait_until(lock, retry_at, called);
    // Other tasks do not put this off: a busy DC may never be without one.
    if (!failures_.empty() && !end_by_ && Time::clock::now() >= retry_at) {
      lock.unlock();
      retry();
      retry_at = Time::clock::now() + retry_;
      continue;
    }
    changed_.wait(lock, called);
    if (end_by_ && (queue_.empty() || Time::clock::now() > *end_by_)) return;
    const Task task = std::move(queue_.front());
    queue_.pop_front();
    queued_bytes_ -= task.bytes;
    lock.unlock();
    task.run();
  }
}

void Archiver::retry() {
  std::unique_lock lock(mutex_);
  const auto failures = failures_;
  lock.unlock();
  for (const auto& [subject, failure] : failures) report(subject, failure.again(), failure.again);
}

// A failure is logged when it begins, not each time.
void Archiver::report(const std::string& subject, const Result<void>& result, const Attempt& again) {
  const std::lock_guard lock(mutex_);
  if (result) {
    failures_.erase(subject);
    return;
  }
  const std::string message = fmt::format("Could not save {}: {}", subject, result.error().message);
  if (failures_.insert_or_assign(subject, Failure{message, again}).second) log_.warning("{}", message);
}

std::map<std::string, std::string> Archiver::warnings() const {
  const std::lock_guard lock(mutex_);
  std::map<std::string, std::string> messages;
  for (const auto& [subject, failure] : failures_) messages.emplace(subject, failure.message);
  return messages;
}

void Archiver::save(controller::PreparedInput input) {
  const auto kept = std::make_shared<const controller::PreparedInput>(std::move(input));
  const Attempt again = [this, kept] { return inputs_.save(*kept).transform([](const std::string&) {}); };
  auto run = [this, kept, again] {
    const auto saved = inputs_.save(*kept).transform([&](const std::string& path) {
      if (!path.empty() && kept->note.transition != 0)
        log_.info("Saved the input of transition {} as {}", kept->note.transition, path);
      if (!path.empty() && kept->note.saved) timers_.post(std::bind_front(kept->note.saved, path));
    });
    report(kInputSubject, saved, again);
  };
  if (!enqueue({std::move(run), kept->xml.size()})) report(kInputSubject, queue_full(), again);
}

void Archiver::answer(const ipc::InputRequest& request, std::function<void(const ipc::Response&)> done) {
  const auto respond = [done = std::move(done)](const Result<ipc::Response>& result) {
    ipc::Response response = result.value_or(ipc::Response());
    if (!result) {
      response.set_error(static_cast<int>(result.error().code) + 1);
      response.set_message(result.error().message);
    }
    return [done, response] { done(response); };
  };
  if (!enqueue({[this, request, respond] { timers_.post(respond(inputs_.answer(request))); }}))
    respond(queue_full())();
}

void Archiver::run(std::function<void()> work, std::function<void()> done) {
  const std::lock_guard lock(mutex_);
  queue_.push_back({[this, work = std::move(work), done = std::move(done)] {
    work();
    timers_.post(done);
  }});
  changed_.notify_one();
}

}  // namespace systole::daemon
