// MemberPoll: puts a request of the local API to every member and collects the answers.
#pragma once

#include <map>
#include <memory>

#include "base/lifetime.h"
#include "controller/sharing/shared.h"
#include "ipc/systole.pb.h"

namespace systole::controller {

class MemberPoll {
 public:
  struct Answer {
    ipc::NodeAnswer summary;
    ipc::Response response;
  };
  using Answers = std::vector<Answer>;  // One for each configured node.
  using Respond = std::function<void(const ipc::Response&)>;
  using Handler = std::function<void(const ipc::Request&, const Respond&)>;

  // `handler` does this node's part of every request, its own included.
  MemberPoll(Ports ports, Logger log, Node& node, Handler handler);
  ~MemberPoll();

  void ask(const ipc::Request& request, Duration timeout, std::function<void(const Result<Answers>&)> done);
  void on_message(NodeId sender, Shared kind, ByteView body);
  void on_view();

 private:
  struct Asked {
    NodeLife life;
    bool settled = false;
    Answer answer;
  };
  struct Round {
    std::vector<Asked> nodes;
    std::function<void(const Result<Answers>&)> done;
    Timers::Id deadline = 0;
  };

  void on_question(NodeId sender, const ipc::Request& request);
  void on_answer(NodeId sender, const ipc::Response& response);
  // Settles the nodes that `which` selects with this state, and ends the round if none is left.
  void settle(std::uint64_t id, const std::function<bool(const Asked&)>& which, ipc::NodeAnswer::State state,
              const std::string& message);

  Timers& timers_;
  Logger log_;
  Node& node_;
  Handler handler_;
  std::map<std::uint64_t, Round> rounds_;
  Random& random_;  // Ids are random, so they differ between nodes and incarnations.
  Lifetime alive_;
};

}  // namespace systole::controller
