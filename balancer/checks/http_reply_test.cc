#include "balancer/checks/http_reply.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace systole::balancer::checks {
namespace {

struct CollectedReply : ReplySink {
  void add_text(std::string_view bytes) override { text += bytes; }
  void add_digested(std::string_view bytes) override { digested += bytes; }
  std::string text, digested;
};

// "STATUS DIGESTED", or "invalid", for a reply that arrives in pieces of `step` bytes.
std::string read_reply(Dialect dialect, std::string_view reply, std::size_t step) {
  CollectedReply sink;
  const auto reader = ReplyReader::create(dialect, false, sink);
  auto state = ReplyReader::State::kIncomplete;
  for (std::size_t at = 0; at < reply.size() && state == ReplyReader::State::kIncomplete; at += step)
    state = reader->feed(reply.substr(at, step));
  if (state == ReplyReader::State::kIncomplete) state = reader->end();
  return state == ReplyReader::State::kComplete ? fmt::format("{} {}", sink.status, sink.digested)
                                                : "invalid";
}

struct KnownReply {
  std::string text, own, ldirectord, keepalived;
};

// The last two columns agree with the verdicts of Debian 12's programs.
const std::vector<KnownReply>& known_replies() {
  static const std::vector<KnownReply> kReplies{
      {"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nokay", "200 ok", "200 ok", "200 ok"},
      {"HTTP/1.1 200 OK\r\nContent-Length: 9\r\nodd\r\n\r\nok", "200 ok", "200 ok", "200 ok"},
      {"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\no\r\n1\r\nk\r\n", "200 ok", "200 ok",
       "200 1\r\no\r\n1\r\nk\r\n"},
      {"HTTP/1.1 100 Go\r\n\r\nHTTP/1.1 503 No\r\n\r\n", "503 ", "503 ", "100 HTTP/1.1 503 No\r\n\r\n"},
      {"HTTP/1.0 200 OK\n\nok", "200 ok", "200 ok", "invalid"},
      {"HTTP/1.1 200\r\n\r\n", "200 ", "200 ", "invalid"},
      {"http/1.1 404 No\r\n\r\n", "404 ", "200 http/1.1 404 No\r\n\r\n", "404 "},
      {"ok", "invalid", "200 ok", "invalid"},
      {"", "invalid", "invalid", "invalid"}};
  return kReplies;
}

TEST(HttpReply, EachDialectReadsAsItsProgramDoes) {
  for (const KnownReply& reply : known_replies()) {
    EXPECT_EQ(read_reply(Dialect::kOwn, reply.text, 999), reply.own) << reply.text;
    EXPECT_EQ(read_reply(Dialect::kLdirectord, reply.text, 999), reply.ldirectord) << reply.text;
    EXPECT_EQ(read_reply(Dialect::kKeepalived, reply.text, 999), reply.keepalived) << reply.text;
  }
}

TEST(HttpReply, ThePiecesInWhichADamagedReplyArrivesChangeNothing) {
  for (const KnownReply& reply : known_replies()) {
    for (std::size_t at = 0; at < reply.text.size(); ++at) {
      for (const char damage : std::string_view("\r\n :0f-")) {
        std::string text = reply.text;
        text[at] = damage;
        for (const Dialect dialect : {Dialect::kOwn, Dialect::kLdirectord, Dialect::kKeepalived})
          ASSERT_EQ(read_reply(dialect, text, 1 + at % 5), read_reply(dialect, text, 999)) << text;
      }
    }
  }
}

}  // namespace
}  // namespace systole::balancer::checks
