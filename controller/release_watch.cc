#include "controller/release_watch.h"

#include <utility>

#include "base/previous_release.h"
#include "base/version.h"
#include "cib/document/member_release.h"
#include "controller/records/properties.h"

namespace systole::controller {
namespace {

bool ignores_quorum(const ReleaseWatch::Situation& at) {
  return property(at.document, "no-quorum-policy", at.local_now) == "ignore";
}

// Whether a node that is alone starts the services without fencing those that it does not see.
bool lone_node_starts_services(const ReleaseWatch::Situation& at) {
  const auto is_on = [&](const char* name) { return property_is(at.document, name, true, at.local_now); };
  if (is_on("stonith-enabled") && is_on("startup-fencing")) return false;
  return (at.quorum.two_node && !at.quorum.wait_for_all) || ignores_quorum(at);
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
  // A daemon without quorum harms nobody, and may only be the first of an upgraded cluster to boot. The first
  // view in which it can act shows whether it belongs to a cluster that runs without the old daemon.
  if (situation.view.members.empty() || !(situation.quorum.quorate || ignores_quorum(situation))) {
    undecided_ = node;
    return;
  }
  const bool established = had_company_ || (had_quorum_ && situation.now - started_ > kArrival);
  if (!established || lone_node_starts_services(situation)) leave(node);
}

void ReleaseWatch::leave(NodeId node) {
  if (std::exchange(left_, true)) return;
  log_.critical(
      "Node {} runs a release of Systole before {}, which cannot be in a cluster with {}. This daemon "
      "stops, so that no service runs twice: {}",
      raw(node), kPreviousRelease, SYSTOLE_VERSION, kHowToUpgrade);
  leave_();
}

}  // namespace systole::controller
