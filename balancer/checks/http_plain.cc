// Plain HTTP to an address, the most common check by far: one socket and Boost.Beast's parser.
#include <utility>

#include <boost/beast/http/basic_parser.hpp>

#include "balancer/checks/http.h"
#include "balancer/checks/socket.h"

namespace systole::balancer::checks {
namespace {

namespace http = boost::beast::http;
using boost::beast::error_code;
using BeastText = boost::beast::string_view;

constexpr std::uint32_t kMaxHeaderBytes = 64 << 10;

class ResponseParser final : public http::basic_parser<false> {
 public:
  ResponseParser(HttpResponse& response, bool head) : response_(response) {
    eager(true);
    skip(head);
    header_limit(kMaxHeaderBytes);
    body_limit(UINT64_MAX);  // The stream has a limit.
  }

 private:
  void on_response_impl(int code, BeastText, int, error_code&) override { response_.status = code; }
  void on_field_impl(http::field name, BeastText, BeastText value, error_code&) override {
    if (name == http::field::location) response_.location.assign(value.data(), value.size());
  }
  std::size_t on_body_impl(BeastText body, error_code&) override {
    response_.add_body({body.data(), body.size()});
    return body.size();
  }
  std::size_t on_chunk_body_impl(std::uint64_t, BeastText body, error_code& error) override {
    return on_body_impl(body, error);
  }
  void on_request_impl(http::verb, BeastText, BeastText, int, error_code&) override {}
  void on_header_impl(error_code&) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>&, error_code&) override {}
  void on_chunk_header_impl(std::uint64_t, BeastText, error_code&) override {}
  void on_finish_impl(error_code&) override {}

  HttpResponse& response_;
};

class PlainFetch final : public StreamProbe {
 public:
  PlainFetch(Context& context, const Check& check, const HttpRequest& request, HttpResponse& response)
      : StreamProbe(context, check, false),
        request_(request),
        response_(response),
        parser_(std::in_place, response, check.http.head) {}

 private:
  void start() override {
    send(fmt::format(
        "{} {} HTTP/1.{}\r\nHost: {}\r\nUser-Agent: ldirectord\r\nAccept: */*\r\nConnection: close\r\n\r\n",
        check_.http.head ? "HEAD" : "GET", request_.target, check_.http.version_1_0 ? 0 : 1,
        request_.host_header));
    connect(request_.host, request_.port);
  }

  void on_data(std::string_view bytes) override {
    std::string_view rest = unparsed_.empty() ? bytes : std::string_view(unparsed_ += bytes);
    while (!rest.empty()) {
      error_code error;
      rest.remove_prefix(parser_->put(boost::asio::const_buffer(rest.data(), rest.size()), error));
      if (error == http::error::need_more) break;
      if (error) return give_up();
      if (!parser_->is_done()) continue;
      if (response_.status / 100 != 1) {
        reset_on_close();
        return finish(passed({}));
      }
      parser_.emplace(response_, check_.http.head);
    }
    if (rest.size() > kMaxHeaderBytes) return finish(failed("The HTTP header is longer than 64 KiB"));
    unparsed_ = std::string(rest);
  }

  void on_end() override {
    if (!parser_->got_some()) return finish(failed("The server closed the connection without a reply"));
    if (!parser_->is_header_done()) return give_up();
    error_code error;
    parser_->put_eof(error);
    finish(error ? failed("The server closed the connection in the middle of its reply") : passed({}));
  }

  // Beast is strict, and status scripts often end lines with LF alone.
  void give_up() {
    response_.malformed = true;
    finish(failed("The reply is not valid HTTP"));
  }

  const HttpRequest& request_;
  HttpResponse& response_;
  std::optional<ResponseParser> parser_;
  std::string unparsed_;
};

}  // namespace

ProbePtr plain_fetch(Context& context, const Check& check, const HttpRequest& request,
                     HttpResponse& response) {
  return std::make_unique<PlainFetch>(context, check, request, response);
}

}  // namespace systole::balancer::checks
