#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "web/http/site.h"
#include "web/http/target.h"

namespace systole::web {
namespace {

using testing::ElementsAre;
using testing::Pair;

TEST(Target, DecodesTheQuery) {
  const auto target = parse_target("/api/v1/resource?id=a%2Fb+c&&node=%C3%A9&flag");
  ASSERT_TRUE(target);
  EXPECT_EQ(target->path, "/api/v1/resource");
  EXPECT_THAT(target->query, ElementsAre(Pair("flag", ""), Pair("id", "a/b c"), Pair("node", "é")));
}

TEST(Target, RefusesWhatIsAmbiguousOrNotText) {
  for (const char* text : {"", "*", "http://n1/", "/a\tb", "/?a=%", "/?a=%4", "/?a=%zz", "/?a=%-1", "/?a=%00",
                           "/?a=%0a", "/?a=%ff", "/?%c3=1", "/?a=1&a=2", "/?a=1&%61=2"})
    EXPECT_FALSE(parse_target(text)) << text;
}

TEST(Target, AnyPlainTextSurvivesItsEncoding) {
  std::mt19937 random(1);  // NOLINT(cert-msc32-c,cert-msc51-cpp)
  for (int round = 0; round < 2000; ++round) {
    std::string value, encoded;
    for (auto length = random() % 5; length > 0; --length) {
      const auto byte = static_cast<unsigned char>(random());
      value += static_cast<char>(byte);
      encoded += fmt::format("%{:02x}", byte);
    }
    const auto target = parse_target("/?v=" + encoded);
    ASSERT_EQ(target.has_value(), is_plain_text(value)) << encoded;
    if (!target) continue;
    ASSERT_EQ(target->query.at("v"), value);
  }
}

TEST(Cookies, AreFoundByTheirWholeName) {
  EXPECT_EQ(cookie_value("xs=1; s=2;  t=a=b", "s"), "2");
  EXPECT_EQ(cookie_value("xs=1; s=2;  t=a=b", "t"), "a=b");
  EXPECT_EQ(cookie_value("xs=1; ss=2", "s"), "");
}

unsigned host_status(const std::string& host) {
  const auto refusal = Site({"N1", "*.example.org"}).check_host({.headers = {{"host", host}}});
  return refusal ? refusal->status : 200;
}

TEST(Site, AnswersToAddressesAndItsOwnNames) {
  for (const char* host : {"n1", "n1:7630", "LOCALHOST:1", "192.0.2.1:80", "[::1]:7630", "a.example.org"})
    EXPECT_EQ(host_status(host), 200U) << host;
  for (const char* host : {"n2", "n1.example.com", "example.org", "a.b.example.org", "localhost.example.com"})
    EXPECT_EQ(host_status(host), 421U) << host;
  for (const char* host : {"", "n1:", "n1:0", "n1:65536", "n1:8x", "[::1", "[n1]", "n1, n1", "u@n1"})
    EXPECT_EQ(host_status(host), 400U) << host;
}

bool is_own_origin(const std::string& origin, const std::string& fetch_site, bool tls = false) {
  return !Site::check_origin(
      {.headers = {{"host", "n1:7630"}, {"origin", origin}, {"sec-fetch-site", fetch_site}}, .tls = tls});
}

TEST(Site, RefusesOtherOrigins) {
  EXPECT_TRUE(is_own_origin("", ""));
  EXPECT_TRUE(is_own_origin("http://n1:7630", "same-origin"));
  EXPECT_TRUE(is_own_origin("https://n1:7630", "same-origin"));
  EXPECT_FALSE(is_own_origin("http://n1:7630", "same-origin", true));
  EXPECT_FALSE(is_own_origin("http://n1:7631", ""));
  EXPECT_FALSE(is_own_origin("null", ""));
  EXPECT_FALSE(is_own_origin("", "same-site"));
  EXPECT_FALSE(is_own_origin("", "cross-site"));
}

TEST(Proxies, OnlyWhatATrustedOneAppendsIsBelieved) {
  const RequestHead head{.headers = {{"x-forwarded-for", "192.0.2.66, 2001:db8::7"}}, .address = "127.0.0.1"};
  EXPECT_EQ(client_address(head, {}), "127.0.0.1");
  EXPECT_EQ(client_address(head, {"127.0.0.2"}), "127.0.0.1");
  EXPECT_EQ(client_name(client_address(head, {"127.0.0.1"})), "2001:db8::");
  EXPECT_EQ(client_name("::ffff:192.0.2.1"), "192.0.2.1");
  EXPECT_EQ(client_address(head, {"::ffff:127.0.0.1"}), client_address(head, {"127.0.0.1"}));
  EXPECT_EQ(client_name("fe80::1%eth0"), "fe80::");
  EXPECT_EQ(client_name("::1"), "::1");
  EXPECT_EQ(client_name("192.0.2.1%eth0"), "192.0.2.1%eth0");
  EXPECT_FALSE(is_ip_address("fe80::1%eth0"));
}

}  // namespace
}  // namespace systole::web
