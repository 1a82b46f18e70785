// A node has one key, and a member accepts up to two. Throughout, every member accepts the key of every node.
//
// Keys travel only over ssh. A node's own connection proves no more than that its peer has the old key.
#include "cli/crm/bootstrap/keys/key_rotation.h"

#include <algorithm>
#include <set>

#include "admin/findings/host/remote_keys.h"
#include "cli/crm/bootstrap/live_cluster.h"
#include "cli/tool/output.h"
#include "ipc/systole.pb.h"
#include "lrmd/remote_keys.h"

namespace systole::crm::bootstrap {
namespace {

constexpr Duration kRenewalLimit = Seconds(300);

Result<lrmd::KeyFile> parse_shared(const std::string& content) {
  auto key = lrmd::KeyFile::parse(Bytes(content.begin(), content.end()));
  if (key && !key->is_shared()) return fail(Errc::kParse, "it is the key of one remote node");
  return key;
}

// A member or a node, reached over ssh.
struct KeyHolder {
  std::string name;  // As a node of the cluster.
  Machine* machine = nullptr;
  std::string path;
  FileContent key{};

  Result<void> write(const char* ending, const FileContent& content) const {
    return machine->host->write_remote_key(path + ending, content, path);
  }
};

class KeyRotation {
 public:
  KeyRotation(Operation& op, const KeyedCluster& cluster) : op_(op), cluster_(cluster) {}

  // Changes nothing.
  Result<void> prepare(const std::vector<std::string>& withdrawn) {
    const auto live = op_.local().and_then([&](Machine* here) { return open_cluster(op_, *here); });
    if (!live) return fail(live.error());
    if (!live->daemon.quorate) return fail(Errc::kNoQuorum, "The cluster has no quorum");
    const auto answer = ask(false);
    if (!answer) return fail(answer.error());
    return check_keys_work(*answer)
        .and_then([&] { return reach_members(*live, answer->remote_keys()); })
        .and_then([&] { return reach_nodes(withdrawn); });
  }

  Result<void> run() {
    // Its key may be the one that has leaked since, so a fresh one follows.
    if (unfinished_) {
      op_.info("Completing an earlier rotation first");
      if (auto done = change_to(*unfinished_); !done) return done;
    }
    return op_.environment().random_bytes(kSharedRemoteKeySize).and_then([&](const std::string& fresh) {
      return change_to(fresh);
    });
  }

  const std::set<std::string>& left_out() const { return left_out_; }

 private:
  // Error also if a member has not answered.
  Result<ipc::Response> ask(bool renew) const {
    auto answer = cluster_.keys(renew);
    if (!answer) return answer;
    for (const ipc::NodeAnswer& member : answer->answers()) {
      if (member.state() != ipc::NodeAnswer::DONE)
        return fail(
            Errc::kUnavailable,
            "Every member needs the new key, and {0} would not get it: {1}. Start it, or remove it with: "
            "crm cluster remove {0}",
            member.node(), cli::printable(member.message()));
    }
    return answer;
  }

  // A replica with a wrong key is no obstacle, because it gets a new one whatever it has.
  static Result<void> check_keys_work(ipc::Response answer) {
    auto& nodes = *answer.mutable_remote_keys()->mutable_nodes();
    nodes.erase(std::remove_if(nodes.begin(), nodes.end(),
                               [](const auto& node) { return !node.replica_host().empty(); }),
                nodes.end());
    for (const cli::Finding& finding : cli::remote_key_findings(answer))
      if (finding.grade != cli::Finding::Grade::kGood && !finding.object.empty())
        return fail(Errc::kInvalidConfig, "{}", finding.sentence());
    return {};
  }

  Result<void> reach_members(const LiveCluster& live, const ipc::RemoteKeys& report) {
    for (const ConfiguredNode& node : live.conf.config().nodes) {
      const auto reported = std::ranges::find(report.members(), node.name, &ipc::RemoteKeys::Member::name);
      if (reported == report.members().end())
        return fail(Errc::kInvalidConfig, "corosync.conf has the node {}, which the running cluster lacks",
                    node.name);
      const auto machine = op_.reach(live.conf, node);
      if (!machine) return fail(machine.error());
      if (auto read = read_member(members_.emplace_back(KeyHolder{node.name, *machine, reported->path()}));
          !read)
        return read;
    }
    if (valid_.size() <= 2) return {};
    return fail(
        Errc::kConflict,
        "The members have {0} different keys in {1}, {1}.next and {1}.old, and a rotation leaves at most "
        "two. Remove the files that no node needs",
        valid_.size(), members_.front().path);
  }

