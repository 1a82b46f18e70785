#include "daemon/director_reader.h"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <filesystem>

#include "base/os/asio_runtime.h"
#include "base/os/local_socket.h"
#include "ipc/systole.pb.h"

namespace systole::daemon {
namespace {

TEST(DirectorReader, ASilentDirectorHoldsUpNeitherTheLoopNorTheOthers) {
  Paths paths;
  paths.lvs = testing::TempDir() + "directors-XXXXXX";
  ASSERT_NE(mkdtemp(paths.lvs.data()), nullptr);
  const auto web = listen_at(paths.director_socket("web")),
             silent = listen_at(paths.director_socket("silent"));
  ipc::DirectorRequest request;
  for (const char* name : {"web", "silent", "absent", "./web"}) request.add_resources(name);
  AsioRuntime runtime;
  DirectorReader reader({.clock = &runtime.clock(), .timers = &runtime.timers()}, paths);
  ipc::Response response;
  reader.read(request, [&](const ipc::Response& read) {
    response = read;
    runtime.stop();
  });
  runtime.timers().after(Milliseconds(20),
                         [&] { send_all(Fd(accept(web->get(), nullptr, nullptr)).get(), "{}"); });
  runtime.run();
  ASSERT_EQ(response.directors_size(), 2);
  EXPECT_EQ(response.directors(0).problem(), "the director did not answer within 2 s");
  EXPECT_EQ(response.directors(1).json(), "{}");
  std::filesystem::remove_all(paths.lvs);
}

}  // namespace
}  // namespace systole::daemon
