#include "web/server/server.h"

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/ssl/context.hpp>
#include <csignal>

#include "web/http/limits.h"
#include "web/http/site.h"
#include "web/server/connection.h"

namespace systole::web {
namespace {

namespace ip = boost::asio::ip;
using SystemError = boost::system::error_code;

constexpr Milliseconds kAcceptPause{100};

ip::address unmapped(const ip::address& address) {
  if (address.is_v6() && address.to_v6().is_v4_mapped())
    return ip::make_address_v4(ip::v4_mapped, address.to_v6());
  return address;
}

std::string endpoint_text(const ip::tcp::endpoint& endpoint) {
  const std::string host = endpoint.address().to_string();
  return fmt::format("{}:{}", endpoint.address().is_v6() ? "[" + host + "]" : host, endpoint.port());
}

}  // namespace

class Server::Listener {
 public:
  explicit Listener(const std::optional<Tls>& tls) {
    if (!tls) return;
    SSL_CTX_up_ref(tls->context.get());
    tls_.emplace(tls->context.get());
  }

  Result<void> bind(const ip::tcp::endpoint& endpoint) {
    SystemError error;
    acceptor_.open(endpoint.protocol(), error);
    if (!error) acceptor_.set_option(ip::tcp::acceptor::reuse_address(true), error);
    if (!error) acceptor_.bind(endpoint, error);
    if (!error) acceptor_.listen(ip::tcp::acceptor::max_listen_connections, error);
    if (error) return fail(Errc::kIo, "Cannot listen on {}: {}", endpoint_text(endpoint), error.message());
    return {};
  }

  std::string url() const {
    return fmt::format("{}://{}/", tls_ ? "https" : "http", endpoint_text(acceptor_.local_endpoint()));
  }

  Result<void> run(Application application, std::function<Result<void>()> tick) {
    application_ = std::move(application);
    tick_ = std::move(tick);
    signals_.async_wait([this](const SystemError&, int) { io_.stop(); });
    accept();
    await_tick();
    io_.run();
    return outcome_;
  }

 private:
  void accept() {
    acceptor_.async_accept([this](const SystemError& error, ip::tcp::socket socket) {
      if (!error) {
        take(std::move(socket));
        return accept();
      }
      accept_pause_.expires_after(kAcceptPause);  // Out of descriptors: trying again at once would spin.
      accept_pause_.async_wait([this](const SystemError&) { accept(); });
    });
  }

  // Anybody can open connections, so the oldest that serves no known user makes room. Without one, the new
  // socket is closed unanswered.
  void take(ip::tcp::socket socket) {
    SystemError error;
    const ip::address address = unmapped(socket.remote_endpoint(error).address());
    if (error || (connections_.size() >= limits::kConnections && !make_room())) return;
    const std::string client = client_name(address.to_string());
    if (!address.is_loopback() && by_client_[client] >= limits::kConnectionsPerAddress) return;
    ++by_client_[client];
    socket.set_option(ip::tcp::no_delay(true), error);
    const auto release = [this, client, number = ++accepted_] {
      connections_.erase(number);
      if (--by_client_[client] == 0) by_client_.erase(client);
    };
    const auto connection = std::make_shared<Connection>(std::move(socket), tls_ ? &*tls_ : nullptr,
                                                         address.to_string(), application_, release);
    connections_[accepted_] = connection;
    connection->start();
  }

  bool make_room() {
    const auto oldest =
        std::ranges::find_if(connections_, [](const auto& entry) { return entry.second->expendable(); });
    if (oldest == connections_.end()) return false;
    std::shared_ptr(oldest->second)->close();
    return true;
  }

  void await_tick() {
    ticker_.expires_after(Seconds(1));
    ticker_.async_wait([this](const SystemError&) {
      outcome_ = tick_();
      outcome_ ? await_tick() : io_.stop();
    });
  }

  std::optional<boost::asio::ssl::context> tls_;
  boost::asio::io_context io_{1};
  ip::tcp::acceptor acceptor_{io_};
  boost::asio::signal_set signals_{io_, SIGTERM, SIGINT};
  boost::asio::steady_timer ticker_{io_}, accept_pause_{io_};
  Application application_;
  std::function<Result<void>()> tick_;
  Result<void> outcome_;
  std::uint64_t accepted_ = 0;
  std::map<std::uint64_t, std::shared_ptr<Connection>> connections_;
  std::map<std::string, std::size_t> by_client_;
};

Server::Server(std::unique_ptr<Listener> listener) : listener_(std::move(listener)) {}
Server::Server(Server&&) noexcept = default;
Server::~Server() = default;

Result<Server> Server::listen(const std::string& address, unsigned port, const std::optional<Tls>& tls) {
  SystemError error;
  const ip::address parsed = ip::make_address(address, error);
  if (error) return fail(Errc::kInvalidArgument, "--listen takes an IP address, not \"{}\"", address);
  if (!tls && !unmapped(parsed).is_loopback())
    return fail(Errc::kInvalidConfig,
                "Will not listen on {} without TLS, because passwords would cross the network in clear: give "
                "--certificate and --key, or listen on 127.0.0.1",
                address);
  auto listener = std::make_unique<Listener>(tls);
  if (auto bound = listener->bind({parsed, static_cast<std::uint16_t>(port)}); !bound)
    return fail(bound.error());
  return Server(std::move(listener));
}

std::string Server::url() const { return listener_->url(); }

Result<void> Server::run(Application application, std::function<Result<void>()> tick) {
  return listener_->run(std::move(application), std::move(tick));
}

}  // namespace systole::web