  Result<void> read_member(KeyHolder& member) {
    FileContent next, old;
    for (const auto& [ending, content] : {std::pair("", &member.key), std::pair(lrmd::kNextKeyEnding, &next),
                                          std::pair(lrmd::kOldKeyEnding, &old)}) {
      auto read = member.machine->host->read(member.path + ending);
      if (!read) return fail(read.error());
      if (!*read) continue;
      if (const auto key = parse_shared(**read); !key)
        return fail(Errc::kInvalidConfig, "{}{} on {} cannot be used: {}", member.path, ending, member.name,
                    key.error().message);
      valid_.insert(**read);
      *content = std::move(*read);
    }
    if (!member.key) return fail(Errc::kNotFound, "{} is missing on {}", member.path, member.name);
    // A member loses its next key only after that has become its first one.
    if (next || (old && !unfinished_)) unfinished_ = next ? next : member.key;
    return {};
  }

  Result<void> reach_nodes(const std::vector<std::string>& withdrawn) {
    const auto nodes = cluster_.nodes();
    if (!nodes) return fail(nodes.error());
    for (const std::string& name : withdrawn)
      if (std::ranges::count(*nodes, name, &KeyedNode::name) == 0)
        return fail(Errc::kNotFound,
                    "There is no remote node, guest or replica {}. To withdraw the key of a deleted one, use "
                    "--remote",
                    cli::printable(name));
    for (const KeyedNode& node : *nodes) {
      if (node.address.empty()) continue;
      if (node.stopped && !node.online && std::ranges::count(withdrawn, node.name) > 0) {
        left_out_.insert(node.name);
      } else if (const auto reached = reach_node(node); !reached) {
        return fail(
            reached.error().code,
            "{0}\n{1} could not connect without a new key. To go on without it, stop its resource and add "
            "--withdraw {1}",
            reached.error().message, node.name);
      }
    }
    return {};
  }

  // Its present key shows that ssh has led to the right host and the right file.
  Result<void> reach_node(const KeyedNode& node) {
    const auto machine = op_.reach(node.address);
    if (!machine) return fail(machine.error());
    const auto path = (*machine)->host->remote_key_path();
    if (!path) return fail(path.error());
    const auto key = (*machine)->host->read(*path);
    if (!key) return fail(key.error());
    if (std::ranges::none_of(valid_,
                             [&](const std::string& shared) { return own_file(shared, node.name) == *key; }))
      return fail(Errc::kInvalidConfig, "{} on {} is not the key of {}", *path, (*machine)->name(),
                  node.name);
    nodes_.push_back({node.name, *machine, *path});
    return {};
  }

  static std::string own_file(const std::string& shared, const std::string& node) {
    return parse_shared(shared).value().own_file(node);
  }

  Result<void> change_to(const std::string& key) {
    return add_to_members(key)
        .and_then([&] { return check_members_accept(key); })
        .and_then([&] { return make_first(key); })
        .and_then([&] { return hand_out(key); })
        .and_then([&] { return renew_connections(); })
        .and_then([&] { return drop_old(); })
        // One may have been opened with the old key until that was gone.
        .and_then([&] { return renew_connections(); });
  }

  Result<void> add_to_members(const std::string& key) {
    if (auto going = op_.step("Giving the members the new key beside the old one"); !going) return going;
    for (const KeyHolder& member : members_)
      if (member.key != key)
        if (auto written = member.write(lrmd::kNextKeyEnding, key); !written) return written;
    return {};
  }

  // The daemons do not run as root, so they may be unable to read what was written.
  Result<void> check_members_accept(const std::string& key) const {
    const auto answer = ask(false);
    if (!answer) return fail(answer.error());
    for (const ipc::RemoteKeys::Member& reported : answer->remote_keys().members()) {
      const auto member = std::ranges::find(members_, reported.name(), &KeyHolder::name);
      if (member == members_.end()) return fail(Errc::kConflict, "{} has joined meanwhile", reported.name());
      if (member->key != key && reported.keys_size() < 2)
        return fail(Errc::kDenied, "The daemon on {} cannot read {}{}", member->name, member->path,
                    lrmd::kNextKeyEnding);
    }
    return {};
  }

