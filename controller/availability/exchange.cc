#include "controller/availability/exchange.h"

#include <algorithm>
#include <tuple>

#include "base/codec.h"

namespace systole::controller::availability {

Bytes encode(const Greeting& greeting) {
  Writer out;
  out.ring(greeting.view).u8(greeting.watching ? 1 : 0).u8(greeting.recording ? 1 : 0);
  out.i64(greeting.watched_ms).i64(greeting.record_end);
  out.u32(static_cast<std::uint32_t>(greeting.digests.size()));
  for (const auto& [key, digest] : greeting.digests) out.i64(key).u64(digest);
  return out.take();
}

// Later versions may append fields.
std::optional<Greeting> decode_greeting(ByteView bytes) {
  Reader in(bytes);
  Greeting greeting{in.ring(), in.boolean(), in.boolean(), in.i64(), in.i64(), {}};
  for (std::size_t n = in.count32(bytes.size()); n > 0 && in.ok(); --n) {
    const std::int64_t key = in.i64();
    greeting.digests[key] = in.u64();
  }
  if (!in.ok()) return {};
  return greeting;
}

void Exchange::add(NodeId sender, Greeting greeting) {
  std::erase_if(greetings_, [sender](const auto& entry) { return entry.first == sender; });
  greetings_.emplace_back(sender, std::move(greeting));
}

std::optional<NodeId> Exchange::recorder() const {
  const auto best = std::ranges::max_element(greetings_, {}, [](const auto& entry) {
    const Greeting& greeting = entry.second;
    return std::tuple(greeting.watching, greeting.recording, greeting.watched_ms, greeting.record_end,
                      ~raw(entry.first));
  });
  if (best == greetings_.end() || !best->second.watching) return {};
  return best->first;
}

std::vector<std::int64_t> Exchange::parts_to_send(NodeId self) const {
  std::vector<std::int64_t> keys;
  const auto own =
      std::ranges::find_if(greetings_, [self](const auto& entry) { return entry.first == self; });
  if (own == greetings_.end()) return keys;
  for (const auto& part : own->second.digests) {
    const auto has_same = [&part](const auto& entry) {
      const auto theirs = entry.second.digests.find(part.first);
      return theirs != entry.second.digests.end() && theirs->second == part.second;
    };
    if (!std::ranges::all_of(greetings_, has_same) && std::ranges::find_if(greetings_, has_same) == own)
      keys.push_back(part.first);
  }
  return keys;
}

}  // namespace systole::controller::availability
