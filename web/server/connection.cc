#include "web/server/connection.h"

#include <boost/asio/post.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/status.hpp>
#include <limits>

#include "base/text.h"
#include "web/http/limits.h"
#include "web/http/site.h"
#include "web/http/target.h"

namespace systole::web {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;

constexpr Seconds kPingAfter{2};
constexpr Seconds kLinger{2};  // For a client to read a refusal while it still sends.

std::string_view view_of(boost::beast::string_view text) { return {text.data(), text.size()}; }

// The status line and the header, without the empty line that ends it.
std::string response_header(const Response& response, bool keep_alive) {
  std::string text =
      fmt::format("HTTP/1.1 {} {}\r\nContent-Type: {}\r\n{}{}", response.status,
                  view_of(http::obsolete_reason(http::int_to_status(response.status))), response.type,
                  security_headers(), keep_alive ? "" : "Connection: close\r\n");
  for (const auto& [name, value] : response.headers) text += fmt::format("{}: {}\r\n", name, value);
  return text;
}

bool is_plain_http_request(const boost::system::error_code& handshake_error) {
  return handshake_error.category() == asio::error::get_ssl_category() &&
         ERR_GET_REASON(static_cast<unsigned long>(handshake_error.value())) == SSL_R_HTTP_REQUEST;
}

}  // namespace

template <typename Use>
void Connection::with_stream(const Use& use) {
  if (tls_)
    use(*tls_);
  else
    use(socket_);
}

Connection::Connection(Socket socket, asio::ssl::context* tls, std::string address,
                       const Application& application, std::function<void()> on_close)
    : socket_(std::move(socket)),
      timer_(socket_.get_executor()),
      address_(std::move(address)),
      application_(application),
      on_close_(std::move(on_close)),
      received_(4 * limits::kHeaderBytes) {
  if (tls != nullptr) tls_.emplace(socket_, *tls);
}

void Connection::start() {
  if (!tls_) return await_request();
  set_deadline(limits::kHeaderTime, &Connection::close);
  tls_->async_handshake(asio::ssl::stream_base::server,
                        [self = shared_from_this()](const ErrorCode& error) { self->on_handshake(error); });
}

void Connection::on_handshake(const ErrorCode& error) {
  if (!error) return await_request();
  if (!is_plain_http_request(error)) return close();
  asio::post(socket_.get_executor(),
             [self = shared_from_this()] {  // After the TLS stream's own code has returned.
               self->tls_.reset();
               self->refuse(400, "invalid", "This port speaks TLS: use https://");
             });
}

// --- Requests ---------------------------------------------------------------------------------------------

void Connection::await_request() {
  keep_alive_ = header_only_ = false;
  expendable_ = true;
  parser_.emplace();
  parser_->header_limit(limits::kHeaderBytes);
  parser_->body_limit(std::numeric_limits<std::uint64_t>::max());  // admit() knows the route's limit.
  set_deadline(limits::kHeaderTime, &Connection::stop_reading);
  // The parser applies its limit to each piece that arrives, not to their sum.
  const Completion done = [next = after_read(&Connection::on_header)](const ErrorCode& error,
                                                                      std::size_t size) {
    next(size > limits::kHeaderBytes ? make_error_code(http::error::header_limit) : error, size);
  };
  with_stream([&](auto& stream) { http::async_read_header(stream, received_, *parser_, Completion(done)); });
}

void Connection::on_header() {
  const auto& request = parser_->get();
  header_only_ = request.method() == http::verb::head;
  if (request.count(http::field::transfer_encoding) != 0)
    return refuse(411, "invalid", "Send the body with Content-Length, not with Transfer-Encoding");
  Admission admission = application_(request_head());
  if (auto* admitted = std::get_if<Admitted>(&admission)) return admit(std::move(*admitted));
  keep_alive_ =
      request.version() == 11 && request.keep_alive() && parser_->is_done();  // No body is left unread.
  write_response(std::move(std::get<Response>(admission)));
}

RequestHead Connection::request_head() const {
  const auto& request = parser_->get();
  RequestHead head{std::string(header_only_ ? "GET" : view_of(request.method_string())),
                   std::string(view_of(request.target())),
                   {},
                   address_,
                   tls_.has_value()};
  for (const auto& field : request) {
    const auto [entry, first] = head.headers.try_emplace(lower_case(view_of(field.name_string())));
    if (!first) entry->second += field.name() == http::field::cookie ? "; " : ", ";
    entry->second += view_of(field.value());
  }
  return head;
}

void Connection::admit(Admitted admitted) {
  if (parser_->content_length().value_or(0) > admitted.body_limit)
    return refuse(413, "too_large",
                  fmt::format("The body of this request may have {} bytes", admitted.body_limit));
  admitted_ = std::move(admitted);
  expendable_ = !admitted_.authenticated;
  if (parser_->is_done()) return on_body();
  if (lower_case(view_of(parser_->get()[http::field::expect])) != "100-continue") return read_body();
  write("HTTP/1.1 100 Continue\r\n\r\n", nullptr, &Connection::read_body);
}

void Connection::read_body() {
  set_deadline(limits::kBodyTime, &Connection::stop_reading);
  with_stream([this](auto& stream) {
    http::async_read(stream, received_, *parser_, after_read(&Connection::on_body));
  });
}

// No deadline runs while the application works: it answers when the daemon does, or when that times out.
void Connection::on_body() {
  expendable_ = false;
  ++deadlines_;
  timer_.cancel();
  auto request = parser_->release();
  parser_.reset();
  received_.shrink_to_fit();
  keep_alive_ = request.version() == 11 && request.keep_alive();
  std::exchange(admitted_, {}).serve(std::move(request.body()), shared_from_this());
}

