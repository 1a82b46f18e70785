// RequestQueue: a remote node's requests to the local API, on the member, until their answers have left. It
// serves a request only while the link has room, so it never holds more than a few answers.
#pragma once

#include <deque>

#include "base/lifetime.h"
#include "controller/remote.pb.h"
#include "controller/remote/link.h"

namespace systole::controller {

class RequestQueue {
 public:
  using Serve = std::function<void(const std::string& request, RemoteAnswer answer)>;
  explicit RequestQueue(Link& link) : link_(link) {}  // `link` outlives this.

  Result<void> add(wire::ApiMessage request);  // kParse: too many are open.
  void begin(Serve serve);                     // Until then the requests wait.
  void on_second();
  void go_on();  // The link may have room again.
  bool is_sound() const;

 private:
  struct Answer {
    std::uint64_t id = 0;
    std::string bytes;
    std::size_t sent = 0;
  };

  bool may_serve() const;
  void serve_next();
  void answered(std::uint64_t id, std::string response);
  void send_part();
  void send_end(std::uint64_t id, std::string bytes);

  Link& link_;
  Serve serve_;
  std::deque<wire::ApiMessage> waiting_;
  std::deque<Answer> leaving_;  // They take turns.
  std::size_t open_ = 0;        // Requests whose answer has not been sent to its end.
  unsigned served_ = 0;         // In this second. A change counts as several.
  bool going_ = false;
  Lifetime alive_;
};

}  // namespace systole::controller
