// Requests, responses and the table that maps one to the other, free of any HTTP library.
//
// A handler is a plain blocking function. Several run at once on worker threads, and only after the server
// has checked the login, the origin and the size of the request.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <memory>
#include "base/result.h"
#include "ipc/peer.h"

namespace systole::cli {
class Session;  // admin/session/session.h
}

namespace systole::web {

inline constexpr const char* kClientName = "systole-web";  // Beside the author in the journal.
inline constexpr const char* kJsonType = "application/json";

struct Request {
  std::string method = "GET";
  std::string path = {};
  // Decoded, valid UTF-8 without control characters. A name occurs once, and is one that the route declares.
  std::map<std::string, std::string> query = {};
  std::string body = {};
  std::string user = {};  // Who is logged in. Empty for the metrics token, which no ACL restricts.
  ipc::Identity identity = {};  // Of that user.

  std::string parameter(const std::string& name) const;  // Empty if it was not given.
};

struct Response {
  unsigned status = 200;
  std::string type = kJsonType;
  std::string body = {};
  std::vector<std::pair<std::string, std::string>> headers = {};  // Beyond those of every response.
};

// {"error": {"code", "message", "details"}}, as docs/reference/web-api.md describes it.
Response error_response(unsigned status, std::string_view code, std::string_view message,
                        const std::vector<std::string>& details = {});
Response error_response(const Error& error);  // With the status and code for its kind.

// `cluster` is this request's own connection to the local API, and acts as Request::user.
using Handler = std::function<Response(const Request& request, cli::Session& cluster)>;

// Opens a further connection to the local API. With an empty identity, no ACL restricts it.
using Connect = std::function<std::unique_ptr<cli::Session>(const ipc::Identity&)>;

struct Route {
  std::string method, path;
  Handler handler;
  std::vector<std::string> parameters = {};  // The query parameters that it takes; others are refused.
  bool accepts_token = false;                // The metrics token will do in place of a login.
};

class RouteTable {
 public:
  void add(Route route);
  const Route* find(std::string_view method, std::string_view path) const;
  std::string methods_for(std::string_view path) const;  // For the Allow header; empty: no such path.

 private:
  std::vector<Route> routes_;
};

}  // namespace systole::web
