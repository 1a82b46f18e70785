#include "stonith/messages.h"

#include "base/codec.h"
#include "base/text.h"

namespace systole::stonith {
namespace {

constexpr std::size_t kMostText = 1024;
constexpr std::size_t kMostReasons = 64;
constexpr std::int64_t kMostMilliseconds = 1'000'000'000;

enum : std::uint8_t { kOrder = 1, kFailed, kEnded, kConfirmed, kHistory };

void put(Writer& w, std::string_view text) { w.text(beginning(text, kMostText)); }
std::string text(Reader& r) { return r.text(kMostText); }

Milliseconds span(Reader& r) {
  const std::int64_t value = r.i64();
  if (value < -1 || value > kMostMilliseconds) r.refuse();
  return Milliseconds(r.ok() ? value : 0);
}

void put(Writer& w, const NodeLife& life) { w.life(life); }
void put(Writer& w, const RequestId& id) {
  put(w, id.origin);
  w.u64(id.number);
}
RequestId request_id(Reader& r) {
  const NodeLife origin = r.life();
  return {origin, r.u64()};
}

void put(Writer& w, const Request& request) {
  put(w, request.target);
  put(w, request.life);
  put(w, request.action);
  for (const Milliseconds time : {request.timeout, request.delay})
    w.i64(std::min(time.count(), kMostMilliseconds));
  put(w, request.origin);
}
Request request(Reader& r) {
  Request out;
  out.target = text(r);
  out.life = r.life();
  out.action = text(r);
  out.timeout = span(r);
  out.delay = span(r);
  out.origin = text(r);
  return out;
}

void put(Writer& w, const Outcome& outcome) {
  put(w, outcome.request);
  w.u8(outcome.succeeded ? 1 : 0);
  put(w, outcome.device);
  put(w, outcome.executed_by);
  put(w, outcome.reason);
  w.i64(outcome.completed.time_since_epoch().count());
}
Outcome outcome(Reader& r) {
  Outcome out;
  out.request = request(r);
  out.succeeded = r.u8() == 1;
  out.device = text(r);
  out.executed_by = text(r);
  out.reason = text(r);
  out.completed = WallTime(Duration(r.i64()));
  return out;
}

Order order(Reader& r) {
  Order out;
  out.id = request_id(r);
  out.view.sequence = r.u64();
  out.view.representative = NodeId{r.u32()};
  out.attempt = r.u32();
  out.executor = NodeId{r.u32()};
  out.budget = span(r);
  out.request = request(r);
  for (std::size_t n = r.count32(kMostReasons); n > 0 && r.ok(); --n) out.already_failed.push_back(text(r));
  out.successes = r.u32();
  return out;
}

Ended ended(Reader& r) {
  const RequestId id = request_id(r);
  return {id, outcome(r)};
}

// Extension: a message that every version reads without complaint, so that it needs no protocol level. It has
// the form of an Order for no view, with its kind as the attempt and its bytes as the earlier failures.
// Release 0.3.0 still sends the kind 2, which nobody reads.
enum Extension : std::uint32_t {
  kNoExtension,
  kDetails,
  kWaiting = 3,
  kTimings,
  kBackground,
  kDebts,
  kLogin
};
constexpr std::size_t kMostExtension = 60 * kMostText;

Order extension(Extension kind, const Bytes& payload) {
  Order carrier;
  carrier.attempt = kind;
  for (std::size_t at = 0; at < payload.size(); at += kMostText)
    carrier.already_failed.emplace_back(as_text(payload).substr(at, kMostText));
  return carrier;
}

Bytes entry_bytes(const Details::Entry& entry) {
  Writer w;
  put(w, entry.id);
  const std::size_t count = std::min(entry.attempts.size(), kMostAttempts);
  w.u8(entry.called_off ? 1 : 0).u8(entry.never_ordered ? 1 : 0).u32(static_cast<std::uint32_t>(count));
  for (const Attempt& attempt : std::span(entry.attempts).first(count)) {
    w.u32(static_cast<std::uint32_t>(attempt.level));
    for (const std::string* name : {&attempt.device, &attempt.node, &attempt.step})
      w.text(beginning(*name, 255));
    put(w, attempt.reason);
  }
  return w.take();
}

Details details(Reader& r) {
  Details out;
  while (r.ok() && !r.done()) {
    Details::Entry& entry = out.entries.emplace_back();
    entry.id = request_id(r);
    entry.called_off = r.u8() == 1;
    entry.never_ordered = r.u8() == 1;
    for (std::size_t n = r.count32(kMostAttempts); n > 0 && r.ok(); --n)
      entry.attempts.push_back({static_cast<int>(r.u32()), text(r), text(r), text(r), text(r)});
  }
  return out;
}

Message waiting(Reader& r) {
  Waiting out;
  out.id = request_id(r);
  out.view = r.ring();
  out.request = request(r);
  const std::uint8_t wait = r.u8();
  out.time = span(r);
  if (wait > static_cast<std::uint8_t>(Wait::kWatchdog)) return Unknown{};
  out.wait = static_cast<Wait>(wait);
  return out;
}

Timings timings(Reader& r) {
  Timings out;
  for (std::size_t n = r.count32(kMostTimings); n > 0 && r.ok(); --n)
    out.entries.push_back(
        {WallTime(Duration(r.i64())), text(r), text(r), std::max(span(r), Milliseconds(0))});
  return out;
}

// Later versions may append fields.
Background background(Reader& r) {
  return {request_id(r),
          text(r),
          {fence_cause_kind(text(r)), text(r), text(r)},
          {text(r), text(r), text(r)},
          r.u8() == 1,
          r.done() ? std::string() : text(r)};
}

Bytes debt_bytes(const Debt& debt) {
  Writer w;
  put(w, debt.id);
  for (const std::string* name : {&debt.target, &debt.device, &debt.origin}) w.text(beginning(*name, 255));
  w.life(debt.life);
  for (const Milliseconds time : {debt.timeout, debt.age}) w.i64(std::min(time.count(), kMostMilliseconds));
  return w.u8(debt.only_feed ? 1 : 0).u8(static_cast<std::uint8_t>(debt.state)).take();
}

Debts debts(Reader& r) {
  Debts out{r.ring(), {}, {}};
  for (std::size_t n = r.count32(kMostDebts); n > 0 && r.ok(); --n) {
    std::string target = text(r);
    out.kept_off.emplace_back(std::move(target), span(r));
  }
  while (r.ok() && !r.done()) {
    out.debts.push_back({request_id(r), text(r), text(r), text(r), r.life(), span(r), span(r), r.boolean(),
                         static_cast<Debt::State>(r.u8())});
    if (out.debts.back().state > Debt::State::kClaimed) r.refuse();
  }
  return out;
}

Message order_or_extension(Reader& outer) {
  Order read = order(outer);
  if (read.view != RingId{} || !read.request.action.empty()) return read;
  std::string payload;
  for (const std::string& part : read.already_failed) payload += part;
  Reader r(as_bytes(payload));
  Message message = Unknown{};
  if (read.attempt == kDetails) message = details(r);
  if (read.attempt == kWaiting) message = waiting(r);
  if (read.attempt == kTimings) message = timings(r);
  if (read.attempt == kBackground) message = background(r);
  if (read.attempt == kDebts) message = debts(r);
  if (read.attempt == kLogin) message = Login{text(r), text(r), r.u64(), r.boolean(), text(r)};
  if (!r.ok()) outer.refuse();
  return message;
}

struct Encoder {
  Writer& w;
  void operator()(const Details& m) const {
    Bytes payload;
    for (const Details::Entry& entry : m.entries) {
      const Bytes bytes = entry_bytes(entry);
      if (payload.size() + bytes.size() > kMostExtension) break;
      payload.insert(payload.end(), bytes.begin(), bytes.end());
    }
    (*this)(extension(kDetails, payload));
  }
  void operator()(const Waiting& m) const {
    Writer payload;
    put(payload, m.id);
    payload.ring(m.view);
    put(payload, m.request);
    payload.u8(static_cast<std::uint8_t>(m.wait)).i64(std::min(m.time.count(), kMostMilliseconds));
    (*this)(extension(kWaiting, payload.take()));
  }
  void operator()(const Timings& m) const {
    const std::size_t count = std::min(m.entries.size(), kMostTimings);
    Writer payload;
    payload.u32(static_cast<std::uint32_t>(count));
    for (const Timing& timing : std::span(m.entries).first(count)) {
      payload.i64(timing.completed.time_since_epoch().count());
      payload.text(beginning(timing.target, 255)).text(beginning(timing.devices, 255));
      payload.i64(std::min(timing.took.count(), kMostMilliseconds));
    }
    (*this)(extension(kTimings, payload.take()));
  }
  void operator()(const Background& m) const {
    Writer payload;
    put(payload, m.id);
    put(payload, m.origin);
    put(payload, fence_cause_name(m.cause.kind));
    for (const std::string* name :
         {&m.cause.resource, &m.cause.operation, &m.requester.program, &m.requester.user, &m.requester.node})
      payload.text(beginning(*name, 255));
    payload.u8(m.withdrawn ? 1 : 0);
    if (!m.first_level.empty()) put(payload, m.first_level);
    (*this)(extension(kBackground, payload.take()));
  }
  // The decisions come first, because a debt that is left out only stays unpaid.
  void operator()(const Debts& m) const {
    Bytes payload;
    Writer out(payload);
    const std::size_t count = std::min(m.kept_off.size(), kMostDebts);
    out.ring(m.view).u32(static_cast<std::uint32_t>(count));
    for (const auto& [target, age] : std::span(m.kept_off).first(count))
      out.text(beginning(target, 200)).i64(std::min(age.count(), kMostMilliseconds));
    for (const Debt& debt : m.debts)
      if (const Bytes bytes = debt_bytes(debt); payload.size() + bytes.size() <= kMostExtension)
        out.bytes(bytes);
    (*this)(extension(kDebts, payload));
  }
  void operator()(const Login& m) const {
    Writer payload;
    put(payload, m.device);
    put(payload, m.place);
    payload.u64(m.parameters).u8(m.refused ? 1 : 0);
    put(payload, m.words);
    (*this)(extension(kLogin, payload.take()));
  }
  void operator()(const Unknown&) const { (*this)(extension(kNoExtension, {})); }
  void operator()(const Order& m) const {
    w.u8(kOrder);
    put(w, m.id);
    w.u64(m.view.sequence).u32(raw(m.view.representative));
    w.u32(m.attempt).u32(raw(m.executor)).i64(m.budget.count());
    put(w, m.request);
    const std::size_t reasons = std::min(m.already_failed.size(), kMostReasons);
    w.u32(static_cast<std::uint32_t>(reasons));
    for (std::size_t i = 0; i < reasons; ++i) put(w, m.already_failed[i]);
    w.u32(m.successes);
  }
  void operator()(const Failed& m) const {
    w.u8(kFailed);
    put(w, m.id);
    w.u32(m.attempt);
    put(w, m.reason);
  }
  void operator()(const Ended& m) const {
    w.u8(kEnded);
    put(w, m.id);
    put(w, m.outcome);
  }
  void operator()(const Confirmed& m) const {
    w.u8(kConfirmed);
    put(w, m.id);
    put(w, m.outcome);
  }
  void operator()(const HistoryPage& m) const {
    w.u8(kHistory);
    const std::size_t entries = std::min(m.entries.size(), kMostHistory);
    w.u32(static_cast<std::uint32_t>(entries));
    for (std::size_t i = 0; i < entries; ++i) {
      put(w, m.entries[i].id);
      put(w, m.entries[i].outcome);
    }
  }
};

}  // namespace

Subject subject_of(Message& message) {
  if (auto* m = std::get_if<Order>(&message)) return {m->id, &m->request};
  if (auto* m = std::get_if<Waiting>(&message)) return {m->id, &m->request};
  if (auto* m = std::get_if<Ended>(&message)) return {m->id, &m->outcome.request, &m->outcome};
  if (auto* m = std::get_if<Confirmed>(&message)) return {m->id, &m->outcome.request, &m->outcome};
  return {};
}

std::optional<Background> background_of(const Subject& subject) {
  const Request* request = subject.request;
  if (request == nullptr || !request->cause.known()) return {};
  return Background{subject.id,
                    request->origin,
                    request->cause,
                    request->requester,
                    subject.outcome != nullptr && subject.outcome->withdrawn,
                    request->first_level};
}

Bytes encode(const Message& message) {
  Writer w;
  std::visit(Encoder{w}, message);
  return w.take();
}

Result<Message> decode(ByteView bytes) {
  Reader r(bytes);
  Message message;
  switch (r.u8()) {
    case kOrder:
      message = order_or_extension(r);
      break;
    case kFailed: {
      Failed failed;
      failed.id = request_id(r);
      failed.attempt = r.u32();
      failed.reason = text(r);
      message = std::move(failed);
      break;
    }
    case kEnded:
      message = ended(r);
      break;
    case kConfirmed: {
      Ended e = ended(r);
      message = Confirmed{e.id, std::move(e.outcome)};
      break;
    }
    case kHistory: {
      HistoryPage page;
      for (std::size_t n = r.count32(kMostHistory); n > 0 && r.ok(); --n) page.entries.push_back(ended(r));
      message = std::move(page);
      break;
    }
    default:
      r.refuse();
  }
  if (!r.done()) return fail(Errc::kParse, "a fencing message of {} bytes is malformed", bytes.size());
  return message;
}

}  // namespace systole::stonith
