// Server and client over a real socket. The server's loop runs in a thread of its own, as in the daemon.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <boost/asio/local/stream_protocol.hpp>
#include <filesystem>
#include <fstream>
#include <thread>

#include "base/os/fd.h"
#include "ipc/client.h"
#include "ipc/framing.h"
#include "ipc/server.h"
#include "ipc/systole.pb.h"

namespace systole::ipc {
namespace {

using Local = boost::asio::local::stream_protocol;

// A server that answers CibRequests with their own XML `repeat` times, and runs until the end of the test.
class IpcTest : public testing::Test {
 protected:
  void SetUp() override {
    dir_ = std::filesystem::temp_directory_path() / fmt::format("systole-ipc-{}", getpid());
    std::filesystem::create_directories(dir_);
    path_ = dir_ + "/ipc";
  }
  void TearDown() override {
    if (thread_.joinable()) {
      runtime_.stop();
      thread_.join();
    }
    server_.reset();
    std::filesystem::remove_all(dir_);
  }
  void serve(Server::Limits limits = {}) {
    server_ = std::make_unique<Server>(
        runtime_, Logger(),
        Server::Handler{[this](Server::Connection c, const Peer& peer, Request r) { answer(c, peer, r); },
                        {}},
        limits);
    const auto listening = server_->listen(path_);
    ASSERT_TRUE(listening) << listening.error().message;
    thread_ = std::thread([this] { runtime_.run(); });
  }
  virtual void answer(Server::Connection c, const Peer& peer, const Request& r) {
    Response response;
    response.set_id(r.id());
    if (r.has_cib()) {
      for (int i = 0; i < repeat_; ++i) response.mutable_text()->append(r.cib().xml());
    } else if (r.has_subscribe()) {
      for (int i = 0; i < 3; ++i) {
        Response event;
        event.set_id(r.id());
        event.set_event(true);
        event.set_text(std::to_string(i));
        server_->send(c, event);
      }
    } else if (r.has_control()) {
      response.set_error(static_cast<int>(Errc::kNoQuorum) + 1);
      response.set_message("this partition has no quorum");
    } else {
      response.set_text(peer.user);
    }
    server_->send(c, response);
  }

