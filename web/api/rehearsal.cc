#include "web/api/rehearsal.h"

#include <algorithm>

#include "admin/edit/configuration.h"
#include "admin/language/xml.h"
#include "admin/session/document_session.h"
#include "cib/document/fail_counts.h"
#include "ipc/systole.pb.h"
#include "pengine/analysis/whatif_events.h"
#include "report/status/cluster_view_parts.h"

namespace systole::web {
namespace {

constexpr int kPatchAttempts = 100;

// Sorts the shell's messages by their prefixes. Each arrives in one piece.
class MessageSorter : public cli::Console {
 public:
  std::vector<std::string> errors, warnings, notes;

  void out(std::string_view text) override { keep(text, "INFO: ", notes); }
  void err(std::string_view text) override {
    keep(text, "ERROR: ", errors);
    keep(text, "WARNING: ", warnings);
  }
  void flush() override {}
  Result<void> redirect(const std::string&) override {
    return fail(Errc::kUnsupported, "There is no file to write to");
  }
  Result<std::string> input() override { return fail(Errc::kUnsupported, "There is no standard input"); }
  bool terminal() const override { return false; }
  bool colour() const override { return false; }

 private:
  static void keep(std::string_view text, std::string_view prefix, std::vector<std::string>& list) {
    if (!text.starts_with(prefix)) return;
    std::string message(text.substr(prefix.size(), text.size() - prefix.size() - 1));
    std::ranges::replace(message, '\n', ' ');
    // The console does not offer that option.
    if (constexpr std::string_view kAdvice = ", or --force"; message.ends_with(kAdvice))
      message.resize(message.size() - kAdvice.size());
    list.push_back(std::move(message));
  }
};

bool is_within(const cib::Document& document, const std::string& history_id, const std::string& wanted) {
  const std::string id = history_id.substr(0, history_id.find(':'));
  if (wanted.empty() || id == wanted || history_id == wanted) return true;
  for (auto resource = crm::Configuration(document.root()).find_resource(id); resource;
       resource = resource.parent())
    if (crm::is_resource(resource) && crm::attr(resource, "id") == wanted) return true;
  return false;
}

// The cluster erases the whole history of a failed resource and probes it again. To plan what follows, the
// probe is assumed to find the resource as its last good operation left it, or stopped if there was none.
void forget_failures(cib::Document& document, const cli::Cleanup& what, WallTime now) {
  for (const pengine::FailureStatus& failure : pengine::cluster_status(document, local_time(now)).failures) {
    if ((!what.node.empty() && failure.node != what.node) ||
        !is_within(document, failure.resource, what.resource))
      continue;
    const pugi::xml_node entry = cli::failure_entry(document, failure);
    pugi::xml_node history = entry.parent();
    const std::string call(crm::attr(entry, "call-id"));
    for (const pugi::xml_node operation : crm::elements(history))
      if (crm::attr(operation, "call-id") == call) history.remove_child(operation);
    if (!history.find_child_by_attribute("lrm_rsc_op", "interval", "0"))
      history.parent().remove_child(history);
  }
}

// Removes the transient attributes of a node, or of all, whose names `matches`.
void remove_attributes(cib::Document& document, const std::string& node,
                       const std::function<bool(std::string_view)>& matches) {
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    if (!node.empty() && crm::attr(state, "uname") != node) continue;
    for (pugi::xml_node set : state.child("transient_attributes").children())
      for (const pugi::xml_node pair : crm::elements(set))
        if (matches(crm::attr(pair, "name"))) set.remove_child(pair);
  }
}

void forget_fail_counts(cib::Document& document, const cli::Cleanup& what) {
  remove_attributes(document, what.node, [&](std::string_view name) {
    for (const std::string_view prefix : {cib::kFailCount, cib::kLastFailure})
      if (name.starts_with(prefix))
        return is_within(document, std::string(name.substr(prefix.size(), name.rfind('#') - prefix.size())),
                         what.resource);
    return false;
  });
}

}  // namespace

// What it does not override fails, as DocumentSession does without a document.
class Rehearsal::Stage : public cli::DocumentSession {
 public:
  explicit Stage(Rehearsal& rehearsal)
      : DocumentSession(Place::kLive, "a preview", {not_possible, {}}, rehearsal.context_.paths, "", ""),
        owner_(rehearsal),
        cluster_(rehearsal.cluster_) {}

  Result<cib::Document> document() override { return owner_.after_.clone(); }
  Result<cli::ClusterInfo> info(bool) override { return owner_.info_; }
  Result<std::string> local_node() override { return owner_.info_.local_node; }
  Result<std::vector<cli::JournalVersion>> history(unsigned most) override { return cluster_.history(most); }
  Result<ipc::Response> ask_daemon(const ipc::Request& request, Duration timeout) override {
    if (!request.has_history()) return fail(not_possible().error());
    return cluster_.ask_daemon(request, timeout);
  }
  Result<std::vector<cli::AttributeValue>> attributes(const std::string& name,
                                                      const std::string& node) override {
    return cli::transient_attributes(owner_.after_, name, node);
  }
  Result<crm::Words> agent_classes() override { return cluster_.agent_classes(); }
  Result<crm::Words> agent_providers(const std::string& of) override { return cluster_.agent_providers(of); }
  Result<crm::Words> agent_types(const std::string& of, const std::string& provider) override {
    return cluster_.agent_types(of, provider);
  }
  Result<std::string> agent_metadata(const std::string& of, const std::string& provider,
                                     const std::string& type) override {
    return cluster_.agent_metadata(of, provider, type);
  }

