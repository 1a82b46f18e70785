#include "controller/availability/summary.h"

#include <algorithm>

#include "controller/availability/cluster_events.h"
#include "controller/availability/drill_causes.h"
#include "controller/availability/encoding.h"
#include "ipc/systole.pb.h"

namespace systole::controller::availability {
namespace {

using Answer = ipc::Availability;

constexpr std::size_t kMostGaps = 100;

// The spans of a record as one line of time.
class Coverage {
 public:
  Coverage(std::vector<Span> spans, const Span& present) : spans_(std::move(spans)) {
    spans_.push_back(present);
    for (const Span& span : spans_) {
      if (span.begin == span.end) continue;
      if (known_.empty() || span.begin > known_.back().end) {
        const std::int64_t before = known_until(span.begin);
        known_.push_back({span.begin, span.end, before});
      }
      known_.back().end = std::max(known_.back().end, span.end);
    }
  }

  std::int64_t begin() const { return spans_.front().begin; }
  std::int64_t known(std::int64_t from, std::int64_t to) const { return known_until(to) - known_until(from); }

  std::int64_t to_unix(std::int64_t time) const {
    const auto next = std::ranges::upper_bound(spans_, time, {}, &Span::begin);
    return time - (next == spans_.begin() ? next : next - 1)->offset;
  }

  // A time that the clock showed twice means the later occasion.
  std::int64_t from_unix(std::int64_t time) const {
    std::int64_t limit = spans_.back().end;
    for (auto span = spans_.rbegin(); span != spans_.rend(); limit = span++->begin)
      if (span->begin - span->offset <= time) return std::min(time + span->offset, limit);
    return std::min(time + spans_.front().offset, limit);
  }

  // The beginning of the gap that this time is in, or that has just ended. Otherwise the time itself.
  std::int64_t gap_before(std::int64_t time) const {
    constexpr std::int64_t kJustEndedMs = 1000;  // The members begin to watch one after the other.
    const auto next = std::ranges::upper_bound(known_, time - kJustEndedMs, {}, &Known::begin);
    return next == known_.begin() ? time : std::min(time, (next - 1)->end);
  }

  void list_gaps(std::int64_t from, std::int64_t to, Answer& answer) const {
    for (auto part = known_.rbegin(); part != known_.rend() && to > from; to = std::min(to, part++->begin)) {
      if (part->end >= to || static_cast<std::size_t>(answer.gaps_size()) == kMostGaps) continue;
      Answer::Gap& gap = *answer.add_gaps();
      gap.set_begin_ms(to_unix(std::max(part->end, from)));
      gap.set_end_ms(to_unix(to));
    }
  }

 private:
  struct Known {
    std::int64_t begin, end, before;  // `before`: the sum of the earlier ones.
  };

  std::int64_t known_until(std::int64_t time) const {
    const auto next = std::ranges::upper_bound(known_, time, {}, &Known::begin);
    if (next == known_.begin()) return 0;
    const Known& part = *(next - 1);
    return part.before + std::min(time, part.end) - part.begin;
  }

  std::vector<Span> spans_;
  std::vector<Known> known_;
};

struct Period {
  const Coverage& coverage;
  const DrillCauses& drills;
  std::int64_t from, to;
};

Answer::State answer_state(State state) {
  switch (state) {
    case State::kUp:
      return Answer::UP;
    case State::kPlanned:
      return Answer::PLANNED;
    case State::kUnplanned:
      return Answer::UNPLANNED;
    case State::kDeleted:
      return Answer::DELETED;
    default:
      return Answer::UNKNOWN;
  }
}

// `Listed` is an outage or an event.
template <typename Listed>
void set_cause(const Period& period, const Entry& entry, Listed& listed) {
  listed.set_cause(entry.cause);
  listed.set_detail(entry.detail);
  if (const ClusterEvent* drill = period.drills.of(entry)) {
    listed.set_cause(causes::kDrill);
    listed.set_detail(drill->drill() + " " + (drill->resource().empty() ? drill->node() : drill->resource()));
  }
  if (auto fencing = fencing_of(entry)) *listed.mutable_fencing() = std::move(*fencing);
}

// Adds up one resource's entries, oldest first. An outage goes on across time in which nothing is known.
// What is found stopped may have been down since it was last seen up, so its outage has that unknown time
// too.
class ResourceSum {
 public:
  ResourceSum(const Period& period, Answer::Resource& result) : period_(period), result_(result) {}

