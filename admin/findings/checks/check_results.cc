#include "admin/findings/checks/check_results.h"

#include <set>

#include "admin/findings/checks/check_needs.h"
#include "base/check_state.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "pengine/observed/history.h"
#include "report/format/output.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

Impairment impairment_in(pugi::xml_node op) {
  return impairment_named(op.attribute(pengine::engine::kImpairment).value());
}

std::string_view impairment_remedy(Impairment impairment) {
  switch (impairment) {
    case Impairment::kBusy:
      return "lower the server's load, or raise its limits";
    case Impairment::kRefused:
      return "correct the check's user or password, or its rights on the server";
    case Impairment::kLoading:
      return "the server's log tells how far it is";
    case Impairment::kUnproven:
    case Impairment::kNone:
      break;
  }
  return "if all that the check needs is running, repair or restart the service";
}

Finding certificate_finding(const std::string& id, const std::string& node, std::int64_t expires,
                            LocalTime now) {
  return {.grade = Finding::Grade::kNote,
          .area = "resource",
          .text = printable(fmt::format("the certificate that the health check of {} gets on {} {} at {}", id,
                                        node, expires > epoch_seconds(now) ? "expires" : "has expired",
                                        ctime_text(expires))),
          .remedy = "renew it on every node, and have the service load it; its next check clears this",
          .kind = Finding::Kind::kCertificate,
          .object = id};
}

Findings unpassed_start_findings(const cib::Document& document, const std::set<std::string>& resources,
                                 LocalTime now) {
  if (resources.empty()) return {};
  const crm::CheckNeeds needs(document, now);
  Findings findings;
  for (const std::string& id : resources)
    if (const std::string advice = needs.advice(id); !advice.empty())
      findings.push_back(
          {.grade = Finding::Grade::kNote,
           .area = "resource",
           .text = printable(fmt::format(
               "the start of {} does not pass its health check, which may need what comes only later", id)),
           .remedy = printable(advice),
           .kind = Finding::Kind::kBadOption,
           .object = id,
           .fixes = {{Fix::Kind::kEdit, id}}});
  return findings;
}

}  // namespace

void add_impairment(pugi::xml_node monitor, Finding& degraded) {
  const Impairment impairment = impairment_in(monitor);
  if (impairment == Impairment::kNone) return;
  const bool lasts = monitor.attribute(pengine::engine::kImpairmentLasts).as_bool();
  if (lasts) degraded.grade = Finding::Grade::kWrong;
  degraded.remedy =
      fmt::format("{}. The cluster restarts nothing for this, {} {} minutes", impairment_remedy(impairment),
                  lasts ? "although it has lasted for more than" : "but it counts as wrong after",
                  kLastingImpairment.count());
}

Findings check_result_findings(const cib::Document& document, const pengine::ClusterStatus& status,
                               LocalTime now) {
  Findings findings;
  std::set<std::string> unpassed;
  for (const pengine::NodeStatus& node : status.nodes) {
    if (!node.online) continue;
    for (const pugi::xml_node history :
         cib::node_state(document, node.name).child("lrm").child("lrm_resources")) {
      const std::string id = cib::configured_id(history.attribute("id").value());
      std::int64_t expires = 0;
      for (const pugi::xml_node op : history) {
        if (std::string_view(op.attribute("operation").value()) == "start") {
          if (impairment_in(op) == Impairment::kUnproven) unpassed.insert(id);
        } else if (const auto told = op.attribute(pengine::engine::kCertificateExpires);
                   told && !is_superseded(op)) {
          expires = std::max<std::int64_t>(expires, told.as_llong());
        }
      }
      if (expires > 0) findings.push_back(certificate_finding(id, node.name, expires, now));
    }
  }
  for (const pengine::ResourceStatus& top : status.resources)
    for (const pengine::ResourceStatus* each : top.primitives())
      if (each->works() || each->disabled) unpassed.erase(cib::configured_id(each->id));
  append(findings, unpassed_start_findings(document, unpassed, now));
  return findings;
}

}  // namespace systole::cli
