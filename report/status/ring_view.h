// What `systole ring` shows: the ring as this node sees it. Pure: the daemon's answer in, text or a tree out.
// Names and addresses are made safe for where they go.
#pragma once

#include <pugixml.hpp>
#include <string>

#include "report/status/cluster_info.h"

namespace systole::cli {

struct RingSample {
  ClusterInfo info;
  WallTime at{};
};

// `before`: an earlier sample of the same daemon, for rates; may be null. `columns`: of the terminal, into
// which it is made to fit by breaking lines and leaving columns of the links out; 0: as wide as it gets.
std::string ring_text(const RingSample& now, const RingSample* before = nullptr, std::size_t columns = 0);
// <ring> below `parent`; times in microseconds (*_us) or milliseconds (*_ms), loss in percent.
void add_ring_tree(pugi::xml_node parent, const ClusterInfo& info);

// Fails if `info` shows a ring, quorum or links from before Corosync fell silent. A daemon that waits for
// Corosync to start shows none of them.
Result<void> check_ring_is_current(const ClusterInfo& info);

// Why frames are refused, for a person: what is so, and what to do about it.
struct RefusalWords {
  const char* what;
  const char* remedy;
};
RefusalWords refusal_words(std::string_view reason);
// After corosync.conf was read again: the configured nodes that are not in the ring, and what to do for them.
// Empty: all took part.
std::string reload_missed(const ClusterInfo& info);
std::string levels_text(ClusterInfo::Levels levels);  // "level 2", "levels 1 to 2"
std::string view_id(const ClusterInfo& info);  // "45.1": sequence and representative, as the log has it.
std::string node_name(const ClusterInfo& info,
                      std::uint32_t id);  // "beta (2)"; "node 7" of one not configured.

}  // namespace systole::cli
