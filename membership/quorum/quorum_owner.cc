#include "membership/quorum/quorum_owner.h"

#include <set>

#include <fmt/ranges.h>

#include "membership/quorum/quorum_memory.h"

namespace systole::membership {
namespace {

std::string quorum_state_path(const std::string& directory, NodeId self) {
  return fmt::format("{}/quorum-{}", directory, raw(self));
}

constexpr std::string_view kOwnerHead = "systole-quorum-cluster 1\n";

std::string owner_name_text(const ClusterConfig& config) {
  return fmt::format("{}name {}\n", kOwnerHead, config.totem.cluster_name);
}

std::string owner_text(const ClusterConfig& config) {
  std::set<std::uint32_t> ids;
  for (const ConfiguredNode& node : config.nodes) ids.insert(raw(node.id));
  return fmt::format("{}uuid {}\nnodes {}\n", owner_name_text(config), config.totem.cluster_uuid,
                     fmt::join(ids, " "));
}

Result<void> set_quorum_state_aside(Files& files, const std::string& path, ByteView content,
                                    const Logger& log) {
  std::string kept = path + ".set-aside";
  for (int number = 2; files.status(kept); ++number) kept = fmt::format("{}.set-aside-{}", path, number);
  // A full disk refuses the copy, but takes new content for the file itself.
  if (!files.write_atomic(kept, content, 0640)) kept = fmt::format("this text: {}", as_text(content));
  log.warning("The quorum state was stored under another cluster_name, and is set aside as {}", kept);
  return files.write_atomic(path, as_bytes(to_text(QuorumMemory{})), 0640);
}

}  // namespace

Result<void> claim_quorum_state(Files& files, const std::string& directory, NodeId self,
                                const ClusterConfig& config, const Logger& log) {
  const std::string path = quorum_state_path(directory, self);
  const auto owner = files.read(path + ".cluster"), content = files.read(path);
  auto memory = content ? parse_quorum_memory(as_text(*content)) : std::nullopt;
  const bool differs =
      owner && as_text(*owner).starts_with(kOwnerHead) && as_text(*owner) != owner_text(config);
  if (differs && memory && *memory != QuorumMemory{}) {
    const Electorate last = memory->electorates.last();
    if (!as_text(*owner).starts_with(owner_name_text(config))) {
      if (auto kept = set_quorum_state_aside(files, path, *content, log); !kept) return kept;
    } else if (!last.electors.empty()) {
      memory->electorates.proposed.push_back({last.view, last.round + 1, last.tie_breaker, {}});
      if (auto written = files.write_atomic(path, as_bytes(to_text(*memory)), 0640); !written) return written;
    }
  }
  if (auto made = files.make_directory(directory, 0750); !made) return made;
  record_quorum_owner(files, directory, self, config, log);
  return {};
}

void record_quorum_owner(Files& files, const std::string& directory, NodeId self, const ClusterConfig& config,
                         const Logger& log) {
  const std::string path = quorum_state_path(directory, self) + ".cluster", text = owner_text(config);
  if (const auto present = files.read(path); present && as_text(*present) == text) return;
  if (auto written = files.write_atomic(path, as_bytes(text), 0640); !written)
    log.warning("Could not record which cluster the quorum state belongs to: {}", written.error().message);
}

}  // namespace systole::membership
