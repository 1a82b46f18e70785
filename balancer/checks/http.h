// One HTTP request and its response, for the two transports: a plain socket, and libcurl.
#pragma once

#include <openssl/evp.h>

#include "balancer/checks/probe.h"

namespace systole::balancer::checks {

struct HttpRequest {
  bool tls = false;
  std::string host;  // What to connect to, without brackets.
  std::uint16_t port = 0;
  std::string target;  // "/path?query"
  std::string host_header;
};

// Takes a response as it arrives, and compares it with what the check expects.
class HttpResponse {
 public:
  HttpResponse(Context& context, const CheckUrl& url);
  void add_body(std::string_view bytes);
  Outcome judge();

  int status = 0;
  std::string location;
  bool malformed = false;  // The plain transport could not parse it; libcurl is more lenient.

 private:
  const CheckUrl& url_;
  std::optional<Search> search_;
  std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> digest_{nullptr, EVP_MD_CTX_free};
};

// Both pass once the whole response has arrived. The request and the response outlive the probe.
ProbePtr plain_fetch(Context& context, const Check& check, const HttpRequest& request,
                     HttpResponse& response);
ProbePtr curl_fetch(Context& context, const Check& check, const HttpRequest& request, HttpResponse& response);

}  // namespace systole::balancer::checks
