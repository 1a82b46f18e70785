#include "admin/findings/host/shared_findings.h"

#include <ranges>
#include <set>

#include "ipc/systole.pb.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

Finding finding_of(const ipc::HostFinding& told, const ipc::HostReport& report) {
  Finding finding{.grade = told.wrong() ? Finding::Grade::kWrong : Finding::Grade::kNote,
                  .area = printable(told.area()),
                  .remedy = printable(told.remedy()),
                  .kind = Finding::kind_named(told.kind()).value_or(Finding::Kind::kOther),
                  .object = told.object(),
                  .follows = told.follows(),
                  .own_scope = told.of_cluster() ? Finding::Scope::kCluster : Finding::Scope::kHost,
                  .node = told.of_cluster() ? "" : printable(report.node()),
                  .age = Seconds(report.age_ms() / 1000)};
  finding.text = finding.host_prefix() + printable(told.text());
  return finding;
}

// `age`: of its last report, if there is one.
Finding unchecked_host(const std::string& node, std::optional<Seconds> age) {
  return {
      Finding::Grade::kNote,
      "nodes",
      age ? fmt::format("{} has not checked its host for {} s", printable(node), age->count())
          : fmt::format("{} has shared no findings of its host, as it does not just after its start or with "
                        "release 0.4.0",
                        printable(node)),
      "run there: crm cluster health",
      Finding::Kind::kHostUnchecked,
      node};
}

}  // namespace

Findings shared_findings(const ipc::Response& reports, const ClusterInfo& info) {
  Findings findings;
  std::set<std::string_view> of_cluster;  // Two members may have found the same.
  for (const ClusterInfo::Node& node : info.nodes) {
    if (!node.member) continue;
    const auto report = std::ranges::find(reports.host_reports(), node.name, &ipc::HostReport::node);
    if (report == reports.host_reports().end()) {
      findings.push_back(unchecked_host(node.name, std::nullopt));
      continue;
    }
    if (const Seconds age(report->age_ms() / 1000); age > kOldestReport)
      findings.push_back(unchecked_host(node.name, age));
    for (const ipc::HostFinding& told : report->findings())
      if (!told.of_cluster() || of_cluster.insert(told.text()).second)
        findings.push_back(finding_of(told, *report));
  }
  return findings;
}

Findings read_shared_findings(Session& session, const ClusterInfo& info) {
  ipc::Request request;
  request.mutable_host_reports();
  const auto reports = session.ask_daemon(request, Seconds(10));
  return reports ? shared_findings(*reports, info) : Findings();
}

void join_shared_findings(Findings& findings, Findings shared, const std::string& local) {
  for (Finding& each : findings)
    if (each.scope() == Finding::Scope::kHost) each.node = local;
  std::erase_if(shared, [&](const Finding& told) {
    return std::ranges::any_of(findings, [&](const Finding& own) {
      return own.grade != Finding::Grade::kGood && own.node == told.node && own.identity() == told.identity();
    });
  });
  for (Finding& each : shared) {
    const auto last = std::ranges::find(findings | std::views::reverse, each.area, &Finding::area).base();
    findings.insert(last == findings.begin() ? findings.end() : last, std::move(each));
  }
}

}  // namespace systole::cli
