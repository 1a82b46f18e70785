#include "controller/release_watch.h"

#include <utility>

#include "base/previous_release.h"
#include "base/version.h"
#include "cib/document/member_release.h"
#include "controller/records/properties.h"

namespace systole::controller {
namespace {

// Whether a node that is alone starts the services without fencing those that it does not see.
bool lone_node_starts_services(const ReleaseWatch::Situation& at) {
  if (property_is(at.document, "stonith-enabled", true, at.local_now)) return false;
  return (at.quorum.two_node && !at.quorum.wait_for_all) ||
         property(at.document, "no-quorum-policy", at.local_now) == "ignore";
}

}  // namespace

void ReleaseWatch::log_releases(const cib::Document& document, const membership::View& view) {
  for (const NodeLife& life : view.members) {
    const pugi::xml_node state = node_state(document, life.node);
    const auto release = cib::member_release(state);
    if (!release || state.attribute("incarnation").as_ullong() != raw(life.incarnation)) continue;
    if (std::exchange(logged_[life.node], life.incarnation) != life.incarnation)
      log_.notice("Node {} runs Systole {} (protocol level {})", state.attribute("uname").value(),
                  release->name, release->level);
  }
}

void ReleaseWatch::on_view(const Situation& situation) {
  had_quorum_ |= situation.quorum.quorate;
  had_company_ |= situation.quorum.quorate && situation.view.members.size() > 1;
  if (const auto node = std::exchange(undecided_, std::nullopt)) on_too_old(situation, *node, false);
}

void ReleaseWatch::on_too_old(const Situation& situation, NodeId node, bool gave_way) {
  if (gave_way) return leave(node);
  // The first view shows whether this daemon has come to a cluster that runs without the old one.
  if (situation.view.members.empty()) {
    undecided_ = node;
    return;
  }
  const bool established = had_company_ || (had_quorum_ && situation.now - started_ > kArrival);
  if (!established || lone_node_starts_services(situation)) leave(node);
}

void ReleaseWatch::leave(NodeId node) {
  if (std::exchange(left_, true)) return;
  log_.critical(
      "Node {} runs a release of Systole before {}, which cannot be in a cluster with {}. This daemon stops, "
      "so "
      "that no service runs twice: {}",
      raw(node), kPreviousRelease, SYSTOLE_VERSION, kHowToUpgrade);
  leave_();
}

}  // namespace systole::controller
