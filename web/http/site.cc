#include "web/http/site.h"

#include <algorithm>

#include "base/net/address.h"
#include "base/text.h"
#include "web/http/target.h"

namespace systole::web {
namespace {

// An IPv6 address may have a scope. An IPv4 address that is mapped into IPv6 counts as IPv4.
std::optional<Address> client_ip(const std::string& text) {
  const auto address = parse_scoped_ip(text);
  if (!address || !address->v6()) return parse_ip(text);
  static const Address mapped = *parse_ip("::ffff:0:0");
  return within(*address, mapped, 96) ? address_from(Family::kIpv4, &address->bytes[12]) : *address;
}

bool is_host_name(std::string_view host) {
  return !host.empty() && host.size() <= 253 &&
         host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_") == std::string_view::npos;
}

}  // namespace

bool is_ip_address(const std::string& host) { return parse_ip(host).has_value(); }

std::string client_name(const std::string& address) {
  auto client = client_ip(address);
  if (!client) return address;
  if (client->v6() && !client->loopback()) std::fill_n(&client->bytes[8], 8, 0);
  return to_string(*client);
}

std::string client_address(const RequestHead& head, const std::vector<std::string>& proxies) {
  std::string address = head.address;
  const auto is_sender = [&address](const std::string& proxy) {
    const auto trusted = client_ip(proxy);
    return trusted && trusted == client_ip(address);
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
  const auto literal = parse_ip(authority.host);
  if (!(bracketed ? literal && literal->v6() : is_host_name(authority.host))) return {};

  const std::string_view rest = text.substr(bracketed ? end + 1 : end);
  if (rest.empty()) return authority;
  authority.port = number_from<std::uint16_t>(rest.substr(1)).value_or(0);
  return rest.front() == ':' && authority.port != 0 ? std::optional(authority) : std::nullopt;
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
