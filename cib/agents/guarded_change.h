// GuardedChange: a client's replacement or forced patch, which must not put back an old state of an agent.
//
// The node that receives it resolves it into a patch for one version of the CIB, which the daemons of all
// releases apply alike. If an agent's write comes first in the total order, the members refuse that patch,
// and the node resolves the change again. Pure.
#pragma once

#include <optional>
#include <set>

#include "cib/agents/agents_part.h"
#include "cib/ops/ops.h"

namespace systole::cib {

// False for an agent's own change, and for one that names each value that it sets.
bool may_restore_agents_state(const Op& op);

class GuardedChange {
 public:
  struct Resolved {
    Op op;
    AgentsParts kept;  // All parts in which the change differs from agents' state, and was not meant to.
  };
  // A change of unknown basis was meant to set these parts, if they have never been as in `wanted`.
  struct Doubts {
    Document wanted;
    AgentsParts parts;
  };

  explicit GuardedChange(Op request) : request_(std::move(request)) {}
  const Op& request() const { return request_; }

  // `effect` is the request, or what the check of ACLs has made of it. The first call decides which parts
  // the request was meant to change. Errors: those of admit() and apply().
  Result<Resolved> resolve(const Document& present, Op effect);
  // Of the first resolve(), once. If accept() is then given any part, resolve() has another result.
  std::optional<Doubts> take_doubts() { return std::exchange(doubts_, std::nullopt); }
  void accept(const AgentsParts& meant);

 private:
  void judge(pugi::xml_node given, const Document& present, const Document& wanted);

  Op request_;
  std::optional<Document> judged_;  // The CIB at the first resolve().
  bool edits_judged_ = false;       // The request was made from that very configuration.
  std::set<std::string> meant_;     // Keys of parts.
  std::optional<Doubts> doubts_;
};

// Addresses a resolved patch to `now`, a version with the same configuration and a newer status.
void readdress(Op& patch, const Version& now);

}  // namespace systole::cib