  std::string dir_, path_;
  AsioRuntime runtime_;
  std::unique_ptr<Server> server_;
  std::thread thread_;
  int repeat_ = 1;
};

Request cib(std::string xml) {
  Request r;
  r.mutable_cib()->set_xml(std::move(xml));
  return r;
}

TEST_F(IpcTest, ARequestIsAnswered) {
  serve();
  auto client = Client::connect(path_, "test");
  ASSERT_TRUE(client) << client.error().message;
  for (const char* text : {"<a/>", "<b/>"}) {
    const auto response = client->call(cib(text));
    ASSERT_TRUE(response) << response.error().message;
    EXPECT_EQ(response->text(), text);
  }
}

TEST_F(IpcTest, ThePeersUserComesFromTheKernel) {
  serve();
  auto client = Client::connect(path_, "test");
  ASSERT_TRUE(client);
  Request r;
  r.mutable_status();
  const auto response = client->call(r);
  ASSERT_TRUE(response);
  if (geteuid() == 0) {
    EXPECT_EQ(response->text(), "root");
  }
  EXPECT_FALSE(response->text().empty());
}

TEST_F(IpcTest, AnAnswerWithAnErrorIsTheError) {
  serve();
  auto client = Client::connect(path_, "test");
  Request r;
  r.mutable_control();
  const auto response = client->call(r);
  ASSERT_FALSE(response);
  EXPECT_EQ(response.error().code, Errc::kNoQuorum);
  EXPECT_EQ(response.error().message, "this partition has no quorum");
}

class LateAnswers : public IpcTest {
 protected:
  void answer(Server::Connection c, const Peer& peer, const Request& r) override {
    runtime_.timers().after(Milliseconds(1200), [this, c, peer, r] { IpcTest::answer(c, peer, r); });
  }
};

TEST_F(LateAnswers, WhoWaitsIsToldAndGetsTheAnswerAllTheSame) {
  serve();
  auto client = Client::connect(path_, "test");
  int told = 0;
  const auto response = client->call(cib("<a/>"), {Milliseconds(1), [&] { ++told; }});
  ASSERT_TRUE(response) << response.error().message;
  EXPECT_EQ(response->text(), "<a/>");
  EXPECT_GE(told, 1);
}

TEST_F(IpcTest, EventsAreKeptApartFromAnswers) {
  serve();
  auto client = Client::connect(path_, "test");
  Request r;
  r.mutable_subscribe()->set_cib(true);
  ASSERT_TRUE(client->call(r));
  ASSERT_TRUE(client->call(cib("<x/>")));
  for (int i = 0; i < 3; ++i) {
    const auto event = client->next_event(Seconds(5));
    ASSERT_TRUE(event) << event.error().message;
    EXPECT_EQ(event->text(), std::to_string(i));
  }
  const auto none = client->next_event(Milliseconds(1));
  ASSERT_FALSE(none);
  EXPECT_EQ(none.error().code, Errc::kTimeout);
}

TEST_F(IpcTest, LargeMessagesPassBothWays) {
  serve();
  auto client = Client::connect(path_, "test");
  const std::string large(20U << 20, 'x');
  const auto response = client->call(cib(large));
  ASSERT_TRUE(response) << response.error().message;
  EXPECT_EQ(response->text(), large);
}

TEST_F(IpcTest, AnAnswerAboveTheFrameBoundBecomesAnErrorAndTheConnectionStays) {
  repeat_ = 5;
  serve();
  auto client = Client::connect(path_, "test");
  const auto refused = client->call(cib(std::string(15U << 20, 'x')));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::kInvalidArgument);
  EXPECT_TRUE(client->call(cib("<x/>")));
}

TEST_F(IpcTest, NobodyListeningSaysThatTheClusterIsNotRunning) {
  const auto client = Client::connect(path_, "test");
  ASSERT_FALSE(client);
  EXPECT_EQ(client.error().code, Errc::kUnavailable);
  EXPECT_NE(client.error().message.find("not running"), std::string::npos);
}

TEST_F(IpcTest, ADaemonThatStopsEndsTheCall) {
  serve();
  auto client = Client::connect(path_, "test");
  ASSERT_TRUE(client->call(cib("<x/>")));
  runtime_.stop();
  thread_.join();
  server_.reset();
  const auto lost = client->call(cib("<x/>"));
  ASSERT_FALSE(lost);
  EXPECT_EQ(lost.error().code, Errc::kUnavailable);
}

TEST_F(IpcTest, WhoWaitsAtATerminalIsToldForWhat) {
  const int listener = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);  // A daemon that hangs.
  sockaddr_un address{AF_UNIX, {}};
  path_.copy(address.sun_path, sizeof address.sun_path - 1);
  ASSERT_EQ(::bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
  ASSERT_EQ(::listen(listener, 1), 0);
  const int screen = ::posix_openpt(O_RDWR | O_NOCTTY);
  ASSERT_TRUE(::grantpt(screen) == 0 && ::unlockpt(screen) == 0);
  const int terminal = ::open(::ptsname(screen), O_RDWR | O_NOCTTY), errors = ::dup(STDERR_FILENO);
  ::dup2(terminal, STDERR_FILENO);
  auto client = Client::connect(path_, "crm_mon");
  Request request = cib("<x/>");
  request.set_timeout_ms(1500);
  const auto answer = client->call(std::move(request));
  ::dup2(errors, STDERR_FILENO);
  char told[200] = {};
  EXPECT_GT(::read(screen, told, sizeof told - 1), 0);
  EXPECT_NE(std::string(told).find("crm_mon: waiting for the cluster daemon"), std::string::npos) << told;
  EXPECT_EQ(answer.error().code, Errc::kTimeout);
  EXPECT_NE(answer.error().message.find("look at its log"), std::string::npos);
  for (const int fd : {listener, screen, terminal, errors}) ::close(fd);
}

TEST_F(IpcTest, TheSocketIsNotForOthers) {
  serve();
  struct stat s {};
  ASSERT_EQ(stat(path_.c_str(), &s), 0);
  EXPECT_EQ(s.st_mode & 07U, 0U);
}

TEST_F(IpcTest, ADeadDaemonsSocketIsReplacedAndALiveOnesIsNot) {
  {
    const int fd = socket(AF_UNIX, SOCK_STREAM, 0);
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    path_.copy(address.sun_path, sizeof address.sun_path - 1);
    ASSERT_EQ(bind(fd, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    close(fd);
  }
  serve();
  AsioRuntime other;
  Server second(other, Logger(), {});
  const auto refused = second.listen(path_);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::kExists);
}

TEST_F(IpcTest, ABusyDaemonsSocketIsLeftAlone) {
  EXPECT_TRUE(make_room(path_));
  const Local::endpoint place(path_);
  const auto size = static_cast<socklen_t>(place.size());
  const auto connected = [&](int fd) { return ::connect(fd, place.data(), size) == 0; };
  std::vector<Fd> fds;  // The first listens, with room for one that waits.
  fds.emplace_back(::socket(AF_UNIX, SOCK_STREAM, 0));
  ASSERT_EQ(::bind(fds[0].get(), place.data(), size), 0);
  ASSERT_EQ(::listen(fds[0].get(), 0), 0);
  do fds.emplace_back(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0));
  while (connected(fds.back().get()));
  EXPECT_EQ(make_room(path_).error().code, Errc::kExists);
  Server second(runtime_, Logger(), {});
  EXPECT_EQ(second.listen(path_).error().code, Errc::kExists);
  EXPECT_TRUE(std::filesystem::is_socket(path_));
}

TEST_F(IpcTest, AFileInTheSocketsPlaceIsLeftAlone) {
  std::ofstream(path_) << "precious";
  Server server(runtime_, Logger(), {});
  ASSERT_FALSE(server.listen(path_));
  EXPECT_TRUE(std::filesystem::is_regular_file(path_));
}

TEST_F(IpcTest, AboveTheBoundOfConnectionsTheNextIsToldSo) {
  Server::Limits limits;
  limits.connections = 1;
  serve(limits);
  auto first = Client::connect(path_, "test");
  ASSERT_TRUE(first->call(cib("<x/>")));
  auto second = Client::connect(path_, "test");
  ASSERT_TRUE(second);
  const auto refused = second->call(cib("<x/>"));
  ASSERT_FALSE(refused);
  EXPECT_NE(refused.error().message.find("too many"), std::string::npos) << refused.error().message;
  EXPECT_TRUE(first->call(cib("<x/>")));
}

// Connects and writes raw bytes.
int raw(const std::string& path, const std::string& bytes) {
  const int fd = socket(AF_UNIX, SOCK_STREAM, 0);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  EXPECT_EQ(connect(fd, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  EXPECT_EQ(send(fd, bytes.data(), bytes.size(), MSG_NOSIGNAL), static_cast<ssize_t>(bytes.size()));
  return fd;
}

TEST_F(IpcTest, GarbageClosesItsConnectionAndNoOther) {
  serve();
  auto client = Client::connect(path_, "test");
  const std::string no_message("\0\0\0\3\xff\xff\xff", 7);
  for (const std::string& bytes : {std::string("\xff\xff\xff\xff garbage"), no_message}) {
    const int fd = raw(path_, bytes);
    char c = 0;
    EXPECT_LE(recv(fd, &c, 1, 0), 0);
    close(fd);
  }
  EXPECT_TRUE(client->call(cib("<x/>")));
}

TEST_F(IpcTest, HalfARequestIsNotKeptForEver) {
  Server::Limits limits;
  limits.stalled = Milliseconds(200);
  serve(limits);
  auto idle = Client::connect(path_, "test");
  ASSERT_TRUE(idle && idle->call(cib("<a/>")));
  const Local::endpoint place(path_);
  const Fd half(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  ASSERT_EQ(::connect(half.get(), place.data(), static_cast<socklen_t>(place.size())), 0);
  ASSERT_EQ(::write(half.get(), "\0\0\1\0half", 8), 8);
  pollfd gone{half.get(), POLLIN, 0};
  ASSERT_EQ(::poll(&gone, 1, 30'000), 1);
  char byte = 0;
  EXPECT_EQ(::read(half.get(), &byte, 1), 0);
  EXPECT_TRUE(idle->call(cib("<a/>")));  // Who has nothing to say may stay.
}

TEST_F(IpcTest, AClientThatDoesNotReadIsNotReadFromAndLosesNothing) {
  Server::Limits limits;
  limits.unsent = 1000;
  serve(limits);
  Request r = cib(std::string(100'000, 'y'));
  std::string requests;
  constexpr unsigned kRequests = 50;
  for (unsigned i = 1; i <= kRequests; ++i) {
    r.set_id(i);
    requests += *frame(r);
  }
  // The writer blocks while nobody reads: that is the back-pressure.
  std::thread writer;
  const int fd = raw(path_, "");
  writer = std::thread([&] {
    EXPECT_EQ(send(fd, requests.data(), requests.size(), MSG_NOSIGNAL),
              static_cast<ssize_t>(requests.size()));
  });
  auto other = Client::connect(path_, "test");
  EXPECT_TRUE(other->call(cib("<x/>")));
  FrameReader reader;
  std::string block(65536, '\0');
  for (unsigned answers = 0; answers < kRequests;) {
    const ssize_t n = recv(fd, block.data(), block.size(), 0);
    ASSERT_GT(n, 0);
    reader.feed({block.data(), static_cast<std::size_t>(n)});
    for (auto content = reader.next(); content && *content; content = reader.next()) {
      Response response;
      ASSERT_TRUE(response.ParseFromString(**content));
      EXPECT_EQ(response.id(), ++answers);
    }
  }
  writer.join();
  close(fd);
}

}  // namespace
}  // namespace systole::ipc
