// Asio must see std::exchange before its awaitable header: <utility> first (Boost 1.74).
#include <algorithm>
#include <utility>

#include "qdevice/net/tcp_connection.h"

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "qdevice/channel.h"

namespace systole::qdevice {
namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

struct TcpConnection::State : std::enable_shared_from_this<State> {
  State(asio::io_context& context, const membership::DeviceOptions& o,
        std::shared_ptr<boost::asio::ssl::context> t)
      : io(context), options(o), tls(std::move(t)), resolver(io), socket(io) {}

  void open();
  void try_addresses(const tcp::resolver::results_type& found);
  void connected();
  void failed(const std::string& why) {
    const Handler told = handler;  // It may open the next one.
    close();
    told.closed(why);
  }
  void close();

  asio::io_context& io;
  const membership::DeviceOptions options;
  std::shared_ptr<boost::asio::ssl::context> tls;
  tcp::resolver resolver;
  tcp::socket socket;
  Handler handler;
  std::unique_ptr<Channel> channel;
  std::uint64_t attempt = 0;  // Answers of earlier ones are not for us.
  std::size_t first = 0;      // Of its addresses: another one after each attempt that led to none.
};

void TcpConnection::State::open() {
  resolver.async_resolve(
      options.host, std::to_string(options.port),
      [self = shared_from_this(), mine = attempt](const error_code& error, const auto& found) {
        if (mine != self->attempt) return;
        if (error) return self->failed("its name could not be resolved: " + error.message());
        self->try_addresses(found);
      });
}

void TcpConnection::State::try_addresses(const tcp::resolver::results_type& found) {
  auto addresses = std::make_shared<std::vector<tcp::endpoint>>();
  for (const bool six : {true, false}) {
    if (options.ip_version == (six ? 4U : 6U)) continue;
    for (const auto& entry : found) {
      if (entry.endpoint().address().is_v6() == six) addresses->push_back(entry.endpoint());
    }
  }
  if (addresses->empty()) return failed("it has no address of the configured IP version");
  std::rotate(addresses->begin(),
              addresses->begin() + static_cast<std::ptrdiff_t>(first++ % addresses->size()),
              addresses->end());
  socket = tcp::socket(io);
  asio::async_connect(
      socket, *addresses,
      [self = shared_from_this(), mine = attempt, addresses](const error_code& error, const tcp::endpoint&) {
        if (mine != self->attempt) return;
        if (error) return self->failed(error.message());
        --self->first;
        self->connected();
      });
}

void TcpConnection::State::connected() {
  Channel::Handler events;
  events.ready = [this](const std::string&) { handler.opened(); };
  events.received = [this](const std::string& frame) { handler.received(frame); };
  events.closed = [this](const std::string& why) { failed(why); };
  channel =
      std::make_unique<Channel>(std::move(socket), tls.get(), Channel::Side::kClient, std::move(events));
}

void TcpConnection::State::close() {
  ++attempt;
  resolver.cancel();
  error_code ignored;
  socket.close(ignored);
  channel.reset();
}

TcpConnection::TcpConnection(AsioRuntime& runtime, const membership::DeviceOptions& options,
                             std::shared_ptr<boost::asio::ssl::context> tls)
    : state_(std::make_shared<State>(*static_cast<asio::io_context*>(runtime.io_context()), options,
                                     std::move(tls))) {}

TcpConnection::~TcpConnection() { state_->close(); }

void TcpConnection::use(std::shared_ptr<boost::asio::ssl::context> tls) {
  state_->close();
  state_->tls = std::move(tls);
}

void TcpConnection::open(Handler handler) {
  state_->close();
  state_->handler = std::move(handler);
  state_->open();
}

void TcpConnection::send(const google::protobuf::MessageLite& message) {
  if (state_->channel) state_->channel->send(message);
}

void TcpConnection::close() { state_->close(); }
bool TcpConnection::encrypted() const { return state_->tls != nullptr; }

}  // namespace systole::qdevice