  // One commit, so that an action is done whole or not at all.
  Result<std::string> cib(cib::Op op, bool dry_run) override {
    if (op.kind != cib::Op::Kind::kPatch || dry_run || owner_.patch_) return not_possible();
    if (auto applied = cib::replay(owner_.after_, op.xml); !applied)
      return fail(Errc::kInvalidConfig, "{}", applied.error().message);
    owner_.patch_ = std::move(op);
    return "";
  }

  Result<void> delete_attribute(const std::string& node, const std::string& name) override {
    remove_attributes(owner_.after_, node, [&](std::string_view each) { return each == name; });
    owner_.requests_.emplace_back(
        [&cluster = cluster_, node, name] { return cluster.delete_attribute(node, name); });
    return {};
  }

  Result<void> cleanup(const cli::Cleanup& what) override {
    forget_failures(owner_.after_, what, owner_.context_.now());
    forget_fail_counts(owner_.after_, what);
    owner_.requests_.emplace_back([&cluster = cluster_, what] { return cluster.cleanup(what); });
    return {};
  }

  Result<std::vector<cli::FenceEvent>> fence(const std::string& target, const std::string& action,
                                             Milliseconds timeout) override {
    const cli::ClusterInfo& now = owner_.info_;
    const cli::ClusterInfo::Node* node = now.find(target);
    const bool quorate =
        now.quorate && (node == nullptr || !node->member || now.votes >= now.threshold + node->votes);
    pengine::inject_node(owner_.after_, target, false, false);
    pengine::follow_membership(owner_.after_, {});
    pengine::inject_quorum(owner_.after_, quorate);
    if (now.quorate && !quorate)
      owner_.warnings_.push_back(fmt::format("Without {} the cluster loses quorum", target));
    if (target == now.local_node)
      owner_.warnings_.push_back(
          fmt::format("This console runs on {}, so the connection to it will be lost", target));
    if (const auto devices = cluster_.fence_devices(target); devices && devices->empty())
      owner_.warnings_.push_back(fmt::format("No fencing device is known to be able to fence {}", target));
    owner_.fence_target_ = target;
    owner_.requests_.emplace_back([&cluster = cluster_, target, action, timeout] {
      return cluster.fence(target, action, timeout).map([](const auto&) {});
    });
    return std::vector<cli::FenceEvent>{};
  }

 private:
  static Result<std::string> not_possible() {
    return fail(Errc::kUnsupported, "This request cannot be previewed");
  }

  Rehearsal& owner_;
  cli::Session& cluster_;
};

Rehearsal::Rehearsal(cli::Context context, cli::Session& cluster, cib::Document live, cli::ClusterInfo info)
    : context_(std::move(context)),
      cluster_(cluster),
      before_(std::move(live)),
      after_(before_.clone()),
      info_(std::move(info)) {
  context_.open = [this](const cli::SessionChoice&) { return std::make_unique<Stage>(*this); };
}

Result<void> Rehearsal::run(const std::function<bool(crm::Shell&)>& command) {
  MessageSorter messages;
  cli::Context context = context_;
  context.console = &messages;
  crm::Shell shell(context);
  if (!command(shell)) return fail(Errc::kInvalidConfig, "{}", fmt::join(messages.errors, "\n"));
  warnings_.insert(warnings_.end(), messages.warnings.begin(), messages.warnings.end());
  notes_ = std::move(messages.notes);
  return {};
}

Result<void> Rehearsal::check() {
  if (!patch_) return {};
  cib::Op op = *patch_;
  op.force = true;  // Whatever the version is by now.
  return cluster_.cib(std::move(op), true).map([](const auto&) {});
}

// A patch fits one version, and each change of status makes a new one. The patch touches no status, so it is
// simply addressed to the new version: that is quick enough to get through even during a transition.
Result<void> Rehearsal::send_patch() {
  const auto patch = cib::parse_xml(patch_->xml, cib::kMaxWritten);
  if (!patch) return fail(patch.error());
  const cib::Version planned = before_.version();
  for (int attempt = 0; attempt < kPatchAttempts; ++attempt) {
    cib::Op op = *patch_;
    op.xml = cib::to_xml(patch->document_element());
    const auto sent = cluster_.cib(std::move(op));
    if (sent) return {};
    if (sent.error().code != Errc::kOld && sent.error().code != Errc::kConflict) return fail(sent.error());
    const auto root = cluster_.cib({.no_children = true}).and_then([](const std::string& xml) {
      return cib::parse_xml(xml);
    });
    if (!root) return fail(root.error());
    const cib::Version now = cib::version_of(root->document_element());
    if (now.admin_epoch != planned.admin_epoch || now.epoch != planned.epoch) break;
    patch->child("diff").child("version").child("source").attribute("num_updates") = now.num_updates;
  }
  return fail(Errc::kOld, "The configuration has changed meanwhile");
}

Result<void> Rehearsal::perform() {
  if (patch_)
    if (auto sent = send_patch(); !sent) return sent;
  for (const auto& request : requests_)
    if (auto sent = request(); !sent) return sent;
  return {};
}

}  // namespace systole::web
