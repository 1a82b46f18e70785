// The interface between the server, which owns the connections, and the application that answers on them.
#pragma once

#include <memory>
#include <variant>

#include "web/http/route.h"

namespace systole::web {

// A request as far as it is known before its body is read.
struct RequestHead {
  std::string method = "GET";
  std::string target = "/";
  std::map<std::string, std::string> headers = {};  // By lower-case name; repeated ones are joined.
  std::string address = {};                         // Of the connection's other end.
  bool tls = false;

  std::string header(const std::string& name) const {
    const auto found = headers.find(name);
    return found == headers.end() ? std::string() : found->second;
  }
};

// A server-sent event as it is written. All its readers share one copy.
using Event = std::shared_ptr<const std::string>;

inline Event make_event(std::string_view name, std::string_view one_line) {
  return std::make_shared<const std::string>(fmt::format("event: {}\ndata: {}\n\n", name, one_line));
}

inline Event ping_event() { return make_event("ping", "{}"); }

// The way back to a client, for either one response or a stream of events. Safe from any thread.
class Exchange {
 public:
  virtual ~Exchange() = default;
  virtual void respond(Response response) = 0;
  virtual void send(Event event) = 0;       // Replaces an earlier event that still waits to be written.
  virtual void send_last(Event event) = 0;  // Then the connection closes.
  virtual bool open() const = 0;
};

// A request that may go on. Once its body has arrived, `serve` is called on the I/O thread.
struct Admitted {
  std::size_t body_limit = 0;
  std::function<void(std::string body, const std::shared_ptr<Exchange>& exchange)> serve;
  bool authenticated = false;  // Otherwise its connection may be closed to make room for another.
};
using Admission = std::variant<Response, Admitted>;

// Called on the I/O thread, so it must not block.
using Application = std::function<Admission(const RequestHead& head)>;

}  // namespace systole::web
