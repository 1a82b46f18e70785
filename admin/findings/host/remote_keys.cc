#include "admin/findings/host/remote_keys.h"

#include <fmt/format.h>

#include "admin/findings/host/copy_command.h"
#include "base/shell_quoted.h"
#include "ipc/systole.pb.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

constexpr Seconds kKeyCheckTime{8};
constexpr const char* kRotateRemoteKey = "crm cluster rotate-key --remote";

Finding key_finding(Finding::Grade grade, const std::string& node, const std::string& text,
                    const std::string& remedy) {
  return {grade, "keys", printable(text), printable(remedy), Finding::Kind::kRemoteKey, node};
}

Finding unchecked_keys(const std::string& node, const std::string& why, const std::string& remedy) {
  return key_finding(Finding::Grade::kNote, node, "the keys of remote nodes were not all checked: " + why,
                     remedy);
}

class KeyComparison {
 public:
  using Member = ipc::RemoteKeys::Member;
  using Node = ipc::RemoteKeys::Node;

  explicit KeyComparison(const ipc::RemoteKeys& report) : report_(report) {
    for (const Member& member : report.members()) {
      if (member.keys().empty()) continue;
      rotating_ = rotating_ || member.keys_size() > 1;
      if (model_ == nullptr || merit(member) > merit(*model_)) model_ = &member;
    }
  }

  Findings findings() const {
    Findings findings;
    for (const Member& member : report_.members())
      if (auto found = of_member(member)) findings.push_back(std::move(*found));
    const bool members_agree = findings.empty();
    for (const Node& node : report_.nodes())
      if (auto found = of_node(node, members_agree)) findings.push_back(std::move(*found));
    if (rotating_)
      findings.push_back(
          key_finding(Finding::Grade::kNote, "",
                      "a rotation of the key for remote nodes has not ended, so the old keys are still valid",
                      fmt::format("unless it is under way, run again: {}", kRotateRemoteKey)));
    return findings;
  }

 private:
  static bool has(const Member& member, std::uint64_t key) {
    return std::ranges::count(member.keys(), key) > 0;
  }

  std::vector<std::string> nodes_beyond(const Member& member) const {
    std::vector<std::string> names;
    for (const Node& node : report_.nodes()) {
      const bool has_refused = node.holder() == member.name() && !node.problem().empty();
      if (node.accepts() != 0 ? !has(member, node.accepts()) : has_refused) names.push_back(node.name());
    }
    return names;
  }

  // The right key is the one that the most nodes accept, and then the one that the most members have.
  std::pair<std::ptrdiff_t, std::ptrdiff_t> merit(const Member& member) const {
    return {-std::ssize(nodes_beyond(member)),
            std::ranges::count_if(report_.members(),
                                  [&](const Member& other) { return has(other, member.keys(0)); })};
  }

  // A replica's key comes from its host's first key, so all members need that of each right member.
  bool lacks_a_key(const Member& member) const {
    const auto is_lacking = [&](std::uint64_t key) { return key != 0 && !has(member, key); };
    return std::ranges::any_of(report_.nodes(), is_lacking, &Node::accepts) ||
           std::ranges::any_of(report_.members(), [&](const Member& other) {
             return has(other, model_->keys(0)) && is_lacking(other.keys(0));
           });
  }

  std::string remedy_for(const Member& member) const {
    if (model_ == nullptr) return "restore it, or give the nodes new keys with: crm cluster add-remote";
    if (model_ == &member || rotating_)
      return fmt::format("give all members the same {0}, {0}.next and {0}.old, and then run: {1}",
                         model_->path(), kRotateRemoteKey);
    return fmt::format("run on {}: {}", model_->name(), copy_command(model_->path(), member.name()));
  }

