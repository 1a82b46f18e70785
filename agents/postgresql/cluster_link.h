// The agent's connection to this node's daemon.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agents/postgresql/decision/decision.h"
#include "base/result.h"
#include "ipc/client.h"
#include "pengine/analysis/whatif.h"

namespace systole::agents::postgresql {

struct ClusterView {
  ClusterFacts facts;
  std::uint64_t incarnation = 0;  // Of this node's daemon.
  std::uint64_t ring = 0;
  std::vector<std::string> addresses;  // This node's.
  std::optional<Report> published;     // By this node.
  std::string score;                   // Its promotion score; empty: it has none.
  std::optional<Pulse> pulse;          // This node's.
  // By node, the target of a primary's pg_wal. It is empty if that is no link.
  std::map<std::string, std::string> wal_links;

  std::size_t copies() const;  // The nodes that have the database, and at least two.
};

class ClusterLink {
 public:
  explicit ClusterLink(std::string resource) : resource_(std::move(resource)) {}

  // The CIB is fetched again only after a change. kUnavailable while the members do not agree on one.
  // kUnsupported: this node is no member.
  Result<ClusterView> read();
  bool wait_for_change(Duration limit);
  Successor successor();  // Of the primary. Call it directly after read().

  Result<void> publish(const Report& report);
  Result<void> set_pulse(const std::optional<Pulse>& pulse);
  Result<void> set_wal_link(const std::string& target);
  Result<void> set_score(std::optional<int> score);
  Result<void> unchoose(const std::string& node);
  Result<void> end_dismissal();
  Result<void> report_failure(const std::string& node, const std::string& reason);
  // It succeeds only if every quorum that trusts the CIB will have the record.
  Result<void> write(const Record& record, const ClusterView& view);

 private:
  Result<ipc::Response> call(ipc::Request request);
  Result<void> send_record(const Record& record, Duration limit);
  Result<void> set_attribute(const std::string& name, const std::optional<std::string>& value,
                             bool is_private, const std::string& node = "");

  std::string resource_;
  std::optional<ipc::Client> client_;
  bool subscribed_ = false;
  std::optional<cib::Document> document_;  // Nothing: it has changed.
  std::uint64_t ring_ = 0;                 // In which it was read.
  pengine::Votes votes_;
  std::optional<Successor> successor_;  // For that document.
  Time rest_until_{};                   // Reading a large CIB at each change would keep a processor busy.
};

std::string score_value(int score);

}  // namespace systole::agents::postgresql
