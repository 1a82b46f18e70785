#include "sim/jobs.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <new>
#include <vector>

#include "base/check.h"

namespace systole::sim {
namespace {

using Moment = std::chrono::steady_clock::time_point;
constexpr std::chrono::seconds kPatience{900};

Moment moment() { return std::chrono::steady_clock::now(); }

void write_all(int fd, const void* data, std::size_t size) {
  const char* at = static_cast<const char*>(data);
  while (size > 0) {
    const ssize_t n = ::write(fd, at, size);
    if (n <= 0) ::_exit(1);
    at += n;
    size -= static_cast<std::size_t>(n);
  }
}

// What the processes share: who is free takes the next one, since one may take as long as hundreds of others.
struct Shared {
  static constexpr unsigned kMostJobs = 512;
  std::atomic<std::uint64_t> next;
  std::atomic<std::uint64_t> at[kMostJobs];  // What each works at.
};
static_assert(std::atomic<std::uint64_t>::is_always_lock_free);

class Pool {
 public:
  Pool(unsigned jobs, std::uint64_t first, std::uint64_t count,
       const std::function<std::string(std::uint64_t)>& work,
       const std::function<bool(std::uint64_t, const std::string&)>& got)
      : end_(first + count), work_(work), got_(got), workers_(std::min(jobs, Shared::kMostJobs)) {
    void* memory = ::mmap(nullptr, sizeof(Shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    check(memory != MAP_FAILED, "memory that processes share");
    shared_ = new (memory) Shared{};
    shared_->next = first;
    for (std::size_t i = 0; i < workers_.size(); ++i) {
      workers_[i].at = &shared_->at[i];
      start(workers_[i]);
    }
  }
  ~Pool() { ::munmap(shared_, sizeof(Shared)); }
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;

  void run() {
    while (!stop_) {
      std::vector<pollfd> fds;
      std::vector<Worker*> who;
      for (Worker& w : workers_) {
        if (w.fd < 0) continue;
        fds.push_back({w.fd, POLLIN, 0});
        who.push_back(&w);
      }
      if (fds.empty()) return;
      ::poll(fds.data(), fds.size(), 1000);
      for (std::size_t i = 0; i < fds.size() && !stop_; ++i) {
        if ((fds[i].revents & (POLLIN | POLLHUP)) != 0)
          read_from(*who[i]);
        else if (moment() - who[i]->since > kPatience)
          died(*who[i], "it does not end");
      }
    }
    for (Worker& w : workers_) end(w);
  }

 private:
  struct Worker {
    std::atomic<std::uint64_t>* at = nullptr;
    int fd = -1;
    pid_t pid = -1;
    Moment since{};
    std::string buffer;
  };
  // Before a result's bytes on the pipe.
  struct Header {
    std::uint64_t n, size;
  };

  void start(Worker& w) {
    w.buffer.clear();
    w.since = moment();
    if (shared_->next >= end_) return;
    int pipe[2];
    check(::pipe(pipe) == 0, "a pipe");
    std::fflush(nullptr);
    w.pid = ::fork();
    check(w.pid >= 0, "another process");
    if (w.pid == 0) {
      ::close(pipe[0]);
      for (*w.at = shared_->next++; *w.at < end_; *w.at = shared_->next++) {
        const std::string result = work_(*w.at);
        const Header header{*w.at, result.size()};
        write_all(pipe[1], &header, sizeof header);
        write_all(pipe[1], result.data(), result.size());
      }
      ::_exit(0);
    }
    ::close(pipe[1]);
    w.fd = pipe[0];
  }
  int end(Worker& w) {
    if (w.fd < 0) return 0;
    ::close(w.fd);
    w.fd = -1;
    ::kill(w.pid, SIGKILL);
    int status = 0;
    ::waitpid(w.pid, &status, 0);
    return status;
  }
  void died(Worker& w, const std::string& why) {
    const std::uint64_t at = *w.at;
    end(w);
    start(w);
    take(at, "!died: " + why);
  }
  void take(std::uint64_t n, const std::string& result) { stop_ = !got_(n, result) || stop_; }
  void read_from(Worker& w) {
    char bytes[65536];
    const ssize_t n = ::read(w.fd, bytes, sizeof bytes);
    if (n > 0) w.buffer.append(bytes, static_cast<std::size_t>(n));
    Header header{};
    while (w.buffer.size() >= sizeof header) {
      std::memcpy(&header, w.buffer.data(), sizeof header);
      if (w.buffer.size() < sizeof header + header.size) break;
      const std::string result = w.buffer.substr(sizeof header, header.size);
      w.buffer.erase(0, sizeof header + header.size);
      w.since = moment();
      take(header.n, result);
    }
    if (n > 0) return;
    int status = 0;
    ::waitpid(w.pid, &status, 0);
    ::close(w.fd);
    w.fd = -1;
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return;
    died(w, WIFSIGNALED(status) ? fmt::format("it ends with signal {}", WTERMSIG(status)) : "it ends");
  }

  std::uint64_t end_;
  const std::function<std::string(std::uint64_t)>& work_;
  const std::function<bool(std::uint64_t, const std::string&)>& got_;
  std::vector<Worker> workers_;
  Shared* shared_ = nullptr;
  bool stop_ = false;
};

}  // namespace

void run_jobs(unsigned jobs, std::uint64_t first, std::uint64_t count,
              const std::function<std::string(std::uint64_t)>& work,
              const std::function<bool(std::uint64_t, const std::string&)>& got) {
  Pool(std::max(1U, jobs), first, count, work, got).run();
}

}  // namespace systole::sim
