// The checks of resources, against servers on loopback that say what a script tells them to.
#include "balancer/checks/resource_run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <openssl/evp.h>
#include <openssl/x509.h>
#include <poll.h>
#include <sys/socket.h>

#include <thread>

#include "balancer/checks/certificate.h"
#include "balancer/checks/checker.h"
#include "base/os/addresses.h"

namespace systole::balancer {
namespace {

using enum Impairment;
using namespace std::string_literals;
using testing::HasSubstr;

// Gives the reply to a request. On a stream it is first called without one, for the greeting.
using Responder = std::function<std::string(const std::string& request)>;

class ScriptedServer {
 public:
  ScriptedServer(int type, Responder respond, const std::string& host = "127.0.0.1") {
    const SocketAddress own(*parse_ip(host), 0);
    socket_.reset(::socket(own.family(), type | SOCK_CLOEXEC, 0));
    EXPECT_EQ(::bind(socket_.get(), own.get(), own.size()), 0);
    if (type == SOCK_STREAM) ::listen(socket_.get(), 8);
    thread_ = std::jthread([this, type, respond = std::move(respond)](const std::stop_token& stop) {
      while (is_readable(socket_.get(), stop))
        type == SOCK_STREAM ? converse(respond, stop) : answer(respond);
    });
  }
  std::uint16_t port() const { return bound_address(socket_.get())->port(); }

 private:
  static bool is_readable(int fd, const std::stop_token& stop) {
    for (pollfd ready{fd, POLLIN, 0}; !stop.stop_requested();)
      if (::poll(&ready, 1, 5) > 0) return true;
    return false;
  }

  void converse(const Responder& respond, const std::stop_token& stop) const {
    const Fd client(::accept4(socket_.get(), nullptr, nullptr, SOCK_CLOEXEC));
    std::string request;
    do {
      const std::string reply = respond(request);
      ::send(client.get(), reply.data(), reply.size(), MSG_NOSIGNAL);
      if (reply.starts_with("421") || !is_readable(client.get(), stop)) return;
      request.resize(4096);
      request.resize(
          static_cast<std::size_t>(std::max<ssize_t>(0, ::recv(client.get(), request.data(), 4096, 0))));
    } while (!request.empty());
  }

  void answer(const Responder& respond) const {
    std::string request(4096, '\0');
    sockaddr_storage storage{};
    auto* client = reinterpret_cast<sockaddr*>(&storage);
    socklen_t size = sizeof storage;
    request.resize(
        static_cast<std::size_t>(::recvfrom(socket_.get(), request.data(), 4096, 0, client, &size)));
    const std::string reply = respond(request);
    ::sendto(socket_.get(), reply.data(), reply.size(), 0, client, size);
  }

