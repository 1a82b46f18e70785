// A running cluster for tests, without a daemon: one CIB with ACLs and a journal, shared by any number of
// sessions.
#pragma once

#include "admin/operations/restart.h"
#include "admin/session/document_session.h"
#include "admin/session/host.h"
#include "admin/session/recorded_change.h"
#include "cib/acl/rights.h"
#include "cib/document/member_release.h"
#include "cib/document/values.h"
#include "ipc/systole.pb.h"

namespace systole::crm {

struct FakeCluster {
  struct Entry {
    cli::JournalVersion version;
    std::string before, after;
  };
  cib::Document document = cib::Document::empty();
  Paths paths;
  cli::ClusterInfo info;
  std::vector<cli::FenceEvent> fencing;
  std::vector<Entry> journal;           // Oldest first.
  std::vector<std::string> requests;    // Those that are no change of the CIB: "fence node2".
  std::function<void()> before_commit;  // Called once, when a patch has been made and is not yet applied.
  std::optional<std::string> agent;     // Who makes the changes; nothing: a person.

  std::unique_ptr<cli::Session> session(const std::string& user = "root");
  // Every node says that it has this release.
  void name_releases() {
    for (pugi::xml_node state : document.section("status").children("node_state")) {
      state.append_attribute(cib::kReleaseAttribute) = "0.5.0";
      state.append_attribute(cib::kLevelAttribute) = cib::kLevelOfRelease05;
      if (!state.attribute("incarnation")) state.append_attribute("incarnation") = 1;
    }
  }
};

class FakeClusterSession : public cli::DocumentSession {
 public:
  FakeClusterSession(FakeCluster& cluster, const std::string& user)
      : DocumentSession(Place::kLive, "live", {}, cluster.paths, "crm", user),
        cluster_(cluster),
        author_(user) {}

  Result<std::string> cib(cib::Op op, bool dry_run) override {
    if (op.kind == cib::Op::Kind::kQuery || dry_run) return send(std::move(op), dry_run);
    return cli::send_recorded(std::move(op), cluster_.agent,
                              [this](cib::Op each) { return send(std::move(each), false); })
        .answer;
  }
  Result<std::string> send(cib::Op op, bool dry_run) {
    if (op.kind == cib::Op::Kind::kPatch && !dry_run && cluster_.before_commit)
      std::exchange(cluster_.before_commit, nullptr)();
    const std::string author =
        fmt::format("{}@node1 via crm{}{}", author_, op.client.empty() ? "" : " ", op.client);
    const auto save = [&](const cib::Document& changed) -> Result<void> {
      if (changed.version().epoch != cluster_.document.version().epoch)
        cluster_.journal.push_back(
            {{cib::to_string(changed.version()), author, "", cib::diff(cluster_.document, changed, true),
              1'790'000'000, std::ssize(cluster_.journal) + 1},
             cluster_.document.serialize(),
             changed.serialize()});
      cluster_.document = changed.clone();
      return {};
    };
    DocumentSession now(Place::kLive, "live", {[&] { return cluster_.document.serialize(); }, save},
                        cluster_.paths, "crm", author_);
    now.apply_acls();
    return now.cib(std::move(op), dry_run);
  }
  Result<cib::Document> document() override {
    return cib({}, false).and_then([](const std::string& xml) { return cib::Document::parse(xml); });
  }
  Result<std::vector<cli::FenceEvent>> fence_history() override { return cluster_.fencing; }
  Result<cli::ClusterInfo> info(bool) override {
    cli::ClusterInfo info = cluster_.info;
    if (author_ == "root" || !cib::is_true(cli::property(cluster_.document, "enable-acl"))) return info;
    const auto permissions = cib::acl::permissions_of(cluster_.document, {author_, {}});
    info.read_only = cib::acl::is_read_only(permissions);
    info.partial_view = cib::acl::has_partial_view(permissions, cluster_.document);
    return info;
  }

  Result<std::vector<cli::JournalVersion>> history(unsigned most) override {
    std::vector<cli::JournalVersion> versions;
    for (auto entry = cluster_.journal.rbegin(); entry != cluster_.journal.rend() && versions.size() < most;
         ++entry)
      versions.push_back(entry->version);
    return versions;
  }
  Result<ipc::Response> ask_daemon(const ipc::Request& request, Duration) override {
    ipc::Response response;
    if (const ipc::ControlRequest& body = request.control();
        body.kind() == ipc::ControlRequest::RESTART && !body.dry_run())
      return put_requests(cluster_.document,
                          {{std::from_range, body.resources()}, body.node(), body.rolling()},
                          local_time(cli::host_now()))
          .transform([&] { return response; });
    if (!request.history().sides()) return response;
    const FakeCluster::Entry& entry =
        cluster_.journal.at(static_cast<std::size_t>(request.history().entry() - 1));
    response.add_items(entry.before);
    response.add_items(entry.after);
    return response;
  }

  Result<void> cleanup(const cli::Cleanup& what) override {
    cluster_.requests.push_back(fmt::format("cleanup {} {}", what.resource, what.node));
    return {};
  }
  Result<std::vector<cli::FenceEvent>> fence(const std::string& target, const std::string&,
                                             Milliseconds) override {
    cluster_.requests.push_back("fence " + target);
    return std::vector<cli::FenceEvent>{};
  }

 private:
  FakeCluster& cluster_;
  std::string author_;
};

inline std::unique_ptr<cli::Session> FakeCluster::session(const std::string& user) {
  return std::make_unique<FakeClusterSession>(*this, user);
}

}  // namespace systole::crm
