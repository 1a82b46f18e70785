// Redis: PING must be answered, after AUTH if there is a password.
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cstring>

#include "balancer/checks/replication.h"
#include "balancer/checks/socket.h"
#include "base/text.h"

namespace systole::balancer::checks {
namespace {

// Quoted for an inline command, whatever characters it has.
std::string redis_word(std::string_view text) {
  std::string word = "\"";
  for (const char byte : text) word += fmt::format("\\x{:02x}", static_cast<unsigned char>(byte));
  return word + '"';
}

// `error` begins with its code, such as NOAUTH.
Impairment redis_impairment(std::string_view error) {
  const std::string_view code = error.substr(0, error.find(' '));
  if (code == "BUSY" || error.starts_with("ERR max number of clients")) return Impairment::kBusy;
  if (is_one_of(code, "NOAUTH WRONGPASS NOPERM DENIED")) return Impairment::kRefused;
  return is_one_of(code, "LOADING MASTERDOWN") ? Impairment::kLoading : Impairment::kNone;
}

class RedisProbe final : public LineProbe {
 public:
  RedisProbe(Context& context, const Check& check)
      : LineProbe(context, check, false), logging_in_(!check.password.empty()) {
    const std::string user = check.login.empty() ? "" : redis_word(check.login) + " ";
    if (logging_in_) send(fmt::format("AUTH {}{}\r\n", user, redis_word(check.password)));
    send("PING\r\n");
  }

 private:
  void on_line(std::string_view line) override {
    if (line.starts_with("+PONG")) return finish(passed("PING answered"));
    const Impairment impairment =
        line.starts_with('-') ? redis_impairment(line.substr(1)) : Impairment::kNone;
    // A server without a password objects to AUTH, and still answers.
    if (std::exchange(logging_in_, false) && impairment == Impairment::kNone) return;
    finish(failed(line.substr(line.starts_with('-') ? 1 : 0), impairment));
  }

  bool logging_in_;
};

}  // namespace

Result<std::string> redis_replication(const LocalServer& server) {
  const std::string login =
      server.password.empty() ? "" : fmt::format("AUTH {}\r\n", redis_word(server.password));
  const std::string request = login + "INFO replication\r\nQUIT\r\n";
  sockaddr_un address{.sun_family = AF_UNIX};
  if (server.socket.copy(address.sun_path, sizeof address.sun_path - 1) < server.socket.size())
    return fail(Errc::kInvalidArgument, "The path {} is too long for a socket", server.socket);
  const Fd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      ::send(socket.get(), request.data(), request.size(), MSG_NOSIGNAL) < 0)
    return fail(Errc::kIo, "Cannot reach {}: {}", server.socket, std::strerror(errno));
  std::string reply;
  std::array<char, 4096> buffer{};
  for (ssize_t size = 0;
       reply.size() < kMaxReplyBytes && (size = ::read(socket.get(), buffer.data(), buffer.size())) > 0;)
    reply.append(buffer.data(), static_cast<std::size_t>(size));
  if (reply.contains("\nrole:")) return reply;
  for (const std::string_view line : split<std::string_view>(reply, "\r\n"))
    if (line.starts_with('-')) return fail(Errc::kIo, "{}", line.substr(1));
  return fail(Errc::kIo, "The server closed the connection");
}

ProbePtr redis_probe(Context& context, const Check& check) {
  return std::make_unique<RedisProbe>(context, check);
}

}  // namespace systole::balancer::checks
