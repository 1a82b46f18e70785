#include "admin/changes/history.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "cib/journal/notes.h"
#include "ipc/systole.pb.h"

namespace systole::crm {
namespace {

constexpr Seconds kMembersPatience{10};

cib::Version without_updates(const cib::Version& version) { return {version.admin_epoch, version.epoch, 0}; }

cib::Version configuration_version(const std::string& text) {
  return without_updates(cib::parse_version(text).value_or(cib::Version{}));
}

std::string ranges_text(const std::vector<VersionRange>& ranges) {
  constexpr std::size_t kMostNamed = 5;
  std::vector<std::string> named;
  for (const VersionRange& range : ranges)
    if (named.size() < kMostNamed) named.push_back(range.text());
  return fmt::format("{}{}", fmt::join(named, ", "), ranges.size() > kMostNamed ? " and earlier ones" : "");
}

// This node's entries, in which the gaps are replaced step by step with the entries of other members.
class JoinedJournals {
 public:
  JoinedJournals(cli::Session& session, std::vector<cli::JournalVersion> own, unsigned most)
      : session_(session), most_(most) {
    for (cli::JournalVersion& entry : own) {
      Place& place = places_.emplace_back(std::move(entry));
      const auto gap = place.entry.lost ? std::nullopt : cib::gap_in_note(place.entry.note);
      if (!gap) continue;
      place.gap = {without_updates(gap->first), without_updates(gap->last)};
      if (likely_holder_.empty()) likely_holder_ = gap->holders.substr(0, gap->holders.find(','));
    }
  }

  // One member usually has all that is missing. If all were asked first, each would send it.
  History read() {
    if (!likely_holder_.empty()) fill_from(likely_holder_);
    fill_from("");
    return result();
  }

 private:
  struct Place {
    cli::JournalVersion entry;
    std::optional<VersionRange> gap = {};  // What the entry still stands for.
  };

  // A member's answer has a limited size, so it is asked again while that helps. An empty name means all.
  void fill_from(const std::string& node) {
    for (bool helped = true; helped;) {
      ipc::Request request;
      ipc::HistoryRequest& body = *request.mutable_history();
      body.set_node(node);
      body.set_most(most_);
      for (const Place& place : places_) {
        if (!place.gap) continue;
        ipc::HistoryRequest::Versions& missed = *body.add_missed();
        missed.set_first(cib::to_string(place.gap->first));
        missed.set_last(cib::to_string(place.gap->last));
      }
      if (body.missed().empty()) return;
      const auto response = session_.ask_daemon(request, kMembersPatience);
      silent_.clear();
      if (!response) return silent_.push_back(fmt::format("the others ({})", response.error().message));
      for (const ipc::NodeAnswer& answer : response->answers())
        if (answer.state() != ipc::NodeAnswer::DONE)
          silent_.push_back(fmt::format("{} ({})", answer.node(), answer.message()));
      helped = fill(*response);
    }
  }

  bool fill(const ipc::Response& response) {
    std::map<cib::Version, const ipc::JournalVersion*, std::greater<>> offered;
    for (const ipc::JournalVersion& change : response.journal())
      if (!change.node().empty()) offered.emplace(configuration_version(change.version()), &change);
    bool helped = false;
    for (Place& place : std::exchange(places_, {})) {
      auto next = place.gap ? offered.lower_bound(place.gap->last) : offered.end();
      for (; next != offered.end() && place.gap && place.gap->contains(next->first); ++next) {
        take(place, next->first, *next->second);
        helped = true;
      }
      if (place.gap || !cib::gap_in_note(place.entry.note) || place.entry.lost)
        places_.push_back(std::move(place));
    }
    if (places_.size() > most_) places_.resize(most_);
    return helped;
  }

  // Lists `change` and the part of the gap after it, and leaves the part before it in `place`. A change may
  // raise the version by more than one.
  void take(Place& place, const cib::Version& version, const ipc::JournalVersion& change) {
    const VersionRange gap = *std::exchange(place.gap, std::nullopt);
    if (version < gap.last)
      places_.push_back({place.entry, VersionRange{{version.admin_epoch, version.epoch + 1, 0}, gap.last}});
    places_.push_back({{.version = change.version(),
                        .author = change.author(),
                        .note = "",
                        .patch = change.patch(),
                        .when = change.when(),
                        .entry = change.entry(),
                        .when_ms = change.when_ms(),
                        .node = change.node()}});
    if (const cib::Version previous = configuration_version(change.previous());
        previous >= gap.first && previous < version)
      place.gap = {gap.first, previous};
  }

  History result() {
    History history;
    std::map<std::int64_t, std::vector<VersionRange>> parts;  // By the entry that stands for them.
    for (const Place& place : places_) {
      if (!place.gap) continue;
      parts[place.entry.entry].push_back(*place.gap);
      history.missing.push_back(*place.gap);
    }
    for (Place& place : places_) {
      if (place.gap) {
        const auto missing = parts.extract(place.entry.entry);
        if (!missing) continue;
        place.entry.note =
            fmt::format("{}; no member that answered has the changes of {}",
                        cib::note_without_gap(place.entry.note), ranges_text(missing.mapped()));
      }
      history.entries.push_back(std::move(place.entry));
    }
    if (!history.missing.empty() && !silent_.empty())
      history.warning = fmt::format("The changes of {} were made while this node was away. They may be on {}",
                                    ranges_text(history.missing), fmt::join(silent_, " or "));
    return history;
  }

  cli::Session& session_;
  unsigned most_;
  std::vector<Place> places_;  // Newest first.
  std::string likely_holder_;
  std::vector<std::string> silent_;  // Who has not answered the last request, and why.
};

}  // namespace

bool VersionRange::contains(const cib::Version& version) const {
  return first <= without_updates(version) && without_updates(version) <= last;
}

std::string VersionRange::text() const {
  return cib::to_string(first) + (first == last ? "" : " to " + cib::to_string(last));
}

std::optional<std::string> History::absence_of(const std::string& version) const {
  const auto wanted = cib::parse_version(version);
  if (!wanted || std::ranges::none_of(missing, [&](const auto& range) { return range.contains(*wanted); }))
    return std::nullopt;
  if (!warning.empty()) return warning;
  return fmt::format("Version {} was made while this node was away, and no member has it as a single change",
                     version);
}

Result<History> read_history(cli::Session& session, unsigned most) {
  return session.history(most).transform([&](std::vector<cli::JournalVersion> own) {
    return JoinedJournals(session, std::move(own), most).read();
  });
}

std::string entry_note(const cli::JournalVersion& entry) {
  if (entry.lost && entry.note.empty()) return "made on the side that lost a merge";
  return cib::note_for_display(entry.note);
}

}  // namespace systole::crm
