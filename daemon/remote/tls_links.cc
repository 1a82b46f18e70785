// Asio must see std::exchange before its awaitable header: <utility> first (Boost 1.74).
#include <utility>

#include "daemon/remote/tls_links.h"

#include <netinet/tcp.h>
#include <openssl/ssl.h>

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/ssl/context.hpp>

#include "base/lifetime.h"
#include "controller/remote/limits.h"
#include "lrmd/remote_keys.h"
#include "qdevice/channel.h"

namespace systole::daemon {
namespace {

namespace asio = boost::asio;
namespace limits = controller::limits;
using asio::ip::tcp;
using boost::system::error_code;
using controller::Link;
using qdevice::Channel;

asio::io_context& loop_of(AsioRuntime& runtime) {
  return *static_cast<asio::io_context*>(runtime.io_context());
}

// A TLS context that knows only pre-shared keys. The name of the remote node is the key's identity.
class KeyedContext {
 public:
  // Nothing: the handshake is to fail.
  using KeyFor = std::function<std::optional<lrmd::RemoteKey>(std::string_view node)>;
  KeyedContext(int version, std::string node, KeyFor key_for)
      : node_(std::move(node)), key_for_(std::move(key_for)) {
    SSL_CTX* native = context_.native_handle();
    SSL_CTX_set_min_proto_version(native, version);
    SSL_CTX_set_max_proto_version(native, version);
    // OpenSSL takes such a key for one of SHA-256.
    SSL_CTX_set_ciphersuites(native, "TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256");
    SSL_CTX_set_cipher_list(native, "PSK");
    SSL_CTX_set_num_tickets(native, 0);
    SSL_CTX_set_session_cache_mode(native, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_mode(native, SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_ex_data(native, slot(), this);
    if (node_.empty()) {
      SSL_CTX_set_psk_server_callback(native, &key_for_client);
    } else {
      // No authority is trusted, so a server that shows a certificate instead of the key is refused.
      SSL_CTX_set_verify(native, SSL_VERIFY_PEER, nullptr);
      SSL_CTX_set_psk_client_callback(native, &key_for_server);
    }
  }
  // A handshake that is still under way outlives this.
  ~KeyedContext() { SSL_CTX_set_ex_data(context_.native_handle(), slot(), nullptr); }
  KeyedContext(const KeyedContext&) = delete;
  KeyedContext& operator=(const KeyedContext&) = delete;

  asio::ssl::context* get() { return &context_; }

 private:
  static int slot() {
    static const int kSlot = SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
    return kSlot;
  }
  static const KeyedContext* of(const SSL* ssl) {
    return static_cast<const KeyedContext*>(SSL_CTX_get_ex_data(SSL_get_SSL_CTX(ssl), slot()));
  }
  static unsigned key_for_client(SSL* ssl, const char* identity, unsigned char* out, unsigned room) {
    const auto key = of(ssl) == nullptr || identity == nullptr ? std::nullopt : of(ssl)->key_for_(identity);
    if (!key || key->size() > room) return 0;
    std::ranges::copy(*key, out);
    return static_cast<unsigned>(key->size());
  }
  static unsigned key_for_server(SSL* ssl, const char*, char* identity, unsigned identity_room,
                                 unsigned char* out, unsigned room) {
    if (of(ssl) == nullptr || of(ssl)->node_.size() >= identity_room) return 0;
    *std::ranges::copy(of(ssl)->node_, identity).out = '\0';
    return key_for_client(ssl, identity, out, room);
  }

  asio::ssl::context context_{asio::ssl::context::tls};
  std::string node_;  // Empty: it is a server's.
  KeyFor key_for_;
};

class ChannelLink : public Link {
 public:
  void send(const google::protobuf::MessageLite& message) override {
    if (channel_) channel_->send(message);
  }
  void finish() override {
    if (channel_) channel_->finish();
  }
  std::size_t queued() const override { return channel_ ? channel_->queued() : 0; }
  bool has_heard() const override { return channel_ && channel_->has_heard(); }
  void set_reading(bool reading) override {
    if (channel_) channel_->set_reading(reading);
  }

  void open(tcp::socket socket, KeyedContext& tls, Channel::Side side, const Events& events) {
    // Otherwise the system takes megabytes, and no message can pass what it has taken.
    const int most_unsent = limits::kPart;
    (void)::setsockopt(socket.native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &most_unsent,
                       sizeof most_unsent);
    channel_ = std::make_unique<Channel>(
        std::move(socket), tls.get(), side,
        Channel::Handler{[opened = events.opened](const std::string&) { opened(); }, events.received,
                         events.closed, events.arriving, events.sent},
        Channel::Limits{side == Channel::Side::kClient ? limits::kFromNode : limits::kToNode,
                        limits::kUnread});
  }

 private:
  std::unique_ptr<Channel> channel_;
};

class DialedLink : public ChannelLink {
 public:
  DialedLink(AsioRuntime& runtime, controller::RemoteAddress address, Result<lrmd::RemoteKey> key,
             Events events)
      : address_(std::move(address)),
        events_(std::move(events)),
        resolver_(loop_of(runtime)),
        socket_(loop_of(runtime)) {
    if (!key) {
      runtime.timers().post([this, alive = alive_.watch(), why = key.error().message] {
        if (alive) close(why);
      });
      return;
    }
    tls_.emplace(TLS1_3_VERSION, address_.node, [key = *key](std::string_view) { return key; });
    resolver_.async_resolve(
        address_.host, std::to_string(address_.port), tcp::resolver::numeric_service,
        [this, alive = alive_.watch()](const error_code& error, tcp::resolver::results_type found) {
          if (!alive) return;
          if (error) return close("its name could not be resolved: " + error.message());
          found_ = std::move(found);
          connect([this] { shake_hands(); });
        });
  }

 private:
  void connect(std::function<void()> then) {
    asio::async_connect(socket_, found_,
                        [this, alive = alive_.watch(), then = std::move(then)](const error_code& error,
                                                                               const tcp::endpoint&) {
                          if (alive) error ? close(error.message()) : then();
                        });
  }

  void shake_hands() {
    open(std::move(socket_), *tls_, Channel::Side::kClient,
         {[this] {
            opened_ = true;
            events_.opened();
          },
          events_.received,
          [this](const std::string& why) {
            if (opened_) return close(why);
            connect([this, why] { find_cause(why); });
          },
          events_.arriving, events_.sent});
  }

  // Only pacemaker-remoted asks for a key under TLS 1.2. It is given none.
  void find_cause(const std::string& first) {
    tls_.emplace(TLS1_2_VERSION, address_.node, [this](std::string_view) {
      is_pacemaker_ = true;
      return std::nullopt;
    });
    open(
        std::move(socket_), *tls_, Channel::Side::kClient,
        {[] {}, [](const std::string&) {},
         [this, first](const std::string&) {
           close(is_pacemaker_
                     ? "it runs pacemaker-remote, which speaks another protocol: install systole-remote there"
                     : fmt::format("it does not have the key of {}, or is no systole-remote ({})",
                                   address_.node, first));
         }});
  }

  void close(const std::string& why) const {
    const auto closed = events_.closed;  // It may destroy this.
    closed(why);
  }

  controller::RemoteAddress address_;
  Events events_;
  tcp::resolver resolver_;
  tcp::resolver::results_type found_;
  tcp::socket socket_;
  std::optional<KeyedContext> tls_;
  bool opened_ = false, is_pacemaker_ = false;
  Lifetime alive_;
};

}  // namespace

Result<void> TlsDialer::check_key() const {
  if (const auto file = lrmd::KeyFile::read(files_, key_path_); !file) return fail(file.error());
  return {};
}

std::unique_ptr<Link> TlsDialer::dial(const controller::RemoteAddress& address, Link::Events events) {
  auto key =
      lrmd::KeyFile::read(files_, key_path_)
          .and_then([&](const lrmd::KeyFile& file) -> Result<lrmd::RemoteKey> {
            if (file.is_shared())
              return (address.replica_host.empty() ? file : file.for_replicas_on(address.replica_host))
                  .key_of(address.node);
            return fail(Errc::kInvalidConfig,
                        "{} on this member is the key of one remote node, and not the shared one", key_path_);
          });
  return std::make_unique<DialedLink>(runtime_, address, std::move(key), std::move(events));
}

struct TlsListener::State : std::enable_shared_from_this<State> {
  State(AsioRuntime& r, KeyedContext::KeyFor key_for, Accepted a)
      : runtime(r),
        acceptor(loop_of(r)),
        tls(TLS1_3_VERSION, "", std::move(key_for)),
        accepted(std::move(a)) {}

