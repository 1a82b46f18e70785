// Check: one health check of one real server, with every default filled in. The parsers produce it and
// balancer/checks runs it. Checks that compare equal are made once.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/time.h"

namespace systole::balancer {

enum class CheckKind : std::uint8_t {
  kOn,   // Always healthy; nothing is sent.
  kOff,  // Never healthy; nothing is sent.
  kConnect,
  kPing,
  kUdp,
  kExternal,
  kFile,
  kDns,
  kFtp,
  kHttp,
  kHttpProxy,
  kImap,
  kLdap,
  kMysql,
  kNntp,
  kOracle,  // Not supported: never healthy.
  kPgsql,
  kPop,
  kRadius,
  kRedis,
  kSimpleTcp,
  kSip,
  kSmtp,
};

// Whose verdicts a check gives, where the programs differ: a file's checks give those of the program that it
// was written for.
enum class Dialect : std::uint8_t { kOwn, kLdirectord, kKeepalived };

// One request of an HTTP check.
struct CheckUrl {
  std::string
      path;  // "/x", "x" or an absolute URL. Only in ldirectord's dialect does its host replace the address.
  std::string virtualhost;  // The Host header. Empty: the URL's host, or the address.
  std::vector<std::pair<int, int>> status_codes;  // Inclusive ranges. Empty: 200 to 299.
  std::string digest;                             // MD5 of the body, in hexadecimal.
  std::string regex;                              // Searched in the body.
  std::vector<std::string> regex_options;         // keepalived's words: "caseless", "dotall", ...
  bool regex_no_match = false;
  std::uint64_t regex_min_offset = 0;
  std::uint64_t regex_max_offset = 0;  // 0: no limit.

  auto operator<=>(const CheckUrl&) const = default;
};

struct HttpCheck {
  std::vector<CheckUrl> urls;  // All must pass. Empty: "/".
  bool head = false;
  bool version_1_0 = false;
  bool follow_redirects = false;  // To other hosts only in ldirectord's dialect.
  bool sni = true;
  std::string login;  // "user:password" for Basic authentication, or empty.
  std::string certificate_file, key_file, key_password;  // The client's. The server's is not verified.

  auto operator<=>(const HttpCheck&) const = default;
};

struct UdpCheck {
  std::string payload;  // Bytes. Empty: arbitrary ones.
  bool require_reply = false;
  std::string reply, reply_mask;  // Bytes; only the bits set in the mask are compared.
  std::uint32_t min_reply_length = 0;
  std::uint32_t max_reply_length = 255;

  auto operator<=>(const UdpCheck&) const = default;
};

struct ExternalCheck {
  // The program and all its arguments; no shell reads them. For external-perl, "perl" comes first.
  std::vector<std::string> arguments;
  std::string user, group;  // Empty: the director's.
  bool dynamic = false;     // Exit status 2 to 255 is healthy, with the weight status - 2.

  auto operator<=>(const ExternalCheck&) const = default;
};

struct FileCheck {
  std::string path;
  // Multiplies the file's number, and the product is added to the server's weight. 0: any number but 0 is a
  // failure.
  std::int32_t weight = 1;
  bool reverse = false;

  auto operator<=>(const FileCheck&) const = default;
};

// Mail servers refuse a greeting with a name that has no domain.
inline std::string full_host_name(const std::string& name) {
  return name.find('.') == std::string::npos ? name + ".localdomain" : name;
}

struct Check {
  CheckKind kind = CheckKind::kOn;
  Dialect dialect = Dialect::kOwn;
  std::string address;  // Numeric, without brackets. Unused by kExternal and kFile.
  std::uint16_t port = 0;
  bool tls = false;  // https, imaps, pops, ldaps.
  bool udp = false;  // The service is UDP: kConnect pings; kDns, kSip and kSimpleTcp send datagrams.

  Milliseconds interval{10'000};
  Milliseconds timeout{5'000};
  Milliseconds warmup{-1};  // The first run starts within this time. Negative: as soon as the load allows.
  // Further attempts before a failure is reported, unless the last result was a failure too.
  std::uint32_t retries = 0;
  Milliseconds retry_delay{0};
  // ldirectord's numeric checktype: this many connect checks, with their own timeout, between two full ones.
  std::uint32_t connects_between = 0;
  Milliseconds connect_timeout{5'000};

  std::string bind_address, bind_interface;
  std::uint16_t bind_port = 0;
  std::uint32_t fwmark = 0;

  // As in ldirectord(8), for all protocols but HTTP. `request` is also the name of a DNS query, and SMTP's
  // HELO name. An empty `login` or `password` of FTP and SIP takes the manual's default.
  std::string request, receive, login, password, database, secret;
  // keepalived's DNS_CHECK: "A", "SOA", ...; any answer passes. Empty: A or PTR, compared with `receive`.
  std::string dns_type;
  std::vector<std::pair<int, int>> sip_codes;  // Inclusive ranges. Empty: 200.

  HttpCheck http;  // kHttp and kHttpProxy.
  UdpCheck datagram;
  ExternalCheck external;
  FileCheck file;

  auto operator<=>(const Check&) const = default;
};

}  // namespace systole::balancer