Connection::Completion Connection::after_read(Step next) {
  return [self = shared_from_this(), next](const ErrorCode& error, std::size_t) {
    if (!self->open_) return;
    if (error) return self->on_read_error(error);
    (*self.*next)();
  };
}

void Connection::on_read_error(const ErrorCode& error) {
  if (error == http::error::header_limit || error == http::error::buffer_overflow)
    return refuse(431, "too_large",
                  fmt::format("A request's header may have {} bytes", limits::kHeaderBytes));
  if (!parser_->got_some()) return close();
  if (error == asio::error::operation_aborted)
    return refuse(408, "timeout", "The request did not arrive in time");
  if (error.category() != make_error_code(http::error::bad_method).category()) return close();
  refuse(400, "invalid", fmt::format("The request is not valid HTTP: {}", error.message()));
}

// --- Responses --------------------------------------------------------------------------------------------

void Connection::refuse(unsigned status, std::string_view code, std::string_view message) {
  keep_alive_ = false;
  write_response(error_response(status, code, message));
}

void Connection::respond(Response response) {
  asio::post(socket_.get_executor(), [self = shared_from_this(), answer = std::move(response)]() mutable {
    self->write_response(std::move(answer));
  });
}

void Connection::write_response(Response response) {
  std::string head = fmt::format("{}Content-Length: {}\r\n\r\n", response_header(response, keep_alive_),
                                 response.body.size());
  write(std::move(head),
        header_only_ ? nullptr : std::make_shared<const std::string>(std::move(response.body)),
        keep_alive_ ? &Connection::await_request : &Connection::finish);
}

void Connection::write(std::string head, Event body, Step next) {
  head_ = std::move(head);
  body_ = std::move(body);
  set_deadline(limits::kWriteTime, &Connection::close);
  const std::array<asio::const_buffer, 2> buffers{asio::buffer(head_),
                                                  body_ ? asio::buffer(*body_) : asio::const_buffer()};
  const Completion written = [self = shared_from_this(), next](const ErrorCode& error, std::size_t) {
    self->body_.reset();
    if (error || !self->open_) return self->close();
    (*self.*next)();
  };
  with_stream([&](auto& stream) { asio::async_write(stream, buffers, written); });
}

// --- Event streams ----------------------------------------------------------------------------------------

void Connection::send(Event event) {
  asio::post(socket_.get_executor(), [self = shared_from_this(), event] { self->queue_event(event, false); });
}

void Connection::send_last(Event event) {
  asio::post(socket_.get_executor(), [self = shared_from_this(), event] { self->queue_event(event, true); });
}

void Connection::queue_event(Event event, bool last) {
  if (!open_ || last_event_) return;
  next_event_ = std::move(event);
  last_event_ = last;
  if (!streaming_) return begin_stream();
  if (!writing_event_) write_next_event();
}

// The stream ends with the connection, so it needs no chunks. X-Accel-Buffering keeps nginx from holding it
// back.
void Connection::begin_stream() {
  streaming_ = writing_event_ = true;
  last_event_ = last_event_ || header_only_;
  if (header_only_) next_event_.reset();
  write(response_header({200, "text/event-stream", {}, {{"X-Accel-Buffering", "no"}}}, false) + "\r\n",
        nullptr, &Connection::write_next_event);
  // A client has nothing more to say, so whatever this reads means that it has gone.
  const Completion gone = [self = shared_from_this()](const ErrorCode&, std::size_t) { self->close(); };
  with_stream([&](auto& stream) { stream.async_read_some(asio::buffer(ignored_), gone); });
}

void Connection::write_next_event() {
  writing_event_ = next_event_ != nullptr;
  if (writing_event_) return write({}, std::exchange(next_event_, nullptr), &Connection::write_next_event);
  if (last_event_) return close();
  set_deadline(kPingAfter, &Connection::write_ping);
}

void Connection::write_ping() { queue_event(ping_event(), false); }

// --- Deadlines and the end --------------------------------------------------------------------------------

void Connection::set_deadline(Duration time, Step then) {
  timer_.expires_after(time);
  timer_.async_wait([self = shared_from_this(), number = ++deadlines_, then](const ErrorCode& error) {
    if (!error && number == self->deadlines_ && self->open_) (*self.*then)();
  });
}

// Cancelling misses a read that is between two of its steps; the second deadline does not.
void Connection::stop_reading() {
  ErrorCode ignored;
  socket_.cancel(ignored);
  set_deadline(kLinger, &Connection::close);
}

// Closing a socket with unread data resets it, and the client would lose the response.
void Connection::finish() {
  expendable_ = true;
  set_deadline(kLinger, &Connection::close);
  const auto stop_sending = [self = shared_from_this()](const ErrorCode&) {
    ErrorCode ignored;
    self->socket_.shutdown(Socket::shutdown_send, ignored);
    self->drain();
  };
  if (tls_)
    tls_->async_shutdown(stop_sending);
  else
    stop_sending({});
}

void Connection::drain() {
  socket_.async_read_some(asio::buffer(ignored_),
                          Completion([self = shared_from_this()](const ErrorCode& error, std::size_t) {
                            error ? self->close() : self->drain();
                          }));
}

void Connection::close() {
  if (!open_.exchange(false)) return;
  ErrorCode ignored;
  socket_.close(ignored);
  timer_.cancel();
  next_event_.reset();
  on_close_();
}

}  // namespace systole::web
