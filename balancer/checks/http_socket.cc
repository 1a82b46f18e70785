// HTTP and HTTPS to an address, the most common check by far: one socket, and a reader of the reply.
#include <openssl/err.h>
#include <openssl/ssl.h>

#include "balancer/checks/http.h"
#include "balancer/checks/socket.h"

namespace systole::balancer::checks {
namespace {

std::string basic_authorization(const std::string& login) {
  if (login.empty()) return "";
  std::vector<unsigned char> encoded(login.size() * 4 / 3 + 5);
  const int size = EVP_EncodeBlock(encoded.data(), reinterpret_cast<const unsigned char*>(login.data()),
                                   static_cast<int>(login.size()));
  return fmt::format("Authorization: Basic {}\r\n", std::string(encoded.begin(), encoded.begin() + size));
}

class SocketFetch final : public StreamProbe {
 public:
  SocketFetch(Context& context, const Check& check, const HttpRequest& request, HttpResponse& response)
      : StreamProbe(context, check, request.tls),
        request_(request),
        reader_(ReplyReader::create(check.dialect, check.http.head, response)) {}

 private:
  void start() override {
    // Servers are set up to admit keepalived by this name, or to keep it out of their logs.
    const char* agent = check_.dialect == Dialect::kKeepalived ? "KeepAliveClient" : "ldirectord";
    send(fmt::format(
        "{} {} HTTP/1.{}\r\nHost: {}\r\nUser-Agent: {}\r\n{}Accept: */*\r\nConnection: close\r\n\r\n",
        check_.http.head ? "HEAD" : "GET", request_.target, check_.http.version_1_0 ? 0 : 1,
        request_.host_header, agent, basic_authorization(request_.login)));
    connect(request_.host, request_.port);
  }

  bool prepare_tls(SSL* tls) override {
    const HttpCheck& http = check_.http;
    std::string name = request_.host_header.substr(0, request_.host_header.find(':'));
    if (http.sni && !name.starts_with('[') && !parse_ip(name))
      SSL_ctrl(tls, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
    if (http.certificate_file.empty()) return true;
    std::string password = http.key_password;
    SSL_set_default_passwd_cb_userdata(tls, password.data());
    const std::string& key = http.key_file.empty() ? http.certificate_file : http.key_file;
    const bool loaded = SSL_use_certificate_chain_file(tls, http.certificate_file.c_str()) == 1 &&
                        SSL_use_PrivateKey_file(tls, key.c_str(), SSL_FILETYPE_PEM) == 1;
    SSL_set_default_passwd_cb_userdata(tls, nullptr);
    ERR_clear_error();
    if (!loaded)
      finish(library_failure(
          fmt::format("Could not load the certificate {} and its key", http.certificate_file)));
    return loaded;
  }

  void on_data(std::string_view bytes) override {
    const ReplyReader::State state = reader_->feed(bytes);
    if (state == ReplyReader::State::kComplete) reset_on_close();
    if (state != ReplyReader::State::kIncomplete) conclude(state);
  }

  void on_end() override { on_broken(failed("The server closed the connection without a reply")); }

  // A script that does not read the request resets the connection after its reply.
  void on_broken(const Outcome& cause) override {
    const ReplyReader::State state = reader_->end();
    state == ReplyReader::State::kIncomplete ? finish(cause) : conclude(state);
  }

  void conclude(ReplyReader::State state) {
    if (state == ReplyReader::State::kComplete) return finish(passed({}));
    finish(failed(state == ReplyReader::State::kInvalid ? "The reply is not valid HTTP"
                                                        : "The HTTP header is longer than 64 KiB"));
  }

  const HttpRequest& request_;
  std::unique_ptr<ReplyReader> reader_;
};

}  // namespace

ProbePtr socket_fetch(Context& context, const Check& check, const HttpRequest& request,
                      HttpResponse& response) {
  return std::make_unique<SocketFetch>(context, check, request, response);
}

}  // namespace systole::balancer::checks
