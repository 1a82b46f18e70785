// Store: this node's secrets and its key for remote nodes, as the daemon reaches them. Only root may read the
// files, so each call runs `cibsecret --local` (cli/fencing/secret_store.h). The calls run one after another,
// in the order in which they were made.
#pragma once

#include <deque>
#include <functional>

#include "base/lifetime.h"
#include "base/paths.h"
#include "base/ports.h"
#include "controller/secrets/verdict.h"

namespace systole::controller::secrets {

class Store {
 public:
  struct Place {
    Paths paths;
    std::string cluster;     // Its name.
    std::string key_path;    // Of the key for remote nodes.
    unsigned key_group = 0;  // The daemon's, which must be able to read that key.
  };
  using Done = std::function<void(const Result<std::string>& printed)>;

  Store(Processes& processes, Place place) : processes_(processes), place_(std::move(place)) {}
  ~Store() { alive_.end(); }
  Store(const Store&) = delete;
  Store& operator=(const Store&) = delete;

  // These two print something if they have changed the value.
  void set(const std::string& resource, const std::string& parameter, std::string value, Done done);
  void remove(const std::string& resource, const std::string& parameter, Done done);

  void list(Done done);                           // Prints lrmd::copies_text().
  void read(const std::string& name, Done done);  // Prints the value.
  // `value` is the right one, if the verdict needs it. Prints the path of a file that it has set aside.
  void carry_out(const std::string& name, const Verdict& verdict, const std::string& value, Done done);

 private:
  void share(const char* action, const std::string& name, std::string input, Done done);
  void enqueue(ProcessSpec spec, std::string input, Done done);
  void start_first();

  Processes& processes_;
  Place place_;
  std::deque<std::pair<ProcessSpec, Done>> calls_;  // The first one runs.
  Lifetime alive_;
};

}  // namespace systole::controller::secrets
