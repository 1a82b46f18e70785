#include "qdevice/qnetd/last_votes.h"

#include <sstream>

#include "base/stored_format.h"

namespace systole::qdevice {
namespace {
constexpr const char* kEnd = "whole";  // So a file ends.

// On a line of its own. Version 1 has it after kEnd, where releases without format numbers stop reading.
constexpr std::string_view kVotesVersionPrefix = "systole-votes ";
constexpr StoredFormat kVotesFormat{"arbitrator's state file", 1};

std::uint64_t votes_version(ByteView content) {
  std::istringstream text{std::string(as_text(content))};
  for (std::string line; std::getline(text, line);)
    if (const std::uint64_t version = version_after(kVotesVersionPrefix, line); version != 0) return version;
  return 0;
}

void read_nodelist(const std::string& text, LastVote& vote) {
  std::istringstream in(text);
  for (std::uint32_t id = 0; in >> id; in.get()) vote.nodes.push_back(NodeId{id});
  in.clear();
  if (in.get() == ':') in >> vote.changed;
}
}  // namespace

LastVotes nodelists(LastVotes votes) {
  for (auto& [cluster, vote] : votes) vote.ring = {};
  return votes;
}

// A line each: the ring's sequence and representative, config_version, the nodes' ids and which change
// brought them (1,2,3,:4; older versions read no further than the ids), and the cluster's name, which may
// hold blanks.
Result<void> keep_last_votes(Files& files, const std::string& path, const LastVotes& votes) {
  if (auto made = files.make_directory(path.substr(0, path.rfind('/')), 0755); !made) return made;
  std::string text;
  for (const auto& [cluster, vote] : votes) {
    text += fmt::format("{} {} {} ", vote.ring.sequence, raw(vote.ring.representative), vote.config_version);
    for (const NodeId node : vote.nodes) text += fmt::format("{},", raw(node));
    text += fmt::format(":{} {}\n", vote.changed, cluster);
  }
  text += fmt::format("{}\n{}{}\n", kEnd, kVotesVersionPrefix, kVotesFormat.newest);
  return files.write_atomic(path, as_bytes(text), 0644);
}

Result<void> check_last_votes_format(Files& files, const std::string& path) {
  const auto content = files.read(path);
  return kVotesFormat.check(path, content ? votes_version(*content) : 0);
}

LastVotes take_last_votes(Files& files, const std::string& path, const Logger& log) {
  const auto content = files.read(path);
  if (!content && content.error().code != Errc::kNotFound)
    log.error("Could not read the saved nodelists: {}", content.error().message);
  if (!content || content->empty() || votes_version(*content) > kVotesFormat.newest) return {};
  LastVotes votes;
  std::istringstream text(std::string(content->begin(), content->end()));
  std::uint64_t sequence = 0, config_version = 0;
  std::uint32_t representative = 0;
  std::string nodes, cluster;
  while (text >> sequence >> representative >> config_version && text.get() == ' ' &&
         std::getline(text, nodes, ' ') && std::getline(text, cluster)) {
    LastVote vote{{sequence, NodeId{representative}}, config_version, {}};
    read_nodelist(nodes, vote);
    // Older versions wrote clusters without nodes, if they had refused them.
    if (!vote.nodes.empty()) votes[cluster] = std::move(vote);
  }
  text.clear();
  std::string rest;
  text >> rest;
  if (rest != kEnd) votes.clear();
  auto kept = keep_last_votes(files, path, nodelists(votes));
  // Out of date once this life has voted: a full disk has room again for as much as that took.
  if (!kept && files.remove(path)) kept = keep_last_votes(files, path, nodelists(votes));
  if (!kept) log.error("Could not update the state file; discarding saved votes: {}", kept.error().message);
  return kept ? votes : nodelists(std::move(votes));
}

}  // namespace systole::qdevice
