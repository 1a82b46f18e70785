#include "cib/merge/ancestry.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include "cib/document/author.h"

namespace systole::cib {
namespace {

constexpr std::size_t kStepDigestLength = 16;

Version previous_epoch(const Version& version) {
  return {version.admin_epoch, std::max<std::uint64_t>(version.epoch, 1) - 1, 0};
}

}  // namespace

Ancestry::Step Ancestry::make_step(Version version, const std::string& digest, std::string origin) {
  version.num_updates = 0;
  return {version, digest.substr(0, kStepDigestLength), std::move(origin)};
}

Ancestry Ancestry::from_journal(const Document& document, const std::vector<JournalEntry>& history) {
  Ancestry ancestry;
  ancestry.steps_.clear();
  bool descends = true;  // An adopted or restored CIB need not descend from the entry before.
  for (const JournalEntry& entry : history) {
    Step step = make_step(entry.version, entry.digest, Author::parse(entry.author).node);
    std::deque<Step>& steps = ancestry.steps_;
    if (!descends && step.version == steps.front().version && step.digest == steps.front().digest)
      steps.pop_front();  // It was only written again.
    else if (!descends || (!steps.empty() && step.version >= steps.front().version))
      break;
    steps.push_front(std::move(step));
    descends = !entry.patch.empty();
  }
  return !ancestry.steps_.empty() && ancestry.ends_at(document) ? ancestry : Ancestry(document);
}

std::optional<Ancestry> Ancestry::from_xml(pugi::xml_node element) {
  if (std::string_view(element.name()) != "ancestry") return std::nullopt;
  Ancestry ancestry;
  ancestry.steps_.clear();
  for (const pugi::xml_node step : element.children("step")) {
    const auto version = parse_version(step.attribute("version").value());
    if (!version || (!ancestry.steps_.empty() && *version <= ancestry.head())) return std::nullopt;
    ancestry.steps_.push_back(
        make_step(*version, step.attribute("digest").value(), step.attribute("origin").value()));
  }
  if (ancestry.steps_.empty()) return std::nullopt;
  return ancestry;
}

std::string Ancestry::to_xml() const {
  pugi::xml_document xml;
  pugi::xml_node root = xml.append_child("ancestry");
  for (const Step& step : steps_) {
    pugi::xml_node element = root.append_child("step");
    element.append_attribute("version") = to_string(step.version).c_str();
    element.append_attribute("digest") = step.digest.c_str();
    element.append_attribute("origin") = step.origin.c_str();
  }
  return cib::to_xml(root);
}

void Ancestry::extend_back(const Ancestry& other) {
  if (!other.contains(steps_.front())) return;
  for (auto step = other.steps_.rbegin(); step != other.steps_.rend() && steps_.size() < kLength; ++step)
    if (step->version < steps_.front().version) steps_.push_front(*step);
}

void Ancestry::add(const Document& document, std::string origin) {
  steps_.push_back(make_step(document.version(), document.configuration_digest(), std::move(origin)));
  while (steps_.size() > kLength) steps_.pop_front();
}

bool Ancestry::ends_at(const Document& document) const {
  const Step step = make_step(document.version(), document.configuration_digest(), {});
  return step.version == head() && contains(step);
}

bool Ancestry::passes_through(const Document& document) const {
  return contains(make_step(document.version(), document.configuration_digest(), {}));
}

bool Ancestry::contains(const Step& step) const {
  const auto found = std::ranges::lower_bound(steps_, step.version, {}, &Step::version);
  return found != steps_.end() && found->version == step.version && found->digest == step.digest;
}

std::optional<Version> Ancestry::last_shared_with(const Ancestry& other) const {
  const auto common =
      std::find_if(steps_.rbegin(), steps_.rend(), [&](const Step& step) { return other.contains(step); });
  return common == steps_.rend() ? std::nullopt : std::optional(common->version);
}

Version Ancestry::fork_from(const Ancestry& winner, const Version& seen_by_majority) const {
  if (const auto shared = last_shared_with(winner)) return *shared;
  const Version known_to_both = std::max(steps_.front().version, winner.steps_.front().version);
  return std::min({head(), previous_epoch(known_to_both), seen_by_majority});
}

// The node on which a change was submitted has it in its journal.
std::optional<HistoryGap> Ancestry::gap_after(const Version& fork, const Ancestry& winner,
                                              const std::string& source) {
  if (fork >= winner.head()) return std::nullopt;
  std::set<std::string> holders;
  if (winner.steps_.front().version > fork) holders.insert(source);
  for (const Step& step : winner.steps_)
    if (step.version > fork) holders.insert(step.origin.empty() ? source : step.origin);
  return HistoryGap{std::min(Version{fork.admin_epoch, fork.epoch + 1, 0}, winner.head()), winner.head(),
                    fmt::format("{}", fmt::join(holders, ", "))};
}

}  // namespace systole::cib
