#include "controller/provider_watch.h"

namespace systole::controller {

void ProviderWatch::on_membership(membership::Provider provider, const membership::Quorum& quorum) {
  if (provider != membership::Provider::kCorosync) return;
  if (!quorum.quorate) return look({});
  timer_.cancel();
  note_presence();
}

void ProviderWatch::look(Duration passed) {
  if (!timer_.pending()) timer_.start(kLookEvery, [this] { look(kLookEvery); });
  const Sight sight = effects_.look();
  // A Corosync that is only silent may be so on all nodes, and stopping would then take every service down.
  // With fencing that is needless, because the others fence this node before they take its services over.
  if (!sight.outside_group && (!sight.silent || sight.fencing)) return note_presence();
  missing_ += passed;
  // With fencing no other node relies on this stop, so a Corosync that is being restarted gets more time.
  constexpr Duration kRestart = Seconds(15);
  const Duration patience =
      sight.fencing ? kRestart : kPatience + (sight.outside_group ? Duration{} : sight.vote_wait);
  if (missing_ >= patience && !std::exchange(lost_, true)) effects_.lost();
}

void ProviderWatch::note_presence() {
  missing_ = {};
  if (std::exchange(lost_, false)) effects_.back();
}

}  // namespace systole::controller
