// ConfFile: the text of a corosync.conf with its parsed form. Edits keep comments and unrelated options.
#pragma once

#include <string>

#include "base/result.h"
#include "membership/config/config.h"

namespace systole::crm::bootstrap {

using membership::ConfiguredNode;

// The values as corosync.conf has them; the file's parser checks them. Empty: the value was not given.
struct ArbitratorChoice {
  std::string host, port = {}, algorithm = {}, tie_breaker = {}, tls = {};
  std::vector<std::string> heuristics = {};  // Commands.
  std::string heuristics_mode = {};
};

inline constexpr const char* kNoArbitratorOverCorosync =
    "Over Corosync, the quorum device is corosync-qdevice, which this command does not manage. Set it up as "
    "corosync-qdevice(8) says";

class ConfFile {
 public:
  static Result<ConfFile> parse(std::string text);
  // The file of a new cluster with one node.
  static Result<ConfFile> create(const std::string& cluster, const ConfiguredNode& first, bool ipv6,
                                 membership::Provider provider = membership::Provider::kRing,
                                 std::optional<Milliseconds> token = {});

  const std::string& text() const { return text_; }
  const membership::ClusterConfig& config() const { return config_; }
  bool over_corosync() const { return config_.provider == membership::Provider::kCorosync; }
  // True if all nodes have loopback addresses, as in the sample file of Debian's corosync package.
  bool is_sample() const;

  // These four return the file unchanged if there is nothing to do. Otherwise they also adjust two_node,
  // expected_votes and config_version.
  Result<ConfFile> with_node(const ConfiguredNode& node) const;
  // `allow_two_node` is false while one of the two remaining nodes is down and will be removed next.
  Result<ConfFile> without_node(const std::string& name, bool allow_two_node = true) const;
  // In place of the file's quorum device. Its options stay unless `choice` gives others, except for the port
  // of another host.
  Result<ConfFile> with_arbitrator(const ArbitratorChoice& choice) const;
  Result<ConfFile> without_quorum_device() const;

 private:
  ConfFile(std::string text, membership::ClusterConfig config)
      : text_(std::move(text)), config_(std::move(config)) {}

  std::string text_;
  membership::ClusterConfig config_;
};

// `addresses` are a node's, by link number. Any link may have been removed, also link 0.
std::vector<std::string> addresses_in_use(std::vector<std::string> addresses);
unsigned first_link(const ConfiguredNode& node);
bool is_ipv6(std::string_view address);
// Letters, digits, '.', '-' and '_', starting with a letter or digit: safe in corosync.conf and as an
// argument.
bool is_plain_name(std::string_view name);
bool is_host_name_or_address(std::string_view text);

}  // namespace systole::crm::bootstrap
