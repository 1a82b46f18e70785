#include "balancer/checks/socket.h"

#include <linux/tcp.h>
#include <netinet/in.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/epoll.h>

#include <array>
#include <cstring>

#include "balancer/checks/certificate.h"
#include "base/os/addresses.h"

namespace systole::balancer::checks {
namespace {

template <typename T>
bool set_socket_option(int fd, int level, int name, const T& value) {
  return ::setsockopt(fd, level, name, &value, sizeof value) == 0;
}

Outcome setup_failure(std::string_view what) {
  const int error = errno;
  Outcome outcome = failed(fmt::format("Could not {}: {}", what, std::strerror(error)));
  outcome.shortage = error != EADDRNOTAVAIL && system_failure(error).shortage;
  return outcome;
}

Outcome bad_address(const std::string& address) {
  return failed(fmt::format("\"{}\" is not an IP address", address));
}

SSL_CTX* client_tls_context() {
  static SSL_CTX* const context = [] {
    SSL_CTX* made = SSL_CTX_new(TLS_client_method());
    if (made != nullptr) SSL_CTX_set_mode(made, SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    return made;
  }();
  return context;
}

std::optional<SocketAddress> socket_address(const std::string& text, std::uint16_t port) {
  const auto address = parse_ip(text);
  return address ? std::optional(SocketAddress(*address, port)) : std::nullopt;
}

}  // namespace

std::string bracketed(const std::string& address) {
  return address.find(':') == std::string::npos ? address : "[" + address + "]";
}

std::string local_endpoint(int fd) {
  const auto local = bound_address(fd);
  return local ? fmt::format("{}:{}", bracketed(scoped_text(*local)), local->port()) : ":";
}

std::optional<Outcome> prepare_socket(int fd, int family, const Check& check) {
  if (check.fwmark != 0 && !set_socket_option(fd, SOL_SOCKET, SO_MARK, check.fwmark))
    return setup_failure("set the firewall mark");
  const std::string& device = check.bind_interface;
  if (!device.empty() && ::setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, device.c_str(),
                                      static_cast<socklen_t>(device.size())) != 0)
    return setup_failure("use interface " + device);
  if (check.bind_address.empty() && check.bind_port == 0) return std::nullopt;
  const std::string any = family == AF_INET ? "0.0.0.0" : "::";
  const auto source = socket_address(check.bind_address.empty() ? any : check.bind_address, check.bind_port);
  if (!source) return bad_address(check.bind_address);
  if (check.bind_port != 0) {
    set_socket_option(fd, SOL_SOCKET, SO_REUSEADDR, 1);
    set_socket_option(fd, SOL_SOCKET, SO_LINGER, linger{1, 0});  // TIME_WAIT would block the next run.
  } else {
    set_socket_option(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 1);
  }
  if (::bind(fd, source->get(), source->size()) != 0) return setup_failure("use the source address");
  return std::nullopt;
}

bool received_too_much(int fd) {
  tcp_info info{};
  socklen_t size = sizeof info;
  return ::getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &size) == 0 &&
         info.tcpi_bytes_received > kMaxReplyBytes;
}

StreamProbe::StreamProbe(Context& context, const Check& check, bool tls)
    : Probe(context, check), use_tls_(tls), watch_(context.poller, [this](std::uint32_t) { on_ready(); }) {}

StreamProbe::~StreamProbe() { SSL_free(tls_); }

void StreamProbe::reset_on_close() { set_socket_option(socket_.get(), SOL_SOCKET, SO_LINGER, linger{1, 0}); }

