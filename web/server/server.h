// Server: accepts connections and speaks HTTP/1.1 on them, with or without TLS, all on one thread.
#pragma once

#include <optional>

#include "web/http/exchange.h"
#include "web/server/tls.h"

namespace systole::web {

class Server {
 public:
  // Binds the port; this starts no thread. Error: kInvalidConfig for an address other than loopback without
  // TLS; kIo.
  static Result<Server> listen(const std::string& address, unsigned port, const std::optional<Tls>& tls);
  Server(Server&&) noexcept;
  ~Server();

  std::string url() const;
  // Until SIGTERM or SIGINT, or until `tick`, which is called every second, returns an error.
  Result<void> run(Application application, std::function<Result<void>()> tick);

 private:
  class Listener;
  explicit Server(std::unique_ptr<Listener> listener);

  std::unique_ptr<Listener> listener_;
};

}  // namespace systole::web