  std::optional<Finding> of_member(const Member& member) const {
    if (member.keys().empty())
      return key_finding(Finding::Grade::kWrong, member.name(),
                         fmt::format("{} has no key for remote nodes: {}", member.name(), member.problem()),
                         remedy_for(member));
    if (!lacks_a_key(member)) return std::nullopt;
    const std::vector<std::string> nodes = nodes_beyond(member);
    const std::string subject =
        model_ == &member
            ? fmt::format("{} lacks a key for remote nodes that another member has", member.name())
            : fmt::format("{} has another key for remote nodes than {}", member.name(), model_->name());
    return key_finding(
        Finding::Grade::kWrong, member.name(),
        nodes.empty() ? subject
                      : fmt::format("{}, so it cannot connect to {}. A node whose connection moves there is "
                                    "fenced or restarted",
                                    subject, fmt::join(nodes, ", ")),
        remedy_for(member));
  }

  static std::string remedy_for(const Node& node, bool members_agree) {
    if (!members_agree) return "first give all members the same key";
    if (!node.replica_host().empty())
      return fmt::format("if its host {} has the right key, run: {}", node.replica_host(), kRotateRemoteKey);
    return fmt::format("put into its key file what this prints on a member: systole-remote --print-key {}",
                       shell_quoted(node.name()));
  }

  static std::optional<Finding> of_node(const Node& node, bool members_agree) {
    if (node.accepts() != 0) return std::nullopt;
    if (node.problem().empty())
      return unchecked_keys(
          node.name(), fmt::format("{} did not answer a new connection from {}", node.name(), node.holder()),
          "check the node's load and its firewall");
    return key_finding(
        Finding::Grade::kWrong, node.name(),
        fmt::format("{} would be fenced or restarted at the next move of its connection, because "
                    "{} cannot connect to it again: {}",
                    node.name(), node.holder(), node.problem()),
        remedy_for(node, members_agree));
  }

  const ipc::RemoteKeys& report_;
  const Member* model_ = nullptr;  // The member whose key counts as right. Null: none has a key.
  bool rotating_ = false;
};

}  // namespace

Result<ipc::Response> ask_for_remote_keys(Session& session, bool renew) {
  ipc::Request request;
  request.mutable_control()->set_kind(renew ? ipc::ControlRequest::RENEW_CONNECTIONS
                                            : ipc::ControlRequest::CHECK_REMOTE_KEYS);
  return session.ask_daemon(request, kKeyCheckTime);
}

Findings remote_key_findings(const ipc::Response& answer) {
  Findings findings = KeyComparison(answer.remote_keys()).findings();
  for (const ipc::NodeAnswer& member : answer.answers()) {
    if (member.state() == ipc::NodeAnswer::FAILED)
      findings.push_back(unchecked_keys(member.node(), fmt::format("{}: {}", member.node(), member.message()),
                                        "run this again when it answers"));
  }
  if (findings.empty())
    findings.push_back({Finding::Grade::kGood, "keys",
                        "the members have the same key for remote nodes, and each connected node accepts it",
                        ""});
  return findings;
}

Findings remote_key_findings(Session& session, const pengine::ClusterStatus& status) {
  const auto is_remote = [](const pengine::NodeStatus& node) {
    return node.kind != pengine::NodeStatus::Kind::kMember;
  };
  if (std::ranges::none_of(status.nodes, is_remote)) return {};
  const auto answer = ask_for_remote_keys(session);
  if (!answer) return {unchecked_keys("", answer.error().message, "run this as root on a member")};
  // Such as after an import, whose remote nodes are stopped until they have got their keys.
  const bool none_in_use =
      std::ranges::none_of(status.nodes, [&](const auto& node) { return is_remote(node) && node.online; }) &&
      std::ranges::all_of(answer->remote_keys().members(),
                          [](const auto& each) { return each.keys().empty(); });
  Findings findings = remote_key_findings(*answer);
  if (none_in_use)
    for (Finding& each : findings) each.grade = std::min(each.grade, Finding::Grade::kNote);
  return findings;
}

}  // namespace systole::cli
