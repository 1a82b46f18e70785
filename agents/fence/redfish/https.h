// HTTPS to one BMC, and to no other host: it uses no proxy, and follows no link or redirect that leads away.
#pragma once

#include <algorithm>
#include <array>
#include <memory>
#include <string>

#include "agents/fence/protocol/host.h"
#include "base/os/libcurl.h"

namespace systole::fence::redfish {

struct Request {
  std::string method, path;
  std::string body;            // JSON, or empty.
  std::string token;           // Of a session, or empty.
  std::string user, password;  // For Basic authentication, or empty.
};

struct Response {
  long status = 0;
  std::string body;
  std::string location, token;  // The headers Location and X-Auth-Token.
  bool cached = false;          // The header Age shows that a cache has held it.

  bool succeeded() const { return status >= 200 && status < 300; }
  // Whether a refusal may pass. All may but those of the user, the path or the method: BMCs answer a reset
  // that does not suit their present state with various codes, mostly 409 or 400.
  bool may_pass() const {
    constexpr std::array kLasting{401L, 403L, 404L, 405L, 410L, 501L};
    return status >= 400 && std::ranges::count(kLasting, status) == 0;
  }
};

// Whether the text is printable ASCII without blanks, and so fit for a request line, a header and a message.
bool is_plain_word(std::string_view text);
// Whether the text is a path from the root of a host, such as /redfish/v1.
bool is_path(std::string_view text);
// Checks the BMC's address and the ssl parameters against each other. kInvalidConfig.
Result<void> check_https_options(const Options& options);

class Https {
 public:
  Https(const Options& options, Trace& trace);

  // Follows redirects on the BMC. Any other status is a response; an error says what to check.
  Result<Response> send(Request request, Milliseconds limit);
  // The path of a link that the BMC gave. kDenied if it leads to another host, port or protocol.
  Result<std::string> path_of(const std::string& link) const;
  // The longest time that a request has taken.
  Duration slowest() const { return slowest_; }

 private:
  Result<Response> send_once(const Request& request, Milliseconds limit);
  void set_connection_options();
  std::unexpected<Error> failure(CURLcode code, Duration took) const;
  template <typename Value>
  void set(CURLoption option, Value value) {
    if (const CURLcode code = libcurl().curl_easy_setopt(curl_.get(), option, value); code != CURLE_OK)
      setup_ = code;
  }

  const Options& options_;
  Trace& trace_;
  std::string origin_;                           // "https://192.0.2.1:443"
  std::array<char, CURL_ERROR_SIZE> details_{};  // Of libcurl's last error. It outlives the handle.
  std::unique_ptr<CURL, void (*)(CURL*)> curl_{nullptr, libcurl().curl_easy_cleanup};
  CURLcode setup_ = CURLE_OK;  // No request is sent if libcurl has refused an option.
  Duration slowest_{};
};

}  // namespace systole::fence::redfish
