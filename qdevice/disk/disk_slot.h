// One node's slot on a quorum disk: one sector of kSlotSize bytes, written whole. Pure.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"
#include "qdevice/votes/ballot.h"

namespace systole::qdevice {

inline constexpr std::size_t kSlotSize = 4096;  // A multiple of every disk's sector.

// A nodelist, and what makes it newer than another one.
struct Nodelist {
  std::uint64_t changes = 0;         // Grows with each newer one.
  std::uint64_t config_version = 0;  // The greatest that this one or one before it had.
  std::vector<NodeId> nodes;         // Ascending. Empty: none is known.
  auto operator<=>(const Nodelist&) const = default;
};

struct Slot {
  NodeLife life;
  std::uint64_t generation = 0;  // Greater with every write of a life.
  RingId ring;                   // The node's view.
  enum class Flag : std::uint8_t { kNone = 0, kBids = 1, kHolds = 2, kYields = 3 } flag = Flag::kNone;
  std::uint16_t members = 0;  // Of its ring.
  std::int64_t written = 0;   // By the node's wall clock, Unix seconds; for people.
  RingId held;                // The latest ring that the node knows to have had the vote.
  std::uint64_t term = 0;     // Grows with each new holder: the own one's of kHolds, or the latest known.
  Nodelist newest{};          // That the node knows of. Slots of older versions have none.
  bool listed = false;        // That is its own nodelist.
  bool operator==(const Slot&) const = default;
};

// The format version in a sector's magic number, "SYstQK" and two digits; 0 if it has none.
std::uint64_t slot_version(ByteView sector);

// Sealed with a digest over the content and the cluster's name.
Bytes encode(const Slot& slot, std::string_view cluster);

struct SlotRead {
  enum class State { kEmpty, kUsable, kBroken } state = State::kBroken;  // kEmpty: zeros, never written.
  Slot slot;
  std::uint64_t print = 0;  // Of the sector: another content has another one.
};
// Broken: torn, of another cluster, or of another node than `node`.
SlotRead decode(ByteView sector, std::string_view cluster, NodeId node);

}  // namespace systole::qdevice
