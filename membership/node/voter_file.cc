#include "membership/node/voter_file.h"

#include <ranges>

#include "base/stored_format.h"
#include "base/text.h"
#include "membership/wire.h"

namespace systole::membership {
namespace {

constexpr std::string_view kVoterFileHead = "systole-quorum-voters ";
constexpr Duration kRetryVoterFile = Seconds(5);

std::string voter_file_path(const std::string& directory) { return directory + "/quorum-voters"; }

struct StoredVoters {
  std::string_view cluster, uuid;
  Voters voters;
};

// Takes a number and the blank after it.
template <class Number>
bool take_field(std::string_view& text, Number& number) {
  const auto value = take_number<Number>(text);
  if (!value || (!text.empty() && !text.starts_with(' '))) return false;
  text.remove_prefix(text.empty() ? 0 : 1);
  number = *value;
  return true;
}

std::optional<StoredVoters> parse_voters(std::string_view text) {
  if (!text.starts_with(kVoterFileHead) || !text.ends_with("\nend\n")) return {};
  StoredVoters stored;
  Voters& voters = stored.voters;
  for (const std::string_view line : split<std::string_view>(text, "\n") | std::views::drop(1)) {
    const std::string_view key = line.substr(0, line.find(' '));
    std::string_view rest = line.substr(std::min(line.size(), key.size() + 1));
    std::uint32_t id = 0, votes = 0;
    if (key == "cluster") {
      stored.cluster = rest;
    } else if (key == "uuid") {
      stored.uuid = rest;
    } else if (key == "node" && take_field(rest, id) && take_field(rest, votes)) {
      voters.nodes.push_back({NodeId{id}, votes, std::string(rest)});
    } else if (key == "since" && take_field(rest, voters.view.sequence) && take_field(rest, id) &&
               take_field(rest, voters.change)) {
      voters.view.representative = NodeId{id};
    } else if (key != "end" && (key != "device" || !take_field(rest, voters.device_votes))) {
      return {};
    }
  }
  if (voters.nodes.empty() || voters.nodes.size() > kMaxNodes) return {};
  return stored;
}

}  // namespace

Result<void> VoterFile::check_format(Files& files, const std::string& directory) {
  const std::string path = voter_file_path(directory);
  const auto content = files.read(path);
  return StoredFormat{"record of the voters", 1}.check(
      path, content ? version_after(kVoterFileHead, as_text(*content)) : 0);
}

VoterFile VoterFile::load(Files& files, const std::string& directory, const ClusterConfig& config,
                          StoredCib cib, const Logger& log) {
  VoterFile file(files, voter_file_path(directory));
  const auto content = files.read(file.path_);
  if (!content && content.error().code == Errc::kNotFound) return file;
  const auto stored = content ? parse_voters(as_text(*content)) : std::nullopt;
  const std::string& uuid = config.totem.cluster_uuid;
  if (!stored)
    log.warning("{} cannot be read, so this node counts votes by corosync.conf alone until it has had quorum",
                file.path_);
  else if (cib.journal && (cib.exported || (stored->cluster == config.totem.cluster_name &&
                                            (uuid.empty() || stored->uuid == uuid))))
    file.found_ = stored->voters;
  else
    remove(files, directory);
  return file;
}

void VoterFile::remove(Files& files, const std::string& directory) {
  (void)files.remove(voter_file_path(directory));
}

Result<void> VoterFile::store(const Voters& voters, const TotemOptions& cluster) const {
  std::string text = fmt::format("{}1\ncluster {}\nuuid {}\nsince {} {} {}\ndevice {}\n", kVoterFileHead,
                                 cluster.cluster_name, cluster.cluster_uuid, voters.view.sequence,
                                 raw(voters.view.representative), voters.change, voters.device_votes);
  for (const Voters::Node& node : voters.nodes)
    text += fmt::format("node {} {} {}\n", raw(node.id), node.votes, node.name);
  return files_->write_atomic(path_, as_bytes(text + "end\n"), 0640);
}

VoterKeeper::VoterKeeper(std::optional<VoterFile> file, const ClusterConfig& config, Timers& timers,
                         Reserve::Aside aside, Logger log)
    : file_(std::move(file)),
      config_(config),
      aside_(std::move(aside)),
      log_(std::move(log)),
      stored_(file_ ? file_->found() : std::nullopt),
      retry_timer_(timers) {}

void VoterKeeper::keep(const std::optional<Voters>& voters) {
  if (std::exchange(wanted_, voters) != voters) write();
}

void VoterKeeper::write() {
  if (!file_ || !wanted_ || wanted_ == stored_ || std::exchange(writing_, true)) return;
  const auto outcome = std::make_shared<Result<void>>();
  const auto work = [outcome, file = *file_, voters = *wanted_, cluster = config_.totem] {
    *outcome = file.store(voters, cluster);
  };
  const auto then = [this, alive = alive_.watch(), outcome, voters = wanted_] {
    if (!alive) return;
    writing_ = false;
    if (!std::exchange(has_failed_, !*outcome) && has_failed_)
      log_.warning("Could not store which nodes vote: {}", outcome->error().message);
    if (has_failed_) return retry_timer_.start(kRetryVoterFile, [this] { write(); });
    stored_ = voters;
    write();
  };
  if (aside_) return aside_(work, then);
  work();
  then();
}

}  // namespace systole::membership
