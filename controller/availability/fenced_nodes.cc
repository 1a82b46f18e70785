#include "controller/availability/fenced_nodes.h"

#include <algorithm>

#include "base/text.h"

namespace systole::controller::availability {
namespace {

constexpr std::string_view kFencedWord = "fenced", kBeingFencedWord = "being-fenced";

}  // namespace

std::string stored_form(const std::optional<Fencing>& fencing) {
  if (!fencing) return "";
  std::string text(fencing->finished ? kFencedWord : kBeingFencedWord);
  const FenceCause& cause = fencing->cause;
  for (const std::string_view word : std::initializer_list<std::string_view>{
           fence_cause_name(cause.kind), cause.resource, cause.operation}) {
    if (word.empty()) break;
    text.append(" ").append(word);
  }
  return text;
}

std::optional<ipc::Availability::Fencing> fencing_of(const Entry& entry) {
  if (entry.cause != causes::kNodeLost) return {};
  std::vector<std::string> words = systole::split(entry.exit_reason);
  words.resize(4);
  if (words[0] != kFencedWord && words[0] != kBeingFencedWord) return {};
  ipc::Availability::Fencing fencing;
  fencing.set_finished(words[0] == kFencedWord);
  fencing.mutable_cause()->set_kind(words[1]);
  fencing.mutable_cause()->set_resource(words[2]);
  fencing.mutable_cause()->set_operation(words[3]);
  return fencing;
}

// A later request for the same node is merged into the first.
void FencedNodes::on_order(const stonith::Request& request, bool running) {
  if (running)
    targets_.try_emplace(request.target, Target{request.life, {request.cause}});
  else
    targets_.erase(request.target);
}

void FencedNodes::on_outcome(const stonith::Outcome& outcome, bool running) {
  const stonith::Request& request = outcome.request;
  if (request.action == "on") return;
  if (running && outcome.succeeded)
    targets_[request.target] = {request.life, {request.cause, true}};
  else
    targets_.erase(request.target);
}

void FencedNodes::on_view(const membership::View& view) {
  std::erase_if(targets_, [&view](const auto& entry) {
    return !entry.second.fencing.finished || std::ranges::count(view.members, entry.second.life) == 0;
  });
}

std::optional<Fencing> FencedNodes::of(const std::string& node) const {
  const auto found = targets_.find(node);
  return found == targets_.end() ? std::nullopt : std::optional(found->second.fencing);
}

}  // namespace systole::controller::availability
