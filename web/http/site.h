// Site: under which names the server answers, and which requests come from its own pages.
#pragma once

#include <optional>

#include "web/http/exchange.h"

namespace systole::web {

// "NAME", "NAME:PORT" or "[IPv6]:PORT".
struct Authority {
  std::string host;   // In lower case, without brackets.
  unsigned port = 0;  // 0: none was given.
};
std::optional<Authority> parse_authority(std::string_view text);
bool is_ip_address(const std::string& host);
// What limits are counted by: the address, or for IPv6 its /64, which one client can have.
std::string client_name(const std::string& address);
// The client's address. Of X-Forwarded-For only what one of the `proxies` has appended is believed.
std::string client_address(const RequestHead& head, const std::vector<std::string>& proxies);

class Site {
 public:
  // Addresses and localhost are always accepted: no other site can have them as its name. `names` may begin
  // with "*.", as in a certificate.
  explicit Site(std::vector<std::string> names);

  // The refusal, if any. Another name means that a foreign page has pointed its DNS name at this server.
  std::optional<Response> check_host(const RequestHead& head) const;
  static std::optional<Response> check_origin(const RequestHead& head);

 private:
  bool has_name(const std::string& host) const;

  std::vector<std::string> names_;
};

// What every response carries, each line with its CRLF.
std::string_view security_headers();

}  // namespace systole::web
