#include "web/api/hidden_reasons.h"

namespace systole::web {
namespace {

class ReasonFilter {
 public:
  explicit ReasonFilter(const Sight& sight) : sight_(sight) {}

  void apply(pengine::Explanation& explanation) const {
    filter(explanation.instances);
    filter(explanation.decisive);
    filter(explanation.together);
    filter(explanation.actions);
    filter(explanation.blocked);
    filter(explanation.failures);
    filter(explanation.root_causes);
    filter(explanation.cited);
  }

 private:
  template <typename Item>
  void filter(std::vector<Item>& items) const {
    for (Item& item : std::exchange(items, {}))
      if (keep(item)) items.push_back(std::move(item));
  }

  void rename(std::string& id) const {
    if (sight_.hides(id)) id = Sight::kHidden;
  }

  // Each hides the parts of an item, and says whether the rest may be shown.
  bool keep(const std::string& id) const { return !sight_.hides(id); }
  bool keep(const pengine::FailedOperation& failure) const { return keep(failure.resource); }

  bool keep(const pengine::Suggestion& suggestion) const {
    return !sight_.is_revealing(suggestion.outcome) &&
           std::ranges::all_of(suggestion.changes, [this](const pengine::Change& change) {
             return keep(change.id) && change.kind != pengine::Change::Kind::kCapacity;
           });
  }

  bool keep(pengine::InstanceExplanation& instance) const {
    for (pengine::NodeExplanation& node : instance.nodes) {
      filter(node.ways);
      for (pengine::Reason& reason : node.reasons) {
        for (std::string* id : {&reason.resource, &reason.id, &reason.other}) rename(*id);
        if (reason.cause == pengine::Cause::kLocation && !reason.delayed && hides_vrrp_reasons_)
          reason.other.clear();
        if (reason.failure && !keep(*reason.failure)) reason.failure.reset();
      }
    }
    return keep(instance.placement.resource);
  }

  bool keep(pengine::ActionExplanation& action) const {
    action.why = sight_.told(action.why);
    for (pengine::Wait& wait : action.waits) {
      rename(wait.resource);
      rename(wait.constraint);
      wait.why = sight_.told(wait.why);
    }
    return keep(action.resource);
  }

  bool keep(pengine::BlockedAction& action) const {
    action.reason = sight_.told(action.reason);
    return keep(action.resource);
  }

  bool keep(pengine::RootCause& cause) const {
    filter(cause.instances);
    filter(cause.blocked);
    filter(cause.failures);
    for (pengine::Need& need : cause.chain) need.source = sight_.told(need.source);
    return std::ranges::all_of(
        cause.chain, [this](const pengine::Need& need) { return keep(need.resource) && keep(need.needed); });
  }

  const Sight& sight_;
  bool hides_vrrp_reasons_ = sight_.hides_vrrp_reasons();
};

}  // namespace

void hide_reasons(const Sight& sight, pengine::Explanation& explanation) {
  if (sight.restricted()) ReasonFilter(sight).apply(explanation);
}

}  // namespace systole::web
