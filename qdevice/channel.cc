// Asio must see std::exchange before its awaitable header: <utility> first (Boost 1.74).
#include <utility>

#include "qdevice/channel.h"

#include <google/protobuf/message_lite.h>
#include <openssl/x509.h>

#include <array>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <deque>

#include "ipc/framing.h"
#include "qdevice/wire.h"

namespace systole::qdevice {
namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {
constexpr std::size_t kMaxUnsent = 1 << 18;  // Bytes: who reads so little is gone.
constexpr Seconds kFinishWithin{2};

std::string common_name(const SSL* ssl) {
  const std::unique_ptr<X509, void (*)(X509*)> certificate(SSL_get_peer_certificate(ssl), &X509_free);
  if (!certificate) return {};
  std::array<char, 257> name{};
  const int size = X509_NAME_get_text_by_NID(X509_get_subject_name(certificate.get()), NID_commonName,
                                             name.data(), static_cast<int>(name.size()));
  return size > 0 ? std::string(name.data(), static_cast<std::size_t>(size)) : std::string();
}
}  // namespace

struct Channel::State : std::enable_shared_from_this<State> {
  State(tcp::socket s, Handler h, Limits limits)
      : socket(std::move(s)),
        handler(std::move(h)),
        finish_timer(socket.get_executor()),
        reader(limits.frame),
        most_unsent(limits.unsent) {}

  void start(asio::ssl::context* context, Side side);
  void ready(const std::string& certified);
  void read();
  void fed(const error_code& error, std::size_t size);
  void hand_over();
  void write();
  void wrote(const error_code& error, std::size_t size);
  void close(const std::string& why);
  void shut() {
    error_code ignored;
    socket.close(ignored);
    finish_timer.cancel();
  }

  tcp::socket socket;
  std::unique_ptr<asio::ssl::stream<tcp::socket&>> tls;
  Handler handler;
  asio::steady_timer finish_timer;
  ipc::FrameReader reader;
  std::size_t most_unsent;
  std::array<char, 16384> buffer;  // Not cleared, so that only the pages that are used take memory.
  std::deque<std::string> unsent;
  std::size_t unsent_bytes = 0, front_written = 0;
  bool heard = false, reading = false, paused = false;
  bool is_ready = false, writing = false, closed = false, finishing = false;
};

void Channel::State::start(asio::ssl::context* context, Side side) {
  error_code ignored;
  socket.set_option(tcp::no_delay(true), ignored);
  socket.set_option(asio::socket_base::keep_alive(true), ignored);
  if (context == nullptr) {
    asio::post(socket.get_executor(), [self = shared_from_this()] { self->ready({}); });
    return;
  }
  tls = std::make_unique<asio::ssl::stream<tcp::socket&>>(socket, *context);
  tls->async_handshake(
      side == Side::kServer ? asio::ssl::stream_base::server : asio::ssl::stream_base::client,
      [self = shared_from_this()](const error_code& error) {
        if (error) return self->close("no TLS: " + error.message());
        self->ready(common_name(self->tls->native_handle()));
      });
}

void Channel::State::ready(const std::string& certified) {
  if (closed) return;
  is_ready = true;
  write();
  if (finishing) return;
  read();
  handler.ready(certified);
}

void Channel::State::read() {
  if (closed || std::exchange(reading, true)) return;
  auto done = [self = shared_from_this()](const error_code& error, std::size_t size) {
    self->fed(error, size);
  };
  if (tls)
    tls->async_read_some(asio::buffer(buffer), std::move(done));
  else
    socket.async_read_some(asio::buffer(buffer), std::move(done));
}

void Channel::State::fed(const error_code& error, std::size_t size) {
  if (closed) return;
  if (error) return close(error == asio::error::eof ? "it closed the connection" : error.message());
  reading = false;
  heard = true;
  reader.feed({buffer.data(), size});
  hand_over();
  if (!closed && !finishing && reader.buffered() > 0 && handler.arriving) handler.arriving();
}

void Channel::State::hand_over() {
  while (!closed && !finishing && !paused) {
    auto frame = reader.next();
    if (!frame) return close(frame.error().message);
    if (!*frame) break;
    handler.received(std::move(**frame));
  }
  if (!finishing && !paused) read();
}

void Channel::State::write() {
  if (closed || writing || !is_ready) return;
  if (unsent.empty()) {
    if (finishing) shut();
    return;
  }
  writing = true;
  auto done = [self = shared_from_this()](const error_code& error, std::size_t size) {
    self->wrote(error, size);
  };
  const asio::const_buffer rest = asio::buffer(unsent.front()) + front_written;
  if (tls)
    tls->async_write_some(rest, std::move(done));
  else
    socket.async_write_some(rest, std::move(done));
}

void Channel::State::wrote(const error_code& error, std::size_t size) {
  writing = false;
  if (closed) return;
  if (error) return close(error.message());
  unsent_bytes -= size;
  front_written += size;
  if (front_written < unsent.front().size()) return write();
  front_written = 0;
  unsent.pop_front();
  write();
  if (!finishing && handler.sent) handler.sent();
}

void Channel::State::close(const std::string& why) {
  if (std::exchange(closed, true)) return;
  shut();
  if (!finishing) handler.closed(why);
}

Channel::Channel(tcp::socket socket, asio::ssl::context* tls, Side side, Handler handler)
    : Channel(std::move(socket), tls, side, std::move(handler), {kMaxFrame, kMaxUnsent}) {}

Channel::Channel(tcp::socket socket, asio::ssl::context* tls, Side side, Handler handler, Limits limits)
    : state_(std::make_shared<State>(std::move(socket), std::move(handler), limits)) {
  state_->start(tls, side);
}

Channel::~Channel() {
  if (state_->finishing) return;  // Its timer holds it.
  state_->closed = true;
  state_->shut();
}

void Channel::send(const google::protobuf::MessageLite& message) {
  if (state_->closed || state_->finishing) return;
  auto bytes = ipc::frame(message);
  if (!bytes) return;
  state_->unsent_bytes += bytes->size();
  state_->unsent.push_back(std::move(*bytes));
  if (state_->unsent_bytes > state_->most_unsent) {
    asio::post(state_->socket.get_executor(),
               [s = state_] { s->close("it does not read the messages sent to it"); });
    return;
  }
  state_->write();
}

void Channel::set_reading(bool reading) {
  if (std::exchange(state_->paused, !reading) && reading)
    asio::post(state_->socket.get_executor(), [s = state_] { s->hand_over(); });
}

std::size_t Channel::queued() const { return state_->unsent_bytes; }

bool Channel::has_heard() const {
  return state_->heard || (state_->tls && BIO_number_read(SSL_get_rbio(state_->tls->native_handle())) > 0);
}

void Channel::finish() {
  State& s = *state_;
  if (s.closed || std::exchange(s.finishing, true)) return;
  s.finish_timer.expires_after(kFinishWithin);
  s.finish_timer.async_wait([state = state_](const error_code&) {
    state->closed = true;
    state->shut();
  });
  s.write();
}

}  // namespace systole::qdevice
