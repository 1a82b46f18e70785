// Connection: one client's socket. It reads a request, asks the application, and writes a response or a
// stream of events. Each step has a deadline. All but the methods of Exchange run on the I/O thread.
#pragma once

#include <utility>

#include <atomic>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <optional>

#include "base/time.h"
#include "web/http/exchange.h"

namespace systole::web {

class Connection : public Exchange, public std::enable_shared_from_this<Connection> {
 public:
  using Socket = boost::asio::ip::tcp::socket;

  // `tls` may be null. `on_close` is called once, when the socket has been closed.
  Connection(Socket socket, boost::asio::ssl::context* tls, std::string address,
             const Application& application, std::function<void()> on_close);
  void start();
  void close();
  bool expendable() const { return expendable_; }  // It waits for a client that has not shown who it is.

  void respond(Response response) override;
  void send(Event event) override;
  void send_last(Event event) override;
  bool open() const override { return open_; }

 private:
  using ErrorCode = boost::system::error_code;
  using Step = void (Connection::*)();
  using Completion = std::function<void(const ErrorCode&, std::size_t)>;

  void on_handshake(const ErrorCode& error);
  void await_request();
  void on_header();
  RequestHead request_head() const;
  void admit(Admitted admitted);
  void read_body();
  void on_body();
  void on_read_error(const ErrorCode& error);
  void refuse(unsigned status, std::string_view code, std::string_view message);
  void write_response(Response response);

  void queue_event(Event event, bool last);
  void begin_stream();
  void write_next_event();
  void write_ping();

  Completion after_read(Step next);
  void write(std::string head, Event body, Step next);
  void set_deadline(Duration time, Step then);
  void stop_reading();
  void finish();
  void drain();
  template <typename Use>
  void with_stream(const Use& use);

  Socket socket_;
  std::optional<boost::asio::ssl::stream<Socket&>> tls_;
  boost::asio::steady_timer timer_;
  unsigned deadlines_ = 0;  // Counts them, to know one that expired just before it was replaced.
  const std::string address_;
  const Application& application_;
  const std::function<void()> on_close_;
  std::atomic<bool> open_ = true;

  boost::beast::flat_buffer received_;
  std::optional<boost::beast::http::request_parser<boost::beast::http::string_body>> parser_;
  Admitted admitted_;
  bool keep_alive_ = false, header_only_ = false, expendable_ = true;

  std::string head_;  // These two are being written.
  Event body_;
  Event next_event_;
  bool streaming_ = false, writing_event_ = false, last_event_ = false;
  std::array<char, 2048> ignored_{};
};

}  // namespace systole::web