void StreamProbe::connect(const std::string& address, std::uint16_t port) {
  const auto server = socket_address(address, port);
  if (!server) return finish(bad_address(address));
  socket_.reset(::socket(server->family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!socket_.open()) return finish(system_failure(errno));
  if (auto problem = prepare_socket(socket_.get(), server->family(), check_)) return finish(*problem);
  if (::connect(socket_.get(), server->get(), server->size()) != 0 && errno != EINPROGRESS)
    return finish(system_failure(errno));
  // With a request to send, the attempt to send it tells whether the connection is there.
  connected_ = established_ = !use_tls_ && !output_.empty();
  if (established_) flush();
  if (!finished())
    watch_or_finish(watch_, socket_.get(), established_ && output_.empty() ? EPOLLIN : EPOLLOUT);
}

void StreamProbe::on_ready() {
  if (finished()) return;
  tls_wants_write_ = false;
  if (established_ || establish()) {
    if (!finished()) flush();
    if (!finished()) receive();
    flush();  // Also a last QUIT.
  }
  if (finished()) return;
  const bool write = tls_wants_write_ || (established_ && !output_.empty());
  watch_or_finish(watch_, socket_.get(), write ? EPOLLIN | EPOLLOUT : std::uint32_t{EPOLLIN});
}

bool StreamProbe::establish() {
  if (!connected_) {
    int error = 0;
    socklen_t size = sizeof error;
    ::getsockopt(socket_.get(), SOL_SOCKET, SO_ERROR, &error, &size);
    if (error == 0 && use_tls_) {
      tls_ = SSL_new(client_tls_context());
      if (tls_ == nullptr || SSL_set_fd(tls_, socket_.get()) != 1) error = ENOMEM;
    }
    if (error != 0) {
      finish(system_failure(error));
      return false;
    }
    connected_ = true;
    if (tls_ != nullptr && !prepare_tls(tls_)) return false;
  }
  if (tls_ != nullptr) {
    ERR_clear_error();
    if (const int result = SSL_connect(tls_); result != 1) {
      wait_for_tls(result);
      return false;
    }
    certificate_expires_ = near_expiry(SSL_get0_peer_certificate(tls_), std::time(nullptr));
  }
  established_ = true;
  on_connected();
  return true;
}

void StreamProbe::wait_for_tls(int result) {
  const int error = SSL_get_error(tls_, result);
  tls_wants_write_ = error == SSL_ERROR_WANT_WRITE;
  if (error == SSL_ERROR_WANT_READ || tls_wants_write_) return;
  const char* reason = ERR_reason_error_string(ERR_get_error());
  on_broken(
      failed(fmt::format("TLS failed: {}", reason != nullptr ? reason : "the server closed the connection")));
  ERR_clear_error();
}

void StreamProbe::receive() {
  std::array<char, 16 << 10> buffer;  // Holds a whole TLS record, so that none stays behind in OpenSSL.
  ssize_t count = 0;
  if (tls_ != nullptr) {
    ERR_clear_error();
    const int result = SSL_read(tls_, buffer.data(), static_cast<int>(buffer.size()));
    if (result <= 0) return wait_for_tls(result);
    count = result;
  } else {
    count = ::recv(socket_.get(), buffer.data(), buffer.size(), 0);
  }
  if (count == 0) return on_end();
  if (count < 0) return errno == EAGAIN ? void() : on_broken(system_failure(errno));
  received_ += static_cast<std::size_t>(count);
  if (received_ > kMaxReplyBytes) return finish(reply_too_long());
  on_data({buffer.data(), static_cast<std::size_t>(count)});
}

void StreamProbe::flush() {
  if (!output_.empty()) {
    ssize_t count = 0;
    if (tls_ != nullptr) {
      ERR_clear_error();
      const int result = SSL_write(tls_, output_.data(), static_cast<int>(output_.size()));
      if (result <= 0) return wait_for_tls(result);
      count = result;
    } else {
      count = ::send(socket_.get(), output_.data(), output_.size(), MSG_NOSIGNAL);
    }
    if (count < 0) return errno == EAGAIN ? void() : finish(system_failure(errno));
    output_.erase(0, static_cast<std::size_t>(count));
    if (output_.empty()) on_sent();
  }
  if (output_.empty() && std::exchange(end_output_, false)) ::shutdown(socket_.get(), SHUT_WR);
}

void LineProbe::on_data(std::string_view bytes) {
  constexpr std::size_t kMaxLine = 16 << 10;
  input_ += bytes;
  std::size_t begin = 0;
  for (std::size_t end = 0; !finished() && (end = input_.find('\n', begin)) != std::string::npos;
       begin = end + 1)
    on_line(std::string_view(input_).substr(begin, end - begin));
  input_.erase(0, begin);
  if (input_.size() > kMaxLine) finish(failed("A line of the reply is longer than 16 KiB"));
}

DatagramProbe::DatagramProbe(Context& context, const Check& check, bool resend)
    : Probe(context, check),
      resend_(resend),
      watch_(context.poller, [this](std::uint32_t) { receive(); }),
      timer_(context.poller, [this] { transmit(); }) {}

int DatagramProbe::open_socket(int family) {
  return ::socket(family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
}

void DatagramProbe::start() {
  const auto server = socket_address(check_.address, check_.port);
  if (!server) return finish(bad_address(check_.address));
  socket_.reset(open_socket(server->family()));
  if (!socket_.open()) return finish(setup_failure("open a socket"));
  // Without this, "host unreachable" is not reported.
  if (server->family() == AF_INET)
    set_socket_option(socket_.get(), IPPROTO_IP, IP_RECVERR, 1);
  else
    set_socket_option(socket_.get(), IPPROTO_IPV6, IPV6_RECVERR, 1);
  if (auto problem = prepare_socket(socket_.get(), server->family(), check_)) return finish(*problem);
  if (::connect(socket_.get(), server->get(), server->size()) != 0) return finish(system_failure(errno));
  watch_or_finish(watch_, socket_.get(), EPOLLIN);
  request_ = request();
  transmit();
}

void DatagramProbe::transmit() {
  if (::send(socket_.get(), request_.data(), request_.size(), 0) < 0) return finish(system_failure(errno));
  if (resend_) timer_.after(Seconds(1));
  on_sent();
}

void DatagramProbe::receive() {
  constexpr int kMaxReplies = 10'000;
  std::array<char, 64 << 10> buffer;
  const ssize_t count = ::recv(socket_.get(), buffer.data(), buffer.size(), 0);
  if (count < 0 && errno != EAGAIN) return finish(system_failure(errno));
  if (++replies_ > kMaxReplies) return finish(failed("Too many unrelated replies"));
  if (count >= 0) on_reply({buffer.data(), static_cast<std::size_t>(count)});
}

}  // namespace systole::balancer::checks