  void accept() {
    acceptor.async_accept([self = shared_from_this()](const error_code& error, tcp::socket socket) {
      if (!self->acceptor.is_open()) return;
      // Without a pause, a lack of file descriptors would keep a processor busy.
      if (error) return (void)self->runtime.timers().after(Milliseconds(100), [self] { self->accept(); });
      error_code gone;
      const std::string peer = socket.remote_endpoint(gone).address().to_string();
      self->accepted(peer.starts_with("::ffff:") ? peer.substr(7) : peer, [&](const Link::Events& events) {
        auto link = std::make_unique<ChannelLink>();
        link->open(std::move(socket), self->tls, Channel::Side::kServer, events);
        return link;
      });
      self->accept();
    });
  }

  AsioRuntime& runtime;
  tcp::acceptor acceptor;
  KeyedContext tls;
  Accepted accepted;
};

TlsListener::TlsListener(AsioRuntime& runtime, Files& files, std::string key_path, Accepted accepted)
    : state_(std::make_shared<State>(
          runtime,
          [&files, path = std::move(key_path)](std::string_view node) {
            const auto file = lrmd::KeyFile::read(files, path);
            // With the shared key it would let in every remote node under that node's own name.
            return file && !file->is_shared() ? std::optional(file->key_of(node)) : std::nullopt;
          },
          std::move(accepted))) {}

TlsListener::~TlsListener() {
  error_code ignored;
  state_->acceptor.close(ignored);
}

Result<std::uint16_t> TlsListener::listen(const std::string& address, std::uint16_t port) {
  tcp::acceptor& acceptor = state_->acceptor;
  error_code error;
  tcp::endpoint local(asio::ip::make_address(address.empty() ? "::" : address, error), port);
  if (error) return fail(Errc::kInvalidArgument, "{} is not an IP address", address);
  acceptor.open(local.protocol(), error);
  if (error && address.empty()) {  // The host has no IPv6.
    local = tcp::endpoint(tcp::v4(), port);
    acceptor.open(local.protocol(), error);
  }
  if (!error && local.address().is_v6()) acceptor.set_option(asio::ip::v6_only(false), error);
  if (!error) acceptor.set_option(tcp::acceptor::reuse_address(true), error);
  if (!error) acceptor.bind(local, error);
  if (!error) acceptor.listen(tcp::acceptor::max_listen_connections, error);
  if (!error) local = acceptor.local_endpoint(error);
  if (error) return fail(Errc::kIo, "cannot listen on port {}: {}", port, error.message());
  state_->accept();
  return local.port();
}

}  // namespace systole::daemon
