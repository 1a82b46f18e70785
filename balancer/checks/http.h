// One HTTP request and its response, for the two transports: a socket, and libcurl.
#pragma once

#include <openssl/evp.h>

#include "balancer/checks/http_reply.h"
#include "balancer/checks/probe.h"

namespace systole::balancer::checks {

struct HttpRequest {
  bool tls = false;
  std::string host;  // What to connect to, without brackets.
  std::uint16_t port = 0;
  std::string target;  // "/path?query"
  std::string host_header;
  std::string login;  // "user:password", or empty.
};

// Takes a response as it arrives, and compares it with what the check expects.
class HttpResponse final : public ReplySink {
 public:
  HttpResponse(Context& context, const CheckUrl& url);
  void add_text(std::string_view bytes) override;
  void add_digested(std::string_view bytes) override;
  Outcome judge();

 private:
  const CheckUrl& url_;
  std::optional<Search> search_;
  std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> digest_{nullptr, EVP_MD_CTX_free};
};

// Both pass once the response has arrived, or as much of it as the server sends. The request and the response
// outlive the probe.
ProbePtr socket_fetch(Context& context, const Check& check, const HttpRequest& request,
                      HttpResponse& response);
ProbePtr curl_fetch(Context& context, const Check& check, const HttpRequest& request, HttpResponse& response);

}  // namespace systole::balancer::checks
