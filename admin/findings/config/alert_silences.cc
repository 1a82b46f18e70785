#include "admin/findings/config/alert_silences.h"

#include <fmt/format.h>

#include "base/shell_quoted.h"
#include "cib/rules/alerts.h"
#include "report/format/output.h"

namespace systole::cli {

Findings silenced_alert_findings(const cib::Document& document, LocalTime now) {
  Findings findings;
  for (const auto& [alert, recipient] : cib::alert_recipients(document)) {
    const cib::AlertSettings settings(alert, recipient, now);
    const auto until = settings.silent_until();
    if (settings.enabled() && !until) continue;
    const std::string id = alert.attribute("id").value();
    const std::string name =
        recipient ? fmt::format("alert {} for recipient {}", id, recipient.attribute("id").value())
                  : "alert " + id;
    const bool expires = settings.enabled();
    findings.push_back({Finding::Grade::kNote, "alerts",
                        printable(expires ? fmt::format("{} is silent until {}", name, ctime_text(*until))
                                          : name + " is disabled"),
                        printable(fmt::format("to end that now, remove {} with: crm configure edit {}",
                                              expires ? "silent-until" : "enabled", shell_quoted(id))),
                        Finding::Kind::kOther, id});
  }
  return findings;
}

Findings bad_silence_findings(const cib::Document& document, LocalTime now) {
  Findings findings;
  for (const auto& [alert, recipient] : cib::alert_recipients(document)) {
    const cib::AlertSettings settings(alert, recipient, now);
    const std::string_view end = settings.option("silent-until");
    const std::string id = alert.attribute("id").value();
    if (end.empty() || cib::rules::parse_date(end) || has_finding(findings, Finding::Kind::kBadOption, id))
      continue;
    findings.push_back({Finding::Grade::kWrong, "config",
                        printable(fmt::format("alert {} is not silent, because silent-until=\"{}\" is not a "
                                              "date and time such as 2030-01-31T18:00",
                                              id, end)),
                        printable("correct it with: crm configure edit " + shell_quoted(id)),
                        Finding::Kind::kBadOption, id});
  }
  return findings;
}

}  // namespace systole::cli
