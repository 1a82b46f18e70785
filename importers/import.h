// Translates another cluster manager's files into crm text and a corosync.conf. It only reads files.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "balancer/config/system.h"
#include "base/result.h"

namespace systole::importers {

enum class Format { kKeepalived, kHeartbeat, kCman };

struct Node {
  std::string name;
  std::vector<std::string> addresses;  // One for each link. None: the name is resolved.
  unsigned id = 0;                     // 0: the next free one.
  unsigned votes = 1;
};

// "n1,n2" or "n1=192.0.2.1+198.51.100.1,n2=...". Error: kInvalidArgument.
Result<std::vector<Node>> parse_nodes(std::string_view text);

struct Request {
  Format format = Format::kKeepalived;
  std::vector<std::string> files;
  std::vector<Node> nodes;  // Of --nodes.
  std::string directory;    // The working directory, for the paths that are written into resources.
  // The parameters that a fence agent takes on this host. Nothing, or no function: they are not known.
  std::function<std::optional<std::set<std::string>>(const std::string& agent)> fence_parameters = {};
  // The addresses of an interface of this host, with their prefixes. No function: they are not known.
  std::function<std::vector<balancer::Network>(const std::string& interface)> interface_addresses = {};
  bool cluster_fences = false;  // This host's cluster has fencing, which the result must not switch off.
};

// Something in the files that the result does not express in the same way.
struct Report {
  enum class Kind {
    kError,    // The result would not work.
    kWarning,  // The behaviour differs, or the administrator has to act.
    kNote,     // Nothing to do: Systole does not need the setting.
  };
  Kind kind = Kind::kWarning;
  std::string place;  // "FILE:LINE", or "FILE".
  std::string message;

  auto operator<=>(const Report&) const = default;
};

// The votes that corosync.conf gives.
struct Quorum {
  std::vector<Node> nodes;
  unsigned expected_votes = 0, device_votes = 0;
  bool two_node = false;
};

struct Imported {
  std::string configuration;  // For `crm configure load update`.
  std::string corosync_conf;  // Empty if no nodes are known.
  std::vector<Report> reports;
  Quorum quorum;
  // The attributes that agents set on a node where all is well, and that location rules ask for.
  std::map<std::string, std::string> healthy_attributes;
  bool needs_present_fencing = false;  // It has no device, and leaves fencing on.

  bool has_errors() const { return std::ranges::count(reports, Report::Kind::kError, &Report::kind) > 0; }
};

// Error: kInvalidConfig with file and line, for a file that cannot be read or has a syntax error.
Result<Imported> import_files(const Request& request, const balancer::System& system);

}  // namespace systole::importers
