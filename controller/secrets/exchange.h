// Exchange: gives this member the secrets and the key for remote nodes that it lacks, and takes deleted
// secrets from it.
//
// In a round, every member says which copies it has. Each then judges its own (verdict.h), and asks a holder
// for the values that it needs. A round begins when a node joins, when the configuration needs another
// secret, and when a secret is set or deleted. The messages name their view and round, and count only there,
// so no value from before a change is stored after it.
#pragma once

#include <map>
#include <set>

#include "controller/node.h"
#include "controller/secrets/store.h"

namespace systole::ipc {
class SecretRequest;
}

namespace systole::controller::secrets {

// Whether the messages between the members are encrypted. Corosync's cipher can change while it runs, so ask
// before each message that tells of a secret's value. `done` may be called at once.
void ask_if_encrypted(Node& node, std::function<void(bool)> done);

class Exchange {
 public:
  // A joining node's first probes wait for the round, but no longer than this.
  static constexpr Seconds kLongestHold{5};
  static constexpr Seconds kRetry{30};  // After a round that has failed or not ended.

  // Before Node::start().
  Exchange(Ports ports, Logger log, Node& node, Store::Place place);
  ~Exchange() { alive_.end(); }
  Exchange(const Exchange&) = delete;
  Exchange& operator=(const Exchange&) = delete;

  // Sets or deletes a secret. Every member calls this at the same place in the ring's order.
  void change(const ipc::SecretRequest& request, std::function<void(const Result<void>&)> done);

 private:
  enum class Kind : char { kBegin = 'B', kCopies = 'C', kWant = 'W', kValue = 'V' };
  struct Round {
    unsigned number = 0;  // In this view. 0: none has begun.
    std::map<NodeId, lrmd::SecretCopies> copies = {};
    std::map<std::string, Verdict> wanted = {};  // By name: the value is asked for.
    std::set<std::string> tried = {};            // A round changes each copy at most once.
    std::size_t changing = 0;                    // The changes that have not ended, including `wanted`.
    Lifetime alive = {};
  };

  bool holds_report() const;
  void on_view();
  void on_configuration();
  void on_message(NodeId sender, std::string_view message);
  std::string header(unsigned round, Kind kind) const;
  void send(unsigned round, Kind kind, std::string_view body);
  void send_if_encrypted(Kind kind, std::string body);

  void ask_for_round();
  void begin_round();
  void retry_later();
  void tell_copies();
  void compare();
  Comparison comparison_of(const std::string& name) const;
  void give(const std::string& name);
  void carry_out(const std::string& name, const Verdict& verdict, const std::string& value);
  void end_hold();
  void end_failures(const std::string& name);

  Ports ports_;
  Logger log_;
  Node& node_;
  Store store_;
  std::vector<NodeLife> members_;  // Of the last view.
  std::set<std::string> used_;     // By the configuration.
  // The copies that this daemon knows to be the cluster's: a person has set them, all configured nodes had
  // them, or they equal a confirmed one. Files cannot say that, because a reused host brings its own along.
  std::set<std::string> confirmed_;
  Round round_;
  bool settled_ = false;  // The last round has ended, and left nothing to do.
  Time hold_until_{};
  Timers::Id retry_ = 0;
  Lifetime alive_;
};

}  // namespace systole::controller::secrets
