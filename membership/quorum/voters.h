// The configured nodes and votes under which a node last had quorum. Pure.
//
// A corosync.conf that lacks running nodes can give a single node quorum. So a view in which no member's
// file lists the voters that are remembered also needs a majority of the remembered votes.
// Each member brings its record into the view, and all go by the same one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"

namespace systole::membership {

struct ClusterConfig;

struct Voters {
  struct Node {
    NodeId id{};
    std::uint32_t votes = 1;
    std::string name;
    bool operator==(const Node&) const = default;
  };
  std::vector<Node> nodes;  // Ascending by id.
  std::uint32_t device_votes = 0;
  // The view in which they were first remembered, and the number of that change within the view.
  RingId view{};
  std::uint32_t change = 0;

  bool operator==(const Voters&) const = default;
  std::uint32_t digest() const;  // Of the ids and votes.
};

// What one member brings into a view.
struct VoterFacts {
  std::uint32_t listed = 0;  // Voters::digest() of its corosync.conf.
  std::uint32_t name = 0;    // A digest of its name. A new address can give a node another id.
  std::optional<Voters> remembered;
  bool operator==(const VoterFacts&) const = default;
};

// The same of all members.
class ViewVoters {
 public:
  // In the order of the members. The record of one with quorum counts before others, and then the newest.
  // Returns whether it is this member's so far.
  bool add(const VoterFacts& member, bool quorate);

 private:
  friend class VoterMemory;
  std::vector<std::uint32_t> lists_, names_;
  std::optional<Voters> remembered_;
  bool of_quorate_ = false;
};

class VoterMemory {
 public:
  VoterMemory() = default;  // It requires nothing, as with a test of other rules.
  VoterMemory(NodeId self, std::optional<Voters> stored) : self_(self), own_record_(std::move(stored)) {}

  void configure(const ClusterConfig& config);  // This node's own file.
  VoterFacts facts() const { return {listed_.digest(), name_, own_record_}; }
  const std::optional<Voters>& record() const { return own_record_; }  // For the next start.

  // `voters` is null if a member has a release that does not tell them.
  void enter(const RingId& view, std::vector<NodeId> members, const ViewVoters* voters);

  struct Shortfall {
    unsigned expected = 0, threshold = 0;
    std::vector<std::string> absent;
  };
  // Nothing if the view has enough of the remembered votes, or needs none. `counted`: its votes by the files.
  std::optional<Shortfall> shortfall(bool device_casts, unsigned counted) const;

  void note_quorum();
  // All members have reloaded the file that configure() was given. `had_quorum`: before that.
  void note_reload(bool had_quorum);
  void forget();  // An administrator says that the members may go on by their file, if they have the same.

 private:
  bool all_list(const Voters& voters) const;
  void remember_listed();

  NodeId self_{};
  Voters listed_;
  std::uint32_t name_ = 0;
  std::optional<Voters> own_record_;

  RingId view_{};
  std::vector<NodeId> members_;
  ViewVoters told_;
  std::uint32_t changes_ = 0;
};

}  // namespace systole::membership
