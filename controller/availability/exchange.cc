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

std::optional<NodeId> Exchange::recorder() const {
  const auto best = std::ranges::max_element(greetings_, {}, [](const auto& entry) {
    const Greeting& greeting = entry.second;
    return std::tuple(greeting.watching, greeting.recording, greeting.watched_ms, greeting.record_end,
                      ~raw(entry.first));
  });
  if (best == greetings_.end() || !best->second.watching) return {};
  return best->first;
}

}  // namespace systole::controller::availability
