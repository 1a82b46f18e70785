#include "web/access/login_helper.h"

#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <vector>

#include "base/os/process/child.h"
#include "base/text.h"

namespace systole::web {
namespace {

// A message is one packet of fields that each end in a zero byte.
//   question: user, address, and the password if there is one
//   answer:   a verdict, and then the reason, or the account's name, stamp, uid, user and groups
using Fields = std::vector<std::string>;
constexpr const char *kAccepted = "accepted", *kRefused = "refused", *kFailed = "failed";

bool send_fields(const Fd& socket, const Fields& fields) {
  std::string packet;
  for (const std::string& field : fields) packet += field + '\0';
  return ::send(socket.get(), packet.data(), packet.size(), MSG_NOSIGNAL) >= 0;
}

Fields receive_fields(const Fd& socket, std::size_t most = 8192) {
  std::vector<char> packet(most);
  const ssize_t size = TEMP_FAILURE_RETRY(::recv(socket.get(), packet.data(), packet.size() - 1, MSG_TRUNC));
  Fields fields;
  if (size >= std::ssize(packet)) return fields;  // Cut short, a question could lose its password.
  for (const char* at = packet.data(); at - packet.data() < size; at += fields.back().size() + 1)
    fields.emplace_back(at);
  return fields;
}

void send_answer(const Fd& socket, const Result<Account>& answer) {
  if (!answer) {
    send_fields(socket, {answer.error().code == Errc::kDenied ? kRefused : kFailed, answer.error().message});
    return;
  }
  Fields fields{kAccepted, answer->name, answer->stamp, std::to_string(answer->uid), answer->identity.user};
  fields.insert(fields.end(), answer->identity.groups.begin(), answer->identity.groups.end());
  send_fields(socket, fields);
}

Result<Account> receive_answer(const Fd& socket) {
  const Fields answer =
      receive_fields(socket, 128 << 10);  // A directory account may have thousands of groups.
  if (const auto uid = answer.size() >= 5 ? number_from<unsigned>(answer[3]) : std::nullopt;
      uid && answer[0] == kAccepted)
    return Account{answer[1], answer[2], {answer[4], {answer.begin() + 5, answer.end()}}, *uid};
  if (answer.size() != 2) return fail(Errc::kUnavailable, "the login helper crashed or took too long");
  return fail(answer[0] == kRefused ? Errc::kDenied : Errc::kUnavailable, "{}", answer[1]);
}

Result<std::pair<Fd, Fd>> socket_pair() {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
    return fail(Errc::kIo, "cannot make a socket for the login helper: {}", std::strerror(errno));
  return std::pair(Fd(ends[0]), Fd(ends[1]));
}

// A message of one byte that carries a descriptor.
class DescriptorMessage {
 public:
  DescriptorMessage() {
    message_.msg_iov = &data_;
    message_.msg_iovlen = 1;
    message_.msg_control = control_;
    message_.msg_controllen = sizeof control_;
  }

  bool send(const Fd& socket, int descriptor) {
    cmsghdr* header = CMSG_FIRSTHDR(&message_);
    header->cmsg_len = CMSG_LEN(sizeof descriptor);
    header->cmsg_level = SOL_SOCKET;
    header->cmsg_type = SCM_RIGHTS;
    std::memcpy(CMSG_DATA(header), &descriptor, sizeof descriptor);
    return ::sendmsg(socket.get(), &message_, MSG_NOSIGNAL) == 1;
  }

  Fd receive(const Fd& socket) {
    int descriptor = -1;
    if (TEMP_FAILURE_RETRY(::recvmsg(socket.get(), &message_, MSG_CMSG_CLOEXEC)) != 1) return {};
    if (const cmsghdr* header = CMSG_FIRSTHDR(&message_);
        header != nullptr && header->cmsg_type == SCM_RIGHTS)
      std::memcpy(&descriptor, CMSG_DATA(header), sizeof descriptor);
    return Fd(descriptor);
  }

 private:
  char byte_ = 0;
  iovec data_{&byte_, 1};
  alignas(cmsghdr) char control_[CMSG_SPACE(sizeof(int))] = {};
  msghdr message_{};
};

void check_once(const Fd& asker, const CheckAccount& check, Seconds patience) {
  std::signal(SIGCHLD, SIG_DFL);  // PAM modules wait for their own helpers.
  ::alarm(static_cast<unsigned>(patience.count()));
  const Fields question = receive_fields(asker);
  if (question.size() == 2) send_answer(asker, check({question[0], std::nullopt, question[1]}));
  if (question.size() == 3) send_answer(asker, check({question[0], question[2], question[1]}));
}

[[noreturn]] void serve_checks(Fd control, const CheckAccount& check, Seconds patience) {
  std::signal(SIGCHLD, SIG_IGN);  // No zombies.
  for (;;) {
    const Fd asker = DescriptorMessage().receive(control);
    if (!asker.open()) ::_exit(0);
    std::ignore = fork_copy({}, [&] {
      control.reset();
      check_once(asker, check, patience);
    });
  }
}

}  // namespace

Result<LoginHelper> LoginHelper::start(const std::function<Result<void>()>& prepare,
                                       const CheckAccount& check, Seconds patience) {
  auto ends = socket_pair();
  if (!ends) return fail(ends.error());
  const auto helper = fork_copy({}, [&] {
    ends->first.reset();
    const auto prepared = prepare().transform([] { return Account(); });
    send_answer(ends->second, prepared);
    if (!prepared) ::_exit(1);
    serve_checks(std::move(ends->second), check, patience);
  });
  if (!helper) return fail(Errc::kIo, "Cannot start the login helper: {}", helper.error().text());
  ends->second.reset();
  if (const auto ready = receive_answer(ends->first); !ready) return fail(ready.error());
  return LoginHelper(std::move(ends->first));
}

Result<Account> LoginHelper::check(const Credentials& credentials) const {
  Fields question{credentials.user, credentials.address};
  if (credentials.password) question.push_back(*credentials.password);
  for (const std::string& field : question)
    if (field.find('\0') != std::string::npos)
      return fail(Errc::kDenied, "the credentials contain a zero byte");

  auto ends = socket_pair();
  if (!ends) return fail(ends.error());
  if (!send_fields(ends->first, question) || !DescriptorMessage().send(control_, ends->second.get()))
    return fail(Errc::kUnavailable, "cannot reach the login helper: {}", std::strerror(errno));
  ends->second.reset();
  return receive_answer(ends->first);
}

bool LoginHelper::alive() const {
  pollfd hangup{control_.get(), 0, 0};
  return ::poll(&hangup, 1, 0) <= 0;
}

}  // namespace systole::web