  void add(const Entry& entry, std::int64_t next) {
    if (open_.first != nullptr && entry.state != State::kUnknown && entry.state != open_.first->state)
      close(&entry);
    if (entry.is_down() && open_.first == nullptr)
      open_ = {.first = &entry, .unknown = entry.cause == causes::kFoundStopped ? unseen_ : 0};
    if (entry.state != State::kUnknown) unseen_ = 0;
    result_.set_state(answer_state(entry.state));
    const std::int64_t from = std::max(entry.at, period_.from), to = std::min(next, period_.to);
    if (from >= to || entry.state == State::kDeleted) return;
    if (result_.since_ms() == 0) result_.set_since_ms(period_.coverage.to_unix(from));
    const std::int64_t known = entry.state == State::kUnknown ? 0 : period_.coverage.known(from, to);
    if (entry.state == State::kUp) result_.set_up_ms(result_.up_ms() + known);
    if (entry.state == State::kPlanned) result_.set_planned_ms(result_.planned_ms() + known);
    if (entry.state == State::kUnplanned) result_.set_unplanned_ms(result_.unplanned_ms() + known);
    result_.set_unknown_ms(result_.unknown_ms() + to - from - known);
    if (entry.state == State::kUnknown) {
      unseen_ += to - from;
      unknown_.push_back({&entry, from, to});
    }
    if (entry.state == State::kUp) {
      const std::int64_t seen_until = std::max(from, period_.coverage.gap_before(to));
      unseen_ = to - seen_until - period_.coverage.known(seen_until, to);
    }
    if (open_.first == nullptr) return;
    open_.down += known;
    open_.unknown += to - from - known;
  }

  void finish(std::size_t most_outages) {
    if (open_.first != nullptr) close(nullptr);
    if (result_.state() != Answer::DELETED && period_.coverage.known(period_.to - 1, period_.to) == 0)
      result_.set_state(Answer::UNKNOWN);
    for (std::size_t i = 0; i < std::min(most_outages, outages_.size()); ++i)
      list(outages_[outages_.size() - 1 - i]);
    for (std::size_t i = 0; i < std::min(most_outages, unknown_.size()); ++i)
      list(unknown_[unknown_.size() - 1 - i]);
  }

 private:
  struct Outage {
    const Entry *first = nullptr, *following = nullptr;
    std::int64_t down = 0, unknown = 0;
  };

  struct UnknownTime {
    const Entry* entry;
    std::int64_t from, to;
  };

  void list(const UnknownTime& time) {
    Answer::Gap& listed = *result_.add_unknown();
    listed.set_begin_ms(period_.coverage.to_unix(time.from));
    listed.set_end_ms(period_.coverage.to_unix(time.to));
    listed.set_cause(time.entry->cause);
    listed.set_node(time.entry->node);
  }

  void close(const Entry* following) {
    Outage outage = std::exchange(open_, {});
    if (outage.down + outage.unknown == 0) return;  // Before the period.
    outage.following = following;
    outages_.push_back(outage);
    if (outage.first->state == State::kPlanned) {
      result_.set_planned_outages(result_.planned_outages() + 1);
    } else {
      result_.set_unplanned_outages(result_.unplanned_outages() + 1);
    }
  }