  Fd socket_;
  std::jthread thread_;
};

// The greeting, and then one reply for each request.
Responder saying(std::vector<std::string> replies) {
  return [replies = std::move(replies), next = std::size_t{0}](const std::string& request) mutable {
    if (request.empty()) next = 0;
    return next < replies.size() ? replies[next++] : "";
  };
}

// `url` has {} for the port.
ResourceCheck check_at(std::uint16_t port, const std::string& url, const HealthCheckOptions& suffixes = {}) {
  HealthCheckOptions options{{"health-check", fmt::format(fmt::runtime(url), port)}};
  for (const auto& [suffix, value] : suffixes) options["health-check-" + suffix] = value;
  return read_resource_check(options).value();
}

CheckEnd ask(const std::string& url, Responder respond, const HealthCheckOptions& suffixes = {},
             int type = SOCK_STREAM) {
  const ScriptedServer server(type, std::move(respond));
  const ResourceCheck check = check_at(server.port(), url, suffixes);
  return run_resource_check(check, addresses_of(check.check.address), {});
}

// With kNone, the check must have failed.
void expect_end(const CheckEnd& end, Impairment impairment, const std::string& words) {
  EXPECT_EQ(end.exit, impairment == kNone ? CheckExit::kFailed : CheckExit::kImpaired) << end.reason;
  EXPECT_EQ(end.state.impairment, impairment) << end.reason;
  EXPECT_THAT(end.reason, HasSubstr(words));
}

void expect_pass(const CheckEnd& end) { EXPECT_EQ(end.exit, CheckExit::kPassed) << end.reason; }

const HealthCheckOptions kPassword{{"password", "pw"}};

TEST(ResourceRun, ServersThatSpeakInLines) {
  const std::vector<std::tuple<std::string, std::vector<std::string>, Impairment>> cases{
      {"redis://", {"", "-LOADING Redis is loading the dataset in memory"}, kLoading},
      {"redis://", {"-ERR max number of clients reached"}, kBusy},
      {"redis://", {"", "-BUSY Redis is busy running a script"}, kBusy},
      {"redis://", {"", "-NOAUTH Authentication required"}, kRefused},
      {"redis://me@", {"", "-WRONGPASS invalid username-password pair"}, kRefused},
      {"redis://", {"", "HTTP/1.0 400 Bad Request"}, kNone},
      {"ftp://", {"421 Too many users"}, kBusy},
      {"ftp://me@", {"220 Hello", "331 Password", "530 Login incorrect"}, kRefused},
      {"ftp://", {"500 OOPS"}, kNone},
      {"imap://", {"* BYE Too many connections"}, kBusy},
      {"imap://me@", {"* OK", "a NO [AUTHENTICATIONFAILED] Wrong"}, kRefused},
      {"imap://me@", {"* OK", "a NO [LIMIT] Later"}, kBusy},
      {"imap://me@", {"* OK", "a NO [SERVERBUG] Broken"}, kNone},
      {"pop3://", {"-ERR Too many connections"}, kBusy},
      {"pop3://me@", {"+OK", "+OK", "-ERR [IN-USE] Locked"}, kBusy},
      {"pop3://me@", {"+OK", "+OK", "-ERR Wrong password"}, kRefused},
      {"pop3://", {"SSH-2.0"}, kNone},
      {"smtp://", {"421 Too many connections"}, kBusy},
      {"smtp://", {"220 Hello", "421 Too much load"}, kBusy},
      {"smtp://", {"554 Access denied"}, kRefused},
      {"smtp://", {"220 Hello", "500 What", "500 What"}, kNone}};
  for (auto [prefix, replies, impairment] : cases) {
    const std::string words = replies.back().substr(1);
    for (std::string& reply : replies) reply += reply.empty() ? "" : "\r\n";
    expect_end(ask(prefix + "127.0.0.1:{}", saying(replies),
                   prefix.ends_with('@') ? kPassword : HealthCheckOptions()),
               impairment, words);
  }
  expect_end(ask("ftp://127.0.0.1:{}", saying({"120 Ready in 5 minutes\r\n"}), {{"timeout", "1s"}}), kLoading,
             "Ready in 5 minutes");
}

TEST(ResourceRun, RedisGetsAnyPasswordAndMayHaveNone) {
  const auto redis = [](const std::string& request) -> std::string {
    if (request.empty()) return "";
    return request == "AUTH \"\\x61\\x20\\x22\"\r\nPING\r\n" ? "-ERR no password is set\r\n+PONG\r\n"
                                                             : "-ERR\r\n-ERR\r\n";
  };
  expect_pass(ask("redis://127.0.0.1:{}", redis, {{"password", "a \""}}));
}

TEST(ResourceRun, AStrictCheckFailsWhereAnotherIsImpaired) {
  expect_end(ask("smtp://127.0.0.1:{}", saying({"421 Later\r\n"}), {{"strict", "true"}}), kNone, "421 Later");
}

TEST(ResourceRun, SilenceAndAWrongReplyAreFailures) {
  expect_end(ask("redis://127.0.0.1:{}", saying({}), {{"timeout", "100ms"}}), kNone, "Timed out");
  expect_end(ask("tcp://127.0.0.1:{}", saying({"421 Busy\r\n"}), {{"expect", "220"}}), kNone,
             "does not match");
}

TEST(ResourceRun, HttpLogsIn) {
  const auto web = [](const std::string& request) -> std::string {
    if (request.empty()) return "";
    const int status = !request.contains("Authorization: Basic bWU6cHc=\r\n") ? 401
                       : request.contains("/sick")                            ? 503
                                                                              : 200;
    return fmt::format("HTTP/1.1 {} X\r\nContent-Length: 0\r\n\r\n", status);
  };
  expect_pass(ask("http://me@127.0.0.1:{}/", web, kPassword));
  expect_end(ask("http://me@127.0.0.1:{}/", web, {{"password", "old"}}), kRefused, "HTTP status 401");
  expect_end(ask("http://me@127.0.0.1:{}/sick", web, kPassword), kNone, "HTTP status 503");
  expect_end(ask("http://127.0.0.1:{}/", web), kNone, "HTTP status 401");
}

TEST(ResourceRun, Mysql) {
  const std::string url = "mysql://me@127.0.0.1:{}";
  if (const auto valid = validate_check(check_at(1, url).check); !valid)
    GTEST_SKIP() << valid.error().message;
  for (const auto& [number, impairment] :
       {std::pair(1040, kBusy), {1130, kRefused}, {1047, kLoading}, {1053, kNone}}) {
    const std::string error =
        "\xff"s + static_cast<char>(number) + static_cast<char>(number >> 8) + "Its words";
    expect_end(ask(url, saying({static_cast<char>(error.size()) + "\0\0\0"s + error})), impairment,
               "Its words");
  }
}

TEST(ResourceRun, Postgresql) {
  const std::string url = "pgsql://me@127.0.0.1:{}/d";
  if (const auto valid = validate_check(check_at(1, url).check); !valid)
    GTEST_SKIP() << valid.error().message;
  // It declines TLS first.
  for (const auto& [state, impairment] :
       {std::pair("53300", kBusy), {"28P01", kRefused}, {"57P03", kLoading}, {"3D000", kNone}}) {
    const std::string fields = "SFATAL\0C"s + state + "\0MIts words\0\0"s;
    expect_end(ask(url, saying({"", "N", "E\0\0\0"s + static_cast<char>(fields.size() + 4) + fields})),
               impairment, "FATAL:  Its words");
  }
  expect_end(ask(url, saying({"", "N", "R\0\0\0\x08\0\0\0\x03"s})), kRefused, "no password");
}

TEST(ResourceRun, Ldap) {
  const std::string url = "ldap://me@127.0.0.1:{}/dc=x";
  if (const auto valid = validate_check(check_at(1, url).check); !valid)
    GTEST_SKIP() << valid.error().message;
  for (const auto& [code, impairment] : {std::pair(51, kBusy), {49, kRefused}, {52, kLoading}, {80, kNone}}) {
    const std::string reply =
        "\x30\x0c\x02\x01\x01\x61\x07\x0a\x01"s + static_cast<char>(code) + "\x04\0\x04\0"s;
    expect_end(ask(url, saying({"", reply}), kPassword), impairment, "Bind failed");
  }
}

TEST(ResourceRun, Dns) {
  for (const auto& [code, impairment] : {std::pair('\x05', kRefused), {'\x02', kNone}, {'\x03', kNone}}) {
    const auto server = [code](std::string query) { return query.replace(2, 2, {'\x81', code}); };
    expect_end(ask("dns://127.0.0.1:{}/www.test", server, {}, SOCK_DGRAM), impairment, "");
  }
}

TEST(ResourceRun, Sip) {
  const auto status = [](int code) {
    return [code](const std::string& request) {
      return request.starts_with("OPTIONS sip:100@127.0.0.1 SIP/2.0")
                 ? fmt::format("SIP/2.0 {} X\r\n\r\n", code)
                 : "";
    };
  };
  const std::string url = "sip://100@127.0.0.1:{}";
  expect_pass(ask(url, status(200), {}, SOCK_DGRAM));
  expect_pass(ask("sip+tcp://100@127.0.0.1:{}", status(200)));
  expect_pass(ask(url, status(401), {{"status", "200 401"}}, SOCK_DGRAM));
  for (const auto& [code, impairment] :
       {std::pair(486, kBusy), {401, kRefused}, {503, kLoading}, {500, kNone}})
    expect_end(ask(url, status(code), {}, SOCK_DGRAM), impairment, std::to_string(code));
}

TEST(ResourceRun, Radius) {
  const auto answer = [](char code, const std::string& secret) {
    const auto server = [&](const std::string& request) {
      const std::string header{code, request[1], 0, 20},
          signed_text = header + request.substr(4, 16) + "shared";
      std::array<unsigned char, 16> digest{};
      EVP_Digest(signed_text.data(), signed_text.size(), digest.data(), nullptr, EVP_md5(), nullptr);
      return header + std::string(digest.begin(), digest.end());
    };
    return ask("radius://me@127.0.0.1:{}", server, {{"password", "pw"}, {"secret", secret}}, SOCK_DGRAM);
  };
  expect_pass(answer(2, "shared"));
  expect_end(answer(3, "shared"), kRefused, "Access rejected");
  expect_end(answer(2, "old"), kRefused, "not signed");
}

TEST(ResourceRun, EveryAddressOfANameIsAsked) {
  const ScriptedServer server(SOCK_STREAM, saying({"+OK\r\n"}), "127.0.0.2");
  const std::vector addresses{*parse_ip("127.0.0.3"), *parse_ip("127.0.0.2")};
  expect_pass(run_resource_check(check_at(server.port(), "pop3://name:{}"), addresses, {}));
  expect_end(run_resource_check(check_at(server.port(), "imap://name:{}"), addresses, {}), kNone,
             "Connection refused at 127.0.0.3; Greeting failed: +OK at 127.0.0.2");
  expect_end(run_resource_check(check_at(server.port(), "imap://name:{}"), {}, {}), kNone, "has no address");
}

TEST(ResourceRun, PatienceOutlastsLoading) {
  const ScriptedServer server(SOCK_STREAM, [tries = 0](const std::string& request) mutable -> std::string {
    return request.empty() ? "" : ++tries < 3 ? "-LOADING\r\n" : "+PONG\r\n";
  });
  expect_pass(run_resource_check(check_at(server.port(), "redis://127.0.0.1:{}"), addresses_of("127.0.0.1"),
                                 Seconds(60)));
}

TEST(Certificate, IsAboutToExpireInItsLastTwoWeeksOrTheLastFifthOfAShortLife) {
  constexpr std::time_t kDay = 86'400, kIssued = 1'800'000'000;
  const auto told = [&](std::time_t life, std::time_t age) {
    const std::unique_ptr<X509, void (*)(X509*)> certificate(X509_new(), X509_free);
    ASN1_TIME_set(X509_getm_notBefore(certificate.get()), kIssued);
    ASN1_TIME_set(X509_getm_notAfter(certificate.get()), kIssued + life * kDay);
    return checks::near_expiry(certificate.get(), kIssued + age * kDay);
  };
  EXPECT_EQ(told(90, 75), 0);
  EXPECT_EQ(told(90, 76), kIssued + 90 * kDay);
  EXPECT_EQ(told(90, 100), kIssued + 90 * kDay);
  EXPECT_EQ(told(6, 4), 0);
  EXPECT_EQ(told(6, 5), kIssued + 6 * kDay);
}

}  // namespace
}  // namespace systole::balancer
