// Sends any bytes to a connection of the console, as a client with the API token "fuzz" could. Bodies are
// read as actions.
#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <cstdlib>

#include "web/api/actions.h"
#include "web/console/console.h"
#include "web/server/connection.h"

namespace systole::web {
namespace {

Response read_as_action(const Route&, const Request& request) {
  if (request.user != "alice") std::abort();  // It got past the login.
  auto live = cib::Document::parse(R"(<cib><configuration><nodes><node id="1" uname="n1"/></nodes><resources>
      <primitive id="a" class="lsb" type="a"/><primitive id="b" class="lsb" type="b"/></resources><constraints/></configuration></cib>)");
  cli::Context context;
  crm::Workspace workspace(context);
  try {
    const auto action = parse_request_body(request.body).and_then([&](const Json& body) {
      return read_action(body, *live, workspace);
    });
    return action ? Response{} : error_response(action.error());
  } catch (const std::exception&) {
    std::abort();  // The console would answer with status 500.
  }
}

ConsoleParts fuzzed_parts() {
  RouteTable routes;
  routes.add({"GET", "/api/v1/history", nullptr, {"search", "kind"}});
  routes.add({"GET", "/metrics", nullptr, {}, true});
  routes.add({"POST", "/api/v1/preview", nullptr});
  return {.routes = std::move(routes),
          .assets = {{"/", "text/html", "page"}},
          .run = read_as_action,
          .check_account = [](const Credentials& credentials) -> Result<Account> {
            if (credentials.password) return fail(Errc::kDenied, "wrong");
            return Account{credentials.user, "", {credentials.user}};
          },
          .now = [] { return std::chrono::steady_clock::now(); },
          .trusted_proxies = {"127.0.0.1"},
          .find_token =
              [](std::string_view token) {
                return token == "fuzz" ? std::optional(ApiToken{"fuzz", "alice"}) : std::nullopt;
              }};
}

std::string answer_to(std::string_view bytes) {
  static boost::asio::io_context io;
  static Console console(fuzzed_parts());
  static const Application kApplication = [](const RequestHead& head) { return console.admit(head); };
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) != 0 ||
      ::write(ends[0], bytes.data(), bytes.size()) < 0)
    std::abort();
  ::shutdown(ends[0], SHUT_WR);
  const auto busy = boost::asio::make_work_guard(io);
  io.restart();
  const auto connection = std::make_shared<Connection>(
      Connection::Socket(io, boost::asio::ip::tcp::v4(), ends[1]), nullptr, "127.0.0.1", kApplication, [] {});
  connection->start();
  std::string answer;
  while (connection->open()) {
    io.run_one();
    char block[4096];
    for (ssize_t size = 0; (size = ::read(ends[0], block, sizeof block)) > 0;)
      answer.append(block, static_cast<std::size_t>(size));
  }
  io.poll();
  ::close(ends[0]);
  return answer;
}

}  // namespace
}  // namespace systole::web

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string answer = systole::web::answer_to({reinterpret_cast<const char*>(data), size});
  if (!answer.empty() && !answer.starts_with("HTTP/1.1 ")) std::abort();
  return 0;
}
