#include "controller/release_watch.h"

#include <utility>

#include "base/version.h"
#include "cib/document/member_release.h"
#include "controller/records/properties.h"

namespace systole::controller {

void ReleaseWatch::look(const cib::Document& document, const membership::View& view, bool quorate) {
  std::map<std::string, NodeLife> too_old;
  std::size_t supported = 0;
  for (const NodeLife& life : view.members) {
    const pugi::xml_node state = node_state(document, life.node);
    const auto release = cib::member_release(state);
    if (!release || state.attribute("incarnation").as_ullong() != raw(life.incarnation)) continue;
    const std::string name = state.attribute("uname").value();
    if (std::exchange(logged_[life.node], life.incarnation) != life.incarnation)
      log_.notice("Node {} runs Systole {} (protocol level {})", name, release->name, release->level);
    if (release->too_old())
      too_old.emplace(name, life);
    else
      ++supported;
  }
  established_ = established_ || (quorate && supported == view.members.size());
  // Only when all have joined: a node that leaves before that is fenced, and a decision from half of the
  // reports could shut both sides down.
  if (too_old.empty() || leaving_ || supported + too_old.size() < view.members.size()) return;
  // An upgrade that skips a release must not take down the cluster that is still running.
  if (!established_ && 2 * too_old.size() >= view.members.size()) {
    leaving_ = true;
    log_.critical(
        "Node {0} runs Systole {1}, which cannot be in a cluster with {2}; this node is leaving. Upgrade all "
        "nodes to {3} first, or stop the whole cluster for the upgrade",
        too_old.begin()->first, cib::kFirstRelease, SYSTOLE_VERSION, cib::kPreviousRelease);
    return effects_.leave();
  }
  for (const auto& [name, life] : too_old) {
    if (std::exchange(dismissed_[life.node], life.incarnation) == life.incarnation) continue;
    log_.error("Node {} runs Systole {}, which cannot be in a cluster with {}; shutting it down. Upgrade it",
               name, cib::kFirstRelease, SYSTOLE_VERSION);
    effects_.dismiss(name);
  }
}

}  // namespace systole::controller
