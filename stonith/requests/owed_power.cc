#include "stonith/requests/owed_power.h"

#include <algorithm>
#include <iomanip>
#include <sstream>

#include "base/mutation.h"
#include "base/stored_format.h"

namespace systole::stonith {
namespace {

constexpr StoredFormat kOwedFormat{"record of owed power", 1};
constexpr std::string_view kOwedHeading = "systole-owed-power";
constexpr Duration kOwedKeptFor = OwedPower::kResumeFor + std::chrono::minutes(1);

}  // namespace

OwedPower::OwedPower(const Context& context, const Roster& roster, const DevicePool& devices, Effects effects)
    : context_(context),
      roster_(roster),
      devices_(devices),
      effects_(std::move(effects)),
      timer_(*context.ports.timers) {}

void OwedPower::incur(Debt debt) {
  debt.state = Debt::State::kAtWork;
  merge(debt);
  settle();
  context_.send(Debts{roster_.view().id, {std::move(debt)}, {}});
}

void OwedPower::close(const RequestId& id) {
  const auto found = entries_.find(id);
  if (found == entries_.end() || found->second.debt.state == Debt::State::kClosed) return;
  Debt closed = told(found->second, Debt::State::kClosed);
  merge(closed);
  settle();
  context_.send(Debts{roster_.view().id, {std::move(closed)}, {}});
}

void OwedPower::keep_off(const std::string& target, Duration age) {
  mark(target, std::max(age, Duration::zero()));
  settle();
}

OwedPower::Entry& OwedPower::merge(const Debt& debt) {
  const auto [place, added] = entries_.try_emplace(debt.id, Entry{debt, context_.now() - debt.age});
  Debt::State& state = place->second.debt.state;
  const bool closed = debt.state == Debt::State::kClosed || state == Debt::State::kClosed;
  changed_ |= added || closed != (state == Debt::State::kClosed);
  state = closed ? Debt::State::kClosed : Debt::State::kOpen;
  return place->second;
}

// A decision that is told again arrives a little later each time, and must not become ever younger by that.
void OwedPower::mark(const std::string& target, Duration age) {
  if (age > kOwedKeptFor) return;
  const Time decided = context_.now() - age;
  const auto [place, added] = kept_off_.try_emplace(target, decided);
  if (!added && decided <= place->second + (age > Duration::zero() ? kAgeError / 2 : Seconds(1))) return;
  place->second = decided;
  changed_ = true;
}

// Closes what later events have settled, forgets what is too old, and stores the rest.
void OwedPower::settle() {
  const Time now = context_.now();
  std::erase_if(kept_off_, [&](const auto& each) { return now - each.second > kOwedKeptFor; });
  std::erase_if(entries_, [&](const auto& each) { return now - each.second.began > kOwedKeptFor; });
  for (auto& [id, entry] : entries_) {
    Debt& debt = entry.debt;
    const auto off = kept_off_.find(debt.target);
    const NodeLife* member = roster_.member(roster_.id_of(debt.target));
    const auto is_later = [&](const auto& other) {
      return other.second.debt.target == debt.target && other.second.debt.device == debt.device &&
             other.second.began > entry.began;
    };
    if (debt.state == Debt::State::kClosed ||
        ((off == kept_off_.end() || off->second + kAgeError < entry.began) &&
         (member == nullptr || *member == debt.life || !debt.only_feed) &&
         std::ranges::none_of(entries_, is_later)))
      continue;
    debt.state = Debt::State::kClosed;
    changed_ = true;
  }
  if (std::exchange(changed_, false) && effects_.store) effects_.store(text());
  const auto is_open = [](const auto& each) { return each.second.debt.state == Debt::State::kOpen; };
  if (!left_ && !timer_.pending() && std::ranges::any_of(entries_, is_open))
    timer_.start(kHearAll, [this] { claim(); });
}

Debt OwedPower::told(const Entry& entry, Debt::State state) const {
  Debt debt = entry.debt;
  debt.state = state;
  debt.age = std::chrono::ceil<Milliseconds>(context_.now() - entry.began);
  return debt;
}

void OwedPower::on_view() {
  timer_.cancel();
  settle();
  Debts all{roster_.view().id, {}, {}};
  for (const auto& [id, entry] : entries_) {
    const bool at_work = entry.debt.state == Debt::State::kOpen && effects_.is_at_work(id);
    all.debts.push_back(told(entry, at_work ? Debt::State::kAtWork : entry.debt.state));
  }
  for (const auto& [target, decided] : kept_off_)
    all.kept_off.emplace_back(target, std::chrono::ceil<Milliseconds>(context_.now() - decided));
  if (!all.debts.empty() || !all.kept_off.empty()) context_.send(std::move(all));
}

void OwedPower::on_left() {
  left_ = true;
  timer_.cancel();
}

bool OwedPower::would_know_of_later_order(const std::string& target) const {
  const membership::View& view = roster_.view();
  const bool target_is_out = roster_.is_configured(target) && !roster_.is_member(target);
  return view.speaks(membership::Feature::kOwedPower) && !roster_.stalled() &&
         (view.members.size() + (target_is_out ? 1 : 0) >= roster_.nodes() ||
          (roster_.quorate() && roster_.fences_alone() && 2 * view.members.size() > roster_.nodes()));
}

// Every member that could pay claims the debt, and the first claim in the total order counts.
void OwedPower::claim() {
  const RingId view = roster_.view().id;
  Debts claims{view, {}, {}};
  for (const auto& [id, entry] : entries_) {
    const Debt& debt = entry.debt;
    if (debt.state != Debt::State::kOpen || entry.attended == view || effects_.is_at_work(id)) continue;
    const auto device = devices_.registry().devices.find(debt.device);
    const bool can_pay = device != devices_.registry().devices.end() &&
                         !device->second.banned_nodes.contains(context_.name) &&
                         would_know_of_later_order(debt.target);
    const bool is_too_old =
        context_.now() - entry.began >= kResumeFor && roster_.view().speaks(membership::Feature::kOwedPower);
    // A node that was removed from the cluster is not ours to switch on.
    const bool is_removed = raw(debt.life.node) != 0 && !roster_.is_configured(debt.target);
    if (!is_removed && (can_pay || is_too_old)) claims.debts.push_back(told(entry, Debt::State::kClaimed));
  }
  if (!claims.debts.empty() && !mutation("owed-on-forgotten")) context_.send(std::move(claims));
  settle();
}

void OwedPower::on_message(NodeId sender, const Debts& message) {
  for (const auto& [target, age] : message.kept_off) mark(target, age);
  for (const Debt& debt : message.debts) merge(debt);
  settle();
  const RingId view = roster_.view().id;
  if (message.view != view) return;
  for (const Debt& debt : message.debts) {
    const auto found = entries_.find(debt.id);
    if (found == entries_.end() || found->second.debt.state != Debt::State::kOpen ||
        debt.state < Debt::State::kAtWork)
      continue;
    const bool is_first = std::exchange(found->second.attended, view) != view;
    if (is_first && debt.state == Debt::State::kClaimed && sender == context_.self.node && !left_)
      effects_.resume(told(found->second, Debt::State::kAtWork));
  }
}

std::string OwedPower::text() const {
  const auto wall_ms = [&](Time time) {
    return to_ms((context_.ports.clock->wall() - (context_.now() - time)).time_since_epoch());
  };
  std::ostringstream out;
  out << kOwedHeading << ' ' << kOwedFormat.newest << '\n';
  for (const auto& [target, decided] : kept_off_)
    out << "off " << wall_ms(decided) << ' ' << std::quoted(target) << '\n';
  for (const auto& [id, entry] : entries_) {
    const Debt& debt = entry.debt;
    out << (debt.state == Debt::State::kOpen ? "open " : "closed ") << wall_ms(entry.began) << ' '
        << std::quoted(debt.target) << ' ' << std::quoted(debt.device) << ' ' << std::quoted(debt.origin)
        << ' ' << raw(id.origin.node) << ' ' << raw(id.origin.incarnation) << ' ' << id.number << ' '
        << raw(debt.life.node) << ' ' << raw(debt.life.incarnation) << ' ' << debt.timeout.count() << ' '
        << debt.only_feed << '\n';
  }
  return out.str();
}

// If the clock has been set back, a debt's age is unknown and it is not resumed, and a decision counts as
// new.
void OwedPower::restore(std::string_view record) {
  std::istringstream in{std::string(record)};
  std::string word, target;
  std::uint64_t version = 0;
  if (!(in >> word >> version) || word != kOwedHeading) return;
  if (const auto known = kOwedFormat.check("in the journal", version); !known) {
    effects_.store = nullptr;
    return context_.log.error("{}", known.error().message);
  }
  const std::int64_t now = to_ms(context_.ports.clock->wall().time_since_epoch());
  for (std::int64_t time = 0; in >> word >> time >> std::quoted(target) && time >= 0;) {
    const Milliseconds age(std::clamp<std::int64_t>(now - time, 0, 2 * to_ms(kOwedKeptFor)));
    if (word == "off") {
      mark(target, age);
      continue;
    }
    Debt debt{.id = {}, .target = target, .age = age};
    std::uint32_t origin = 0, node = 0, timeout = 0;
    std::uint64_t origin_life = 0, life = 0;
    if (!(in >> std::quoted(debt.device) >> std::quoted(debt.origin) >> origin >> origin_life >>
          debt.id.number >> node >> life >> timeout >> debt.only_feed))
      break;
    debt.id.origin = {NodeId{origin}, Incarnation{origin_life}};
    debt.life = {NodeId{node}, Incarnation{life}};
    debt.timeout = Milliseconds(timeout);
    if (word != "open" || time > now || age >= kResumeFor) debt.state = Debt::State::kClosed;
    merge(debt);
  }
  changed_ = false;
}

}  // namespace systole::stonith
