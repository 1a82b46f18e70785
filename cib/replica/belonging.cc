#include "cib/replica/belonging.h"

#include "cib/document/author.h"

namespace systole::cib {
namespace {

// The daemon writes a node's start state as the attribute manager.
bool is_by_person(const Op& op) {
  const Author author = Author::parse(Author{op.user, op.origin, op.client}.text());
  return !author.is_cluster() && author.agent.empty() && (op.user != "hacluster" || op.client != "attrd");
}

}  // namespace

Belonging::Belonging(Timers& timers, Logger log, Keeper& keeper, const Site& site,
                     std::function<void()> began_running)
    : log_(std::move(log)),
      keeper_(keeper),
      site_(site),
      began_running_(std::move(began_running)),
      quorum_lasts_(timers),
      renamed_(timers) {}

void Belonging::start(const std::optional<ClusterIdentity>& stored, const Document& document,
                      std::string unused_id) {
  unused_id_ = std::move(unused_id);
  identity_ = stored.value_or(ClusterIdentity::infer(document));
  // A blank journal keeps its id only if it has met other nodes, which may have configured the cluster since.
  // Otherwise it may be part of an image from which several clusters are made.
  const bool has_peers = document.section("nodes").first_child().next_sibling();
  if (!identity_.counts && !(stored && has_peers && identity_.label == site_.label))
    identity_ = {unused_id_, false, site_.label};
  keeper_.restore_identity(identity_.as_comment());
}

void Belonging::start_over() {
  set({unused_id_, false, site_.label});
  former_.reset();
}

void Belonging::note_set_aside(std::string id) {
  set_aside_ = std::move(id);
  keeper_.restore_identity(identity_.as_comment(set_aside_));
}

void Belonging::set(ClusterIdentity identity) {
  if (!identity.counts) identity.label = site_.label;
  if (identity == identity_) return;
  if (identity.counts)
    former_.reset();
  else if (identity_.counts)
    former_ = identity_;
  identity_ = std::move(identity);
  keeper_.change_identity(identity_.as_comment(set_aside_));
}

Allegiance Belonging::state(const Document& document) const {
  return {.identity = identity_,
          .running = running_,
          .label_matches = identity_.was_stored_under(site_.label) && !renamed_.pending(),
          .lists_nodes = lists_most_of(document, site_.nodes),
          .unused_id = unused_id_,
          .file = std::nullopt,
          .configured_nodes = site_.nodes.size(),
          .former = former_};
}

void Belonging::join(ClusterIdentity identity, bool is_running) {
  if (identity.id != identity_.id && !identity_.id.empty()) renamed_.cancel();
  if (is_running) identity.label = site_.label;
  running_ = is_running;
  set(std::move(identity));
}

void Belonging::note_change(const Op& op) {
  if ((identity_.counts && !quorum_lasts_.pending()) || !is_by_person(op)) return;
  if (!identity_.counts)
    set({identity_.id, true, site_.label});
  else if (identity_.was_stored_under(site_.label))
    // The start is over, so no cib.xml is loaded over this change when another node arrives.
    quorum_lasts_.start({}, [this] { run(); });
}

void Belonging::on_support(Support support) {
  if (running_ || support == Support::kMajority) return run();
  if (support == Support::kNone)
    quorum_lasts_.cancel();
  else if (!quorum_lasts_.pending())
    quorum_lasts_.start(kSettling, [this] { run(); });
  if (identity_.counts) keeper_.store_identity();
}

// A cluster that runs under a new name or cluster_uuid has been renamed. But so it seems too when several
// reused hosts meet each other just before they meet the cluster, so the merge hears of the old label for a
// while.
void Belonging::run() {
  quorum_lasts_.cancel();
  if (!running_ && !identity_.was_stored_under(site_.label)) {
    log_.notice(
        "The configuration was stored under another cluster_name (\"{}\") or cluster_uuid, and now belongs "
        "to "
        "the cluster \"{}\"",
        identity_.label.name, site_.label.name);
    renamed_.start(kSettling, [] {});
  }
  running_ = true;
  set({identity_.id, identity_.counts, site_.label});
  if (identity_.counts) keeper_.store_identity();
  if (!std::exchange(announced_, true)) began_running_();
}

}  // namespace systole::cib
