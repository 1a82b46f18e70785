// Feed: sends the overview to the open pages. It is computed once for each change and user, on a thread of
// its own, however many pages the user has open. Safe from any thread.
#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>

#include "base/time.h"
#include "web/http/exchange.h"

namespace systole::web {

class Feed {
 public:
  using Overview = std::function<Response(const std::string& user)>;  // Blocks.

  // `refresh`: how often to compute it without a change.
  explicit Feed(Overview overview, Duration refresh = Seconds(5));

  void join(const std::string& user, std::shared_ptr<Exchange> reader);  // Until the reader closes.
  bool has_readers();
  bool wait_for_readers(const std::stop_token& stop);  // False: stopped.

  void changed();                        // Also ends a problem.
  void unreachable(const Error& error);  // Tells the pages, at once and until changed().

 private:
  struct Audience {
    std::vector<std::shared_ptr<Exchange>> readers;
    Event latest;
    bool stale = true;

    void publish(const Event& event);
  };

  void run(const std::stop_token& stop);
  std::vector<std::string> wait_for_stale_users(const std::stop_token& stop);
  void update(const std::string& user);
  void drop_closed_readers();

  const Overview overview_;
  const Duration refresh_;
  std::mutex mutex_;
  std::condition_variable_any wake_;
  std::map<std::string, Audience> audiences_;  // By user.
  Event problem_;
  std::jthread thread_;
};

}  // namespace systole::web
