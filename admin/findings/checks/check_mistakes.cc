#include "admin/findings/checks/check_mistakes.h"

#include "admin/edit/configuration.h"
#include "admin/findings/checks/check_needs.h"
#include "admin/language/words.h"
#include "admin/language/xml.h"
#include "admin/state/configured_checks.h"
#include "balancer/config/resource_check.h"
#include "cib/document/configuration_index.h"
#include "cib/document/member_release.h"
#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

bool has_recurring_monitor(cib::ConfigurationIndex& index, pugi::xml_node primitive) {
  const auto recurs = [](pugi::xml_node op) {
    return attr(op, "name") == "monitor" && attr(op, "role") != "Stopped" &&
           !cib::is_false(attr(op, "enabled")) &&
           cib::parse_duration(attr(op, "interval")).value_or(Milliseconds(0)) > Milliseconds(0);
  };
  return std::ranges::any_of(index.operations(primitive), recurs) ||
         std::ranges::any_of(index.operations(index.template_of(primitive)), recurs);
}

bool is_own_host(const std::string& host) {
  return host == "localhost" || host == "::1" || host.starts_with("127.");
}

// A node's own address passes the trial, and then fails wherever else the resource is to start.
bool moves_with_resource(const cib::Document& document, const std::string& host) {
  return is_own_host(host) || document.section("resources").find_node([&](pugi::xml_node pair) {
    return attr(pair, "value") == host;
  });
}

// What the check has that protocol level 5 lacks, or nothing.
std::string_view new_in_level_6(const HealthCheckOptions& options, const balancer::Check& check) {
  for (const std::string_view option : {kHealthCheckAfter, kHealthCheckRole, kHealthCheckStrict})
    if (options.contains(option)) return option;
  if (check.kind == balancer::CheckKind::kSip) return "the check sip";
  if (check.kind == balancer::CheckKind::kRadius) return "the check radius";
  return check.http.login.empty() ? "" : "the login of an HTTP check";
}

Words members_below_level_6(const cib::Document& document) {
  Words members;
  for (const pugi::xml_node state : cib::all_node_states(document))
    if (const auto release = cib::member_release(state); release && release->level < 6)
      members.emplace_back(attr(state, "uname"));
  return members;
}

// Of a check that is valid.
Notes doubts_about(const cib::Document& document, const std::string& id, const balancer::Check& check) {
  constexpr std::uint16_t kMysqlPort = 3306;
  Notes notes;
  if (!moves_with_resource(document, check.address))
    notes.push_back(check_note(Note::Severity::kWarning, id,
                               fmt::format("its health check asks {} on whichever node the resource runs; "
                                           "unless that address moves with the resource, write 127.0.0.1",
                                           check.address)));
  const bool is_plain_tcp =
      check.kind == balancer::CheckKind::kConnect || check.kind == balancer::CheckKind::kSimpleTcp;
  if (is_plain_tcp && check.port == kMysqlPort && !is_own_host(check.address))
    notes.push_back(
        check_note(Note::Severity::kWarning, id,
                   "MariaDB and MySQL count each tcp:// check as an aborted connection, and block "
                   "the node's address after max_connect_errors; use mysql:// or 127.0.0.1"));
  return notes;
}

}  // namespace

Note check_note(Note::Severity severity, std::string_view id, std::string_view text) {
  return {severity, Note::Kind::kValidation, std::string(id),
          cli::printable(fmt::format("{}: {}", id, text))};
}

Notes health_check_mistakes(const cib::Document& document, LocalTime now) {
  using enum Note::Severity;
  Notes notes;
  for (const auto& [owner, name] : misplaced_check_options(document))
    notes.push_back(
        check_note(kError, owner, name + " has no effect there; set it under `meta` of the primitive"));
  const ChecksByResource checks = checks_in(document);
  if (checks.empty()) return notes;
  cib::ConfigurationIndex index(document.section("configuration"));
  const CheckNeeds needs(document, now);
  const Words older_members = members_below_level_6(document);
  for (const pugi::xml_node primitive : cib::primitives_in(document.section("resources"))) {
    const auto found = checks.find(object_id(primitive));
    if (found == checks.end()) continue;
    const auto& [id, options] = *found;
    const auto tell = [&](Note::Severity severity, std::string_view text) {
      notes.push_back(check_note(severity, id, text));
    };
    if (index.agent_part(primitive, "class") == "stonith" ||
        cib::agent_name(document, primitive) == "ocf:pacemaker:remote") {
      tell(kError, "a fencing device or a remote connection cannot have a health check");
      continue;
    }
    const auto read = balancer::read_resource_check(options);
    if (!read) {
      // The options may be set one by one, with the URL last.
      tell(options.contains(kHealthCheck) ? kError : kWarning, read.error().message);
      continue;
    }
    if (const auto novelty = new_in_level_6(options, read->check); !novelty.empty() && !older_members.empty())
      tell(kError, fmt::format("{} needs a newer release of Systole on {}; finish the upgrade first", novelty,
                               join(older_members, ", ")));
    for (const Note& note : needs.mistakes(id, read->check)) tell(note.severity, note.text);
    append(notes, doubts_about(document, id, read->check));
    if (has_recurring_monitor(index, primitive)) continue;
    if (start_waits_for_check(options))
      tell(kWarning, "its health check is run only when it starts; add `op monitor interval=10s`");
    else if (!options.contains(kHealthCheckRole))
      tell(kError, "its health check is never run; add `op monitor interval=10s`");
  }
  return notes;
}

cli::Findings check_mistake_findings(const cib::Document& document, LocalTime now) {
  using cli::Finding;
  cli::Findings findings;
  for (const Note& note : health_check_mistakes(document, now))
    findings.push_back(
        {note.severity >= Note::Severity::kError ? Finding::Grade::kWrong : Finding::Grade::kNote, "config",
         note.text, "correct it with crm configure edit", Finding::Kind::kBadOption, note.object});
  return findings;
}

}  // namespace systole::crm
