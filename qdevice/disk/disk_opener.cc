#include "qdevice/disk/disk_opener.h"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <string>

#include "base/os/process/child.h"
#include "base/text.h"

namespace systole::qdevice {
namespace {

constexpr int kSocket = ChildSetup::kChannel;  // In the opener.
constexpr int kPause = 1000;         // Milliseconds between two attempts.
constexpr std::size_t kMost = 1024;  // Of a message.

// A message: one byte, which is an error's code or whether the disk that comes along is uncached, and the
// error's text.
union Control {
  cmsghdr header;
  char space[CMSG_SPACE(sizeof(int))];
};

void say(char first, const std::string& text, const Fd* disk) {
  std::string bytes(1, first);
  bytes += beginning(text, kMost - 1);
  iovec part{bytes.data(), bytes.size()};
  msghdr message{};
  message.msg_iov = &part;
  message.msg_iovlen = 1;
  Control control{};
  if (disk != nullptr) {
    const int fd = disk->get();
    message.msg_control = &control;
    message.msg_controllen = sizeof control.space;
    control.header.cmsg_level = SOL_SOCKET;
    control.header.cmsg_type = SCM_RIGHTS;
    control.header.cmsg_len = CMSG_LEN(sizeof fd);
    std::memcpy(CMSG_DATA(&control.header), &fd, sizeof fd);
  }
  ::sendmsg(kSocket, &message, MSG_NOSIGNAL);
}

// False: the daemon has ended.
bool hand_over(const DiskOpener::Open& open) {
  std::string said;
  pollfd daemon{kSocket, 0, 0};
  do {
    const auto disk = open();
    if (disk) {
      say(disk->uncached ? 1 : 0, "", &disk->fd);
      return true;
    }
    if (disk.error().message == said) continue;
    said = disk.error().message;
    say(static_cast<char>(disk.error().code), said, nullptr);
  } while (::poll(&daemon, 1, kPause) == 0);
  return false;
}

void serve(const DiskOpener::Open& open) {
  char asked = 0;
  while (hand_over(open) && ::recv(kSocket, &asked, 1, 0) == 1) {
  }
}

}  // namespace

DiskOpener::DiskOpener(const Open& open) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
    last_ = {Errc::kIo, fmt::format("cannot make a socket pair: {}", std::strerror(errno))};
    return;
  }
  socket_.reset(ends[0]);
  const Fd theirs(ends[1]);
  // Nothing else of the daemon's may stay open there, should the disk hang for ever. If the process does not
  // start, take() reports that.
  fork_orphan({.name = "qdisk-opener",
               .streams = ChildSetup::kNoStreams,
               .channel = theirs.get(),
               .close_others = true},
              [&] { serve(open); });
}

bool DiskOpener::again(Error why) {
  const char asked = 0;
  last_ = std::move(why);
  return socket_.open() && ::send(socket_.get(), &asked, 1, MSG_NOSIGNAL) == 1;
}

Result<OpenDisk> DiskOpener::take(Milliseconds patience) {
  pollfd opener{socket_.get(), POLLIN, 0};
  while (socket_.open() && ::poll(&opener, 1, static_cast<int>(patience.count())) > 0) {
    patience = {};
    char bytes[kMost];
    iovec part{bytes, sizeof bytes};
    Control control{};
    msghdr message{};
    message.msg_iov = &part;
    message.msg_iovlen = 1;
    message.msg_control = &control;
    message.msg_controllen = sizeof control.space;
    const ssize_t size = ::recvmsg(socket_.get(), &message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
    if (size <= 0) {
      socket_.reset();
      last_ = {Errc::kIo, "the helper process that opens it has exited: restart this node's daemon"};
    } else if (message.msg_controllen >= CMSG_LEN(sizeof(int))) {
      int fd = -1;
      std::memcpy(&fd, CMSG_DATA(&control.header), sizeof fd);
      return OpenDisk{Fd(fd), bytes[0] != 0};
    } else if ((message.msg_flags & MSG_CTRUNC) != 0) {
      again({Errc::kIo, "this node's daemon has no file descriptor free for it"});
    } else {
      last_ = {static_cast<Errc>(bytes[0]), std::string(bytes + 1, static_cast<std::size_t>(size) - 1)};
    }
  }
  return fail(last_);
}

}  // namespace systole::qdevice
