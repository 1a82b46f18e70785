// QuorumMemory: what a node must still know of quorum when it starts again: else nodes that were lost could
// start together and make up a quorum by votes that no longer decide.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "membership/quorum/electorate.h"

namespace systole::membership {

struct QuorumMemory {
  unsigned expected_votes = 0;  // expected_votes_tracking: the most ever seen.
  Electorates electorates;      // The configured one is not written.
  unsigned listed_votes = 0;    // expected_votes_tracking: those of the nodelist then; 0: not known.
  bool operator==(const QuorumMemory&) const = default;
};

std::string to_text(const QuorumMemory& memory);
// Nothing when it is damaged.
std::optional<QuorumMemory> parse_quorum_memory(std::string_view text);

}  // namespace systole::membership