  Result<void> make_first(const std::string& key) {
    if (auto going = op_.step("Making it the key from which the members derive others"); !going) return going;
    for (KeyHolder& member : members_) {
      if (member.key != key) {
        auto written =
            member.write(lrmd::kOldKeyEnding, member.key).and_then([&] { return member.write("", key); });
        if (!written) return written;
        member.key = key;
      }
      if (auto removed = member.write(lrmd::kNextKeyEnding, std::nullopt); !removed) return removed;
    }
    return {};
  }

  Result<void> hand_out(const std::string& key) {
    for (const KeyHolder& node : nodes_) {
      auto given =
          op_.step(fmt::format("Giving {} its new key", node.name))
              .and_then([&] { return node.write("", own_file(key, node.name)); })
              .and_then([&] { return node.machine->host->renew_replica_keys(node.path, node.name); });
      if (!given) return given;
    }
    for (const KeyHolder& member : members_)
      if (auto given = member.machine->host->renew_replica_keys(member.path, member.name); !given)
        return given;
    return {};
  }

  // What keeps the old key in use. Empty: nothing does.
  Result<std::string> obstacle(const ipc::RemoteKeys& report) const {
    const auto nodes = cluster_.nodes();
    if (!nodes) return fail(nodes.error());
    const std::uint64_t key = report.members(0).keys().empty() ? 0 : report.members(0).keys(0);
    for (const ipc::RemoteKeys::Member& member : report.members())
      if (member.keys().empty() || member.keys(0) != key)
        return fail(Errc::kConflict, "The key on {} was changed meanwhile", member.name());
    for (const KeyedNode& node : *nodes) {
      if (!node.address.empty() && !left_out_.contains(node.name) &&
          std::ranges::count(nodes_, node.name, &KeyHolder::name) == 0)
        return fail(Errc::kConflict, "The node {} was added meanwhile", node.name);
      if (node.online && std::ranges::count(report.nodes(), node.name, &ipc::RemoteKeys::Node::name) == 0)
        return fmt::format("No member is connected to {} at present", node.name);
    }
    for (const ipc::RemoteKeys::Node& node : report.nodes()) {
      if (node.accepts() != key)
        return fmt::format("{} does not accept its new key{}", node.name(),
                           node.replica_host().empty() ? "" : ". Restart its bundle");
      if (node.connected_with() != key)
        return fmt::format("{} keeps the connection with its old key while an action runs there",
                           node.name());
    }
    return "";
  }

  Result<void> renew_connections() {
    std::string last;
    auto renewed = op_.wait_for("all connections to use the new keys", kRenewalLimit, [&] {
      return ask(true)
          .and_then([&](const ipc::Response& answer) { return obstacle(answer.remote_keys()); })
          .transform([&](const std::string& found) { return (last = found).empty(); });
    });
    if (renewed || renewed.error().code != Errc::kTimeout || last.empty()) return renewed;
    return fail(Errc::kTimeout, "{}. {}", renewed.error().message, last);
  }

  Result<void> drop_old() {
    if (auto going = op_.step("Removing the old key from the members"); !going) return going;
    for (const KeyHolder& member : members_)
      if (auto removed = member.write(lrmd::kOldKeyEnding, std::nullopt); !removed) return removed;
    return {};
  }

  Operation& op_;
  const KeyedCluster& cluster_;
  std::vector<KeyHolder> members_, nodes_;
  std::set<std::string> valid_;     // The shared keys that the members had at the beginning.
  FileContent unfinished_;          // The new key of a rotation that was interrupted.
  std::set<std::string> left_out_;  // Nodes that get no key.
};

}  // namespace

Result<void> rotate_remote_key(Operation& op, const KeyedCluster& cluster,
                               const std::vector<std::string>& withdrawn) {
  KeyRotation rotation(op, cluster);
  if (const auto ready = rotation.prepare(withdrawn); !ready)
    return fail(ready.error().code, "{}\nNo key was changed.", ready.error().message);
  if (const auto done = rotation.run(); !done)
    return fail(done.error().code,
                "{}\nEvery member can still connect to every node, but the old keys may still be valid. Run "
                "the command again.",
                done.error().message);
  op.info("The members and the remote nodes have new keys, and no earlier one is valid");
  for (const std::string& name : rotation.left_out())
    op.warn(
        fmt::format("{0} has no valid key. Before you start it, give it what this prints on a member: "
                    "systole-remote --print-key {0}",
                    name));
  return {};
}

}  // namespace systole::crm::bootstrap
