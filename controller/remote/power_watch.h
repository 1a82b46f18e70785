// PowerWatch: the early power query for one remote node. The query sees the node and this member as a ring of
// two.
#pragma once

#include "stonith/power/early_query.h"

namespace systole::controller {

class PowerWatch {
 public:
  // `off`: the node is silent, and its devices have read it as off since. It must not destroy this.
  PowerWatch(Ports ports, Logger log, const std::string& member, const std::string& node,
             stonith::EarlyQuery::Effects effects, std::function<void()> off)
      : query_(ports, std::move(log), member, dropping(std::move(effects), std::move(off))) {
    membership::View view;
    view.members = {{NodeId{1}, {}}, kRemote};
    query_.on_view(view, {member, node});
    query_.on_silence(silence_);
  }

  void set_silent(bool silent) {
    if (silent != silence_.members.empty()) return;
    silence_ = {silence_.number + 1, silent ? std::vector{kRemote} : std::vector<NodeLife>()};
    query_.on_silence(silence_);
  }

 private:
  static constexpr NodeLife kRemote{NodeId{2}, {}};

  static stonith::EarlyQuery::Effects dropping(stonith::EarlyQuery::Effects effects,
                                               std::function<void()> off) {
    effects.drop_silent = [off = std::move(off)](std::uint64_t) { off(); };
    return effects;
  }

  membership::Silence silence_{1, {}};
  stonith::EarlyQuery query_;
};

}  // namespace systole::controller
