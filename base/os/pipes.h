// Pipes to and from a program that this process starts.
//
// A foreign program gets pipes, and never a socket or a file in memory. Under SELinux it may enter a domain
// of its own, and the kernel then silently replaces each descriptor that this domain may not use by a null
// device. The usual policies let only pipes pass.
#pragma once

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <string>
#include <string_view>

#include "base/os/fd.h"

namespace systole {

// Both ends block, and are closed by exec().
struct Pipe {
  Fd read, write;

  // False: errno says why.
  [[nodiscard]] bool open() {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return false;
    read.reset(ends[0]);
    write.reset(ends[1]);
    return true;
  }
};

// The program's end blocks, as programs expect. Our end does not. Both are closed by exec().
struct ProgramPipe {
  enum class Direction { kToProgram, kFromProgram };
  Fd ours, theirs;

  // False: errno says why.
  [[nodiscard]] bool open(Direction direction) {
    Pipe pipe;
    if (!pipe.open()) return false;
    ours = std::move(pipe.read);
    theirs = std::move(pipe.write);
    if (direction == Direction::kToProgram) std::swap(ours, theirs);
    return ::fcntl(ours.get(), F_SETFL, O_NONBLOCK) == 0;
  }
};

// A program's standard input. Sending never blocks, because the program may itself be waiting until its
// output is read. The program's end stays open here too, so a program that has ended causes no SIGPIPE.
class ProgramInput {
 public:
  [[nodiscard]] bool open() { return pipe_.open(ProgramPipe::Direction::kToProgram); }
  const Fd& theirs() const { return pipe_.theirs; }

  void send(std::string_view text) {
    unsent_ += text;
    flush();
  }
  // The program sees the end of its input after all that has been sent.
  void end() {
    ended_ = true;
    flush();
  }

  // What the pipe could not take is kept. Call flush() when poll() reports this event.
  pollfd room() const { return {unsent_.empty() ? -1 : pipe_.ours.get(), POLLOUT, 0}; }
  void flush() {
    while (sent_ < unsent_.size()) {
      const ssize_t size = ::write(pipe_.ours.get(), unsent_.data() + sent_, unsent_.size() - sent_);
      if (size <= 0) return;
      sent_ += static_cast<std::size_t>(size);
    }
    unsent_.clear();
    sent_ = 0;
    if (ended_) pipe_.ours.reset();
  }

 private:
  ProgramPipe pipe_;
  std::string unsent_;
  std::size_t sent_ = 0;  // So many bytes at the beginning of unsent_ are in the pipe already.
  bool ended_ = false;
};

}  // namespace systole
