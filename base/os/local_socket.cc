#include "base/os/local_socket.h"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <cstring>

namespace systole {
namespace {

std::unexpected<Error> socket_failure(std::string_view action, const std::string& path) {
  const int error = errno;
  const bool absent = error == ENOENT || error == ECONNREFUSED;
  return fail(error == EACCES ? Errc::kDenied
              : absent        ? Errc::kNotFound
                              : Errc::kIo,
              "cannot {} {}: {}", action, path, std::strerror(error));
}

Result<sockaddr_un> local_address(const std::string& path) {
  sockaddr_un address{.sun_family = AF_UNIX};
  if (path.size() >= sizeof address.sun_path) {
    return fail(Errc::kInvalidArgument, "the socket path {} is too long; use a shorter name", path);
  }
  path.copy(address.sun_path, path.size());
  return address;
}

}  // namespace

Result<Fd> listen_at(const std::string& path) {
  const auto address = local_address(path);
  if (!address) return fail(address.error());
  Fd listener(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  unlink(path.c_str());
  if (bind(listener.get(), reinterpret_cast<const sockaddr*>(&*address), sizeof *address) != 0 ||
      chmod(path.c_str(), 0600) != 0 || listen(listener.get(), 16) != 0) {
    return socket_failure("listen at", path);
  }
  return listener;
}

Result<Fd> connect_to(const std::string& path, Seconds timeout) {
  const auto address = local_address(path);
  if (!address) return fail(address.error());
  Fd connection(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | (timeout.count() == 0 ? SOCK_NONBLOCK : 0), 0));
  set_socket_timeout(connection.get(), timeout);
  if (connect(connection.get(), reinterpret_cast<const sockaddr*>(&*address), sizeof *address) != 0) {
    return socket_failure("connect to", path);
  }
  return connection;
}

void set_socket_timeout(int socket, Seconds timeout) {
  const timeval limit{.tv_sec = timeout.count()};
  for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
    setsockopt(socket, SOL_SOCKET, option, &limit, sizeof limit);
}

void send_all(int socket, std::string_view data) {
  while (!data.empty()) {
    const ssize_t sent = send(socket, data.data(), data.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EINTR) return;
    data.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(sent, 0)));
  }
  shutdown(socket, SHUT_WR);
}

bool receive_more(int socket, std::string& data) {
  std::array<char, 16 << 10> buffer{};
  while (true) {
    const ssize_t count = recv(socket, buffer.data(), buffer.size(), 0);
    if (count == 0) return true;
    if (count < 0 && errno != EINTR) return false;
    data.append(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  }
}

std::optional<std::string> receive_all(int socket) {
  std::string data;
  return receive_more(socket, data) ? std::optional(std::move(data)) : std::nullopt;
}

}  // namespace systole
