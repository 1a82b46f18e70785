#include "web/http/site.h"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>

#include "base/text.h"
#include "web/http/target.h"

namespace systole::web {
namespace {

bool is_address_of(int family, const std::string& host) {
  in6_addr address{};
  return ::inet_pton(family, host.c_str(), &address) == 1;
}

// IPv4 is mapped into IPv6.
std::optional<in6_addr> binary_address(const std::string& text) {
  const std::string mapped = is_address_of(AF_INET, text) ? "::ffff:" + text : text.substr(0, text.find('%'));
  in6_addr address{};
  return ::inet_pton(AF_INET6, mapped.c_str(), &address) == 1 ? std::optional(address) : std::nullopt;
}

bool is_host_name(std::string_view host) {
  return !host.empty() && host.size() <= 253 &&
         host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_") == std::string_view::npos;
}

}  // namespace

bool is_ip_address(const std::string& host) {
  return is_address_of(AF_INET, host) || is_address_of(AF_INET6, host);
}

std::string client_name(const std::string& address) {
  auto binary = binary_address(address);
  if (!binary) return address;
  char text[INET6_ADDRSTRLEN] = {};
  if (IN6_IS_ADDR_V4MAPPED(&*binary)) return ::inet_ntop(AF_INET, &binary->s6_addr[12], text, sizeof text);
  if (!IN6_IS_ADDR_LOOPBACK(&*binary)) std::fill_n(&binary->s6_addr[8], 8, 0);
  return ::inet_ntop(AF_INET6, &*binary, text, sizeof text);
}

std::string client_address(const RequestHead& head, const std::vector<std::string>& proxies) {
  std::string address = head.address;
  const auto is_sender = [&address](const std::string& proxy) {
    const auto a = binary_address(proxy), b = binary_address(address);
    return a && b && IN6_ARE_ADDR_EQUAL(&*a, &*b);
  };
  for (auto hops = split(head.header("x-forwarded-for"), ", "); !hops.empty(); hops.pop_back()) {
    if (std::ranges::none_of(proxies, is_sender) || !is_ip_address(hops.back())) break;
    address = hops.back();
  }
  return address;
}

std::optional<Authority> parse_authority(std::string_view text) {
  const bool bracketed = text.starts_with('[');
  const std::size_t end = std::min(text.find(bracketed ? ']' : ':'), text.size());
  if (bracketed && end == text.size()) return {};
  Authority authority{lower_case(bracketed ? text.substr(1, end - 1) : text.substr(0, end))};
  if (!(bracketed ? is_address_of(AF_INET6, authority.host) : is_host_name(authority.host))) return {};

  const std::string_view rest = text.substr(bracketed ? end + 1 : end);
  if (rest.empty()) return authority;
  const char* last = rest.data() + rest.size();
  const auto [at, error] = std::from_chars(rest.data() + 1, last, authority.port);
  const bool is_port = error == std::errc{} && at == last && authority.port >= 1 && authority.port <= 65535;
  return rest.front() == ':' && is_port ? std::optional(authority) : std::nullopt;
}

Site::Site(std::vector<std::string> names) : names_(std::move(names)) {
  for (std::string& name : names_) name = lower_case(name);
  names_.emplace_back("localhost");
}

bool Site::has_name(const std::string& host) const {
  const std::string wildcard = "*" + host.substr(std::min(host.find('.'), host.size()));
  return std::any_of(names_.begin(), names_.end(),
                     [&](const std::string& name) { return name == host || name == wildcard; });
}

std::optional<Response> Site::check_host(const RequestHead& head) const {
  const auto authority = parse_authority(head.header("host"));
  if (!authority) return error_response(400, "invalid", "The request needs one valid Host header");
  if (is_ip_address(authority->host) || has_name(authority->host)) return {};
  return error_response(
      421, "wrong_host",
      fmt::format("This server does not answer to the name {}; add it to systole-web's option --host-names",
                  authority->host));
}

std::optional<Response> Site::check_origin(const RequestHead& head) {
  const std::string origin = lower_case(head.header("origin"));
  const std::string host = lower_case(head.header("host"));
  const std::string site = head.header("sec-fetch-site");
  // A plain connection comes from https too, if a proxy on this host does the TLS.
  const bool own_origin =
      origin.empty() || origin == "https://" + host || (!head.tls && origin == "http://" + host);
  if (!own_origin)
    return error_response(403, "cross_site",
                          fmt::format("Requests from other sites are refused: this one has Origin {} and "
                                      "Host {}. A reverse proxy must pass "
                                      "Host unchanged, with its port",
                                      origin, host));
  if (site.empty() || site == "same-origin" || site == "none") return {};
  return error_response(403, "cross_site", "Requests from other sites are refused");
}

std::string_view security_headers() {
  return "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
         "connect-src 'self'; form-action 'none'; base-uri 'none'; frame-ancestors 'none'; "
         "require-trusted-types-for 'script'; trusted-types 'none'\r\n"
         "Cache-Control: no-store\r\n"
         "Cross-Origin-Opener-Policy: same-origin\r\n"
         "Cross-Origin-Resource-Policy: same-origin\r\n"
         "Referrer-Policy: same-origin\r\n"
         "X-Content-Type-Options: nosniff\r\n"
         "X-Frame-Options: DENY\r\n";
}

}  // namespace systole::web
