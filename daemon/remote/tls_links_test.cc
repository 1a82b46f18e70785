#include "daemon/remote/tls_links.h"

#include <gmock/gmock.h>

#include "controller/remote.pb.h"
#include "controller/remote/limits.h"
#include "controller/testing/test_ports.h"
#include "lrmd/remote_keys.h"

namespace systole::daemon {
namespace {

using testing::HasSubstr;

constexpr std::string_view kSharedKey = "a shared key of some length";

lrmd::KeyFile shared_key() { return *lrmd::KeyFile::parse(Bytes(kSharedKey.begin(), kSharedKey.end())); }

// What the member hears of a remote node with this key file, which answers with a message of `size` bytes.
std::string heard_from(std::string_view key_file, std::size_t size = 3) {
  AsioRuntime runtime;
  controller::TestFiles files;
  EXPECT_TRUE(files.write_atomic("/member", as_bytes(kSharedKey), 0600));
  EXPECT_TRUE(files.write_atomic("/remote", as_bytes(key_file), 0600));
  std::unique_ptr<controller::Link> accepted;
  TlsListener listener(runtime, files, "/remote", [&](const std::string&, const TlsListener::MakeLink& make) {
    accepted = make({[&] {
                       controller::wire::FromRemote message;
                       message.set_refusal(std::string(size, 'x'));
                       accepted->send(message);
                     },
                     [](const std::string&) {}, [](const std::string&) {}});
  });
  const auto port = listener.listen("127.0.0.1", 0);
  if (!port) return port.error().message;
  std::string heard = "nothing";
  const auto hear = [&](const std::string& text) {
    heard = text;
    runtime.stop();
  };
  const auto link =
      TlsDialer(runtime, files, "/member").dial({"r1", "127.0.0.1", *port}, {[] {}, hear, hear});
  runtime.timers().after(Seconds(60), [&] { runtime.stop(); });
  runtime.run();
  return heard;
}

TEST(TlsLinks, ANodeWithItsOwnKeyIsHeard) {
  EXPECT_THAT(heard_from(shared_key().own_file("r1")), testing::EndsWith("xxx"));
}

TEST(TlsLinks, AnotherKeyIsRefusedAlsoThatOfAnotherNode) {
  EXPECT_THAT(heard_from(shared_key().own_file("r2")), HasSubstr("does not have the key of r1"));
  EXPECT_THAT(heard_from(kSharedKey), HasSubstr("does not have the key of r1"));
}

TEST(TlsLinks, AnOversizedMessageEndsTheLink) {
  EXPECT_LT(heard_from(shared_key().own_file("r1"), controller::limits::kFromNode + 1).size(), 200U);
  EXPECT_GT(heard_from(shared_key().own_file("r1"), controller::limits::kFromNode / 2).size(), 200U);
}

TEST(TlsLinks, WhatIsNotReadWaitsAtTheSenderAndArrivesLater) {
  constexpr std::size_t kMessages = 12;
  AsioRuntime runtime;
  controller::TestFiles files;
  ASSERT_TRUE(files.write_atomic("/member", as_bytes(kSharedKey), 0600));
  ASSERT_TRUE(files.write_atomic("/remote", as_bytes(shared_key().own_file("r1")), 0600));
  std::unique_ptr<controller::Link> node, member;
  std::size_t sent = 0, received = 0, arriving = 0;
  const auto closed = [&](const std::string& why) {
    ADD_FAILURE() << why;
    runtime.stop();
  };
  const auto flood = [&] {
    EXPECT_TRUE(node->has_heard());
    controller::wire::FromRemote message;
    message.set_refusal(std::string(controller::limits::kRequest, 'x'));
    for (std::size_t i = 0; i < kMessages; ++i) node->send(message);
  };
  const auto resume = [&] {
    EXPECT_EQ(received, 1U);
    EXPECT_GT(node->queued(), 0U);
    member->set_reading(true);
  };
  const auto receive = [&](const std::string&) {
    if (++received == kMessages) runtime.stop();
    if (received > 1) return;
    member->set_reading(false);
    runtime.timers().after(Milliseconds(100), resume);
  };
  TlsListener listener(runtime, files, "/remote", [&](const std::string&, const TlsListener::MakeLink& make) {
    node = make({flood, [](const std::string&) {}, closed, {}, [&] { ++sent; }});
  });
  const auto port = listener.listen("127.0.0.1", 0);
  ASSERT_TRUE(port);
  member = TlsDialer(runtime, files, "/member")
               .dial({"r1", "127.0.0.1", *port}, {[] {}, receive, closed, [&] { ++arriving; }});
  runtime.timers().after(Seconds(60), [&] { runtime.stop(); });
  runtime.run();
  EXPECT_EQ(received, kMessages);
  EXPECT_GE(sent, kMessages - 1);
  EXPECT_GT(arriving, kMessages);
}

TEST(RemoteKeys, AreDerivedAsInEveryRelease) {
  EXPECT_EQ(shared_key().own_file("r1"),
            "systole-remote-key 1\nf6b8a69c0a9ea8e6f82324321bd7a35323b79b3b300688ebb2c7731dba794118\n");
}

TEST(RemoteKeys, AHostDerivesOnlyThoseOfItsOwnReplicas) {
  const std::string text = shared_key().own_file("r1");
  const lrmd::KeyFile own = *lrmd::KeyFile::parse(Bytes(text.begin(), text.end()));
  EXPECT_EQ(own.for_replicas_on("r1").key_of("b-0"), shared_key().for_replicas_on("r1").key_of("b-0"));
  EXPECT_NE(own.for_replicas_on("n1").key_of("b-0"), shared_key().for_replicas_on("n1").key_of("b-0"));
  EXPECT_NE(own.for_replicas_on("r1").key_of("r2"), shared_key().key_of("r2"));
}

TEST(RemoteKeys, AShortOrDamagedFileIsRefused) {
  const std::string own = shared_key().own_file("r1");
  for (const std::string& text :
       {std::string("short"), own.substr(0, 40), "systole-remote-key 2" + own.substr(20),
        own.substr(0, 30) + "zz" + own.substr(32)})
    EXPECT_FALSE(lrmd::KeyFile::parse(Bytes(text.begin(), text.end()))) << text;
}

}  // namespace
}  // namespace systole::daemon