  void list(const Outage& outage) {
    Answer::Outage& listed = *result_.add_outages();
    listed.set_begin_ms(period_.coverage.to_unix(outage.first->at));
    listed.set_down_ms(outage.down);
    listed.set_unknown_ms(outage.unknown);
    listed.set_planned(outage.first->state == State::kPlanned);
    set_cause(period_, *outage.first, listed);
    listed.set_node(outage.first->node);
    if (!listed.has_fencing()) listed.set_exit_reason(outage.first->exit_reason);
    if (outage.following == nullptr) return;
    listed.set_end_ms(period_.coverage.to_unix(outage.following->at));
    if (outage.following->state == State::kUp) listed.set_recovered_on(outage.following->node);
  }

  const Period& period_;
  Answer::Resource& result_;
  Outage open_;
  std::int64_t unseen_ = 0;  // The unknown time since the resource was last seen up.
  std::vector<Outage> outages_;
  std::vector<UnknownTime> unknown_;
};

void sum_up(const Record& record, const Period& period, std::size_t most_outages, Answer::Resource& result) {
  result.set_state(Answer::NEVER_STARTED);
  const auto found = record.states().find(result.id());
  if (found == record.states().end() || found->second.front()->at > period.to) return;
  const Record::Series& series = found->second;
  ResourceSum sum(period, result);
  for (std::size_t i = 0; i < series.size() && series[i]->at <= period.to; ++i)
    sum.add(*series[i], i + 1 < series.size() ? series[i + 1]->at : period.to);
  sum.finish(most_outages);
}

// A failed operation, or a move: `entry` is then the arrival.
struct Happening {
  const Entry *entry, *left = nullptr, *outage = nullptr;
};

// In the order of time.
std::vector<Happening> moves_of(const Record& record, const std::string& resource) {
  std::vector<Happening> found;
  const auto series = record.states().find(resource);
  if (series == record.states().end()) return found;
  const Entry *left = nullptr, *outage = nullptr;
  for (const Entry* entry : series->second) {
    if (entry->is_down() && (outage == nullptr || outage->state < entry->state)) outage = entry;
    if (entry->state == State::kDeleted) left = outage = nullptr;
    if (entry->state != State::kUp) continue;
    if (left != nullptr && !left->node.empty() && !entry->node.empty() && left->node != entry->node)
      found.push_back({entry, left, outage});
    left = entry;
    outage = nullptr;
  }
  return found;
}

// A container arrives when its last member has.
bool is_part_of(const Happening& move, const std::vector<Happening>& containers_moves) {
  const auto whole = std::ranges::lower_bound(containers_moves, move.entry->at, {},
                                              [](const Happening& h) { return h.entry->at; });
  return whole != containers_moves.end() && whole->left->at <= move.entry->at &&
         whole->entry->node == move.entry->node;
}

// The move of a member is left out if it was part of its container's.
void list_events(const Record& record, const Period& period, std::size_t most, Answer& answer) {
  if (most == 0) return;
  std::vector<Happening> found;
  for (const Answer::Resource& resource : answer.resources()) {
    if (const auto events = record.events().find(resource.id()); events != record.events().end())
      for (const Entry* entry : events->second) found.push_back({entry});
    const std::vector<Happening> containers_moves = moves_of(record, resource.parent());
    for (const Happening& move : moves_of(record, resource.id()))
      if (!is_part_of(move, containers_moves)) found.push_back(move);
  }
  std::erase_if(found,
                [&](const Happening& h) { return h.entry->at < period.from || h.entry->at > period.to; });
  std::ranges::stable_sort(found, std::greater(), [](const Happening& h) { return h.entry->at; });
  found.resize(std::min(found.size(), most));
  for (const Happening& happening : found) {
    Answer::Event& event = *answer.add_events();
    event.set_kind(happening.left != nullptr ? Answer::Event::MOVE : Answer::Event::FAILURE);
    event.set_at_ms(period.coverage.to_unix(happening.entry->at));
    event.set_resource(happening.entry->resource);
    event.set_node(happening.entry->node);
    if (happening.left == nullptr) {
      event.set_cause(period.drills.of(*happening.entry) != nullptr ? causes::kDrill
                                                                    : happening.entry->cause);
      event.set_detail(happening.entry->detail);
      event.set_exit_reason(happening.entry->exit_reason);
      continue;
    }
    event.set_from(happening.left->node);
    set_cause(period, happening.outage != nullptr ? *happening.outage : *happening.entry, event);
    if (happening.outage != nullptr) event.set_cause_node(happening.outage->node);
  }
}

void list_cluster_events(const Record& record, const Period& period, Answer& answer) {
  std::multimap<std::int64_t, ClusterEvent, std::greater<>> found;
  for (const auto& [name, series] : record.events()) {
    for (const Entry* entry : series) {
      auto event = cluster_event_of(*entry);
      if (!event || entry->at < period.from || entry->at > period.to) continue;
      if (const ClusterEvent* drill = period.drills.of(*entry)) event->set_drill(drill->drill());
      found.emplace(entry->at, std::move(*event));
    }
  }
  for (auto& [at, event] : found) {
    event.set_at_ms(period.coverage.to_unix(at));
    *answer.add_cluster_events() = std::move(event);
  }
}

Result<void> list_resources(const Record& record, const Catalog& catalog,
                            const ipc::AvailabilityRequest& request, Answer& answer) {
  std::set<std::string> wanted(request.resources().begin(), request.resources().end());
  for (const std::string& id : wanted)
    if (catalog.find(id) == nullptr && record.latest(id) == nullptr)
      return fail(Errc::kNotFound, "Resource {} is not configured and has no availability record", id);
  const bool all = wanted.empty();
  for (const Item& item : catalog.items()) {
    if (!all && !wanted.contains(item.id)) continue;
    wanted.insert(item.members.begin(), item.members.end());
    Answer::Resource& resource = *answer.add_resources();
    resource.set_id(item.id);
    resource.set_kind(item.kind);
    resource.set_parent(item.parent);
    resource.set_fence_device(item.fence_device);
  }
  for (const auto& [id, series] : record.states())
    if (catalog.find(id) == nullptr && (all || wanted.contains(id))) answer.add_resources()->set_id(id);
  return {};
}

}  // namespace

Result<ipc::Availability> summarize(const Record& record, const Catalog& catalog, const Span& present,
                                    const ipc::AvailabilityRequest& request) {
  const std::int64_t since = request.since_ms(), until = request.until_ms();
  if (std::min(since, until) < 0 || std::max(since, until) > kLatestTime || (until != 0 && until < since))
    return fail(Errc::kInvalidArgument, "The period must begin after 1970, and before it ends");
  const Coverage coverage(record.spans(), present);
  const std::int64_t to = until == 0 ? present.end : coverage.from_unix(until);
  const std::int64_t from =
      since == 0 ? coverage.begin() : std::max(coverage.from_unix(since), coverage.begin());
  const DrillCauses drills(record);
  const Period period{coverage, drills, std::min(from, to), to};

  Answer answer;
  answer.set_since_ms(coverage.to_unix(period.from));
  answer.set_until_ms(coverage.to_unix(period.to));
  if (auto listed = list_resources(record, catalog, request, answer); !listed) return fail(listed.error());
  auto& resources = *answer.mutable_resources();
  for (Answer::Resource& resource : resources) sum_up(record, period, request.most_outages(), resource);
  const auto deleted_earlier = [&request](const Answer::Resource& resource) {
    return request.resources().empty() && resource.kind().empty() && resource.since_ms() == 0;
  };
  resources.erase(std::remove_if(resources.begin(), resources.end(), deleted_earlier), resources.end());
  list_events(record, period, request.most_events(), answer);
  if (request.most_events() > 0) list_cluster_events(record, period, answer);
  coverage.list_gaps(period.from, period.to, answer);
  return answer;
}

}  // namespace systole::controller::availability
