// Blocking stream sockets in the file system, over which each side sends one message and then closes.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/os/fd.h"
#include "base/result.h"
#include "base/time.h"

namespace systole {

// Only the owner may connect. Does not block.
Result<Fd> listen_at(const std::string& path);
// kNotFound if nobody listens there. With a timeout of 0, neither this nor the socket blocks.
Result<Fd> connect_to(const std::string& path, Seconds timeout);
void set_socket_timeout(int socket, Seconds timeout);
void send_all(int socket, std::string_view data);
// Appends what arrives. True at the end; false if the timeout passes first, or the connection fails.
bool receive_more(int socket, std::string& data);
// Up to the end, or nothing if the timeout passes.
std::optional<std::string> receive_all(int socket);

}  // namespace systole
