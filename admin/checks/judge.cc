#include "admin/checks/judge.h"

#include "admin/checks/address_labels.h"
#include "admin/checks/addresses.h"
#include "admin/checks/metadata.h"
#include "admin/checks/mixed_releases.h"
#include "admin/checks/rule_dates.h"
#include "admin/checks/shared_sets.h"
#include "admin/findings/checks/check_mistakes.h"
#include "admin/findings/config/configuration.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/document/agent_limits.h"
#include "cib/document/check.h"
#include "cib/document/configuration_index.h"
#include "cib/document/values.h"
#include "cib/rules/set_clashes.h"
#include "cib/schema/schema.h"
#include "pengine/analysis/verify.h"

namespace systole::crm {
namespace {

using Severity = Note::Severity;

Configuration in(const cib::Document& document) { return Configuration(document.root()); }

Notes schema_notes(const cib::Document& document) {
  Notes notes;
  for (const cib::Finding& finding : cib::validate(document))
    notes.push_back({finding.error ? Severity::kRefusal : Severity::kWarning, Note::Kind::kSchema,
                     finding.object, finding.message});
  return notes;
}

Notes option_notes(const cib::Document& document) {
  using Kind = cib::ConfigProblem::Kind;
  Notes notes;
  for (const cib::ConfigProblem& problem : cib::check_configuration(document)) {
    const bool error = problem.kind == Kind::kBadValue || problem.kind == Kind::kCannotRun;
    notes.push_back({problem.kind == Kind::kUnpassable ? Severity::kRefusal
                     : error                           ? Severity::kError
                                                       : Severity::kWarning,
                     Note::Kind::kOption, problem.object, problem.message});
  }
  return notes;
}

// A device that does not exist is told as a dangling reference.
Notes false_fence_devices(const cib::Document& document) {
  Notes notes;
  const auto topology = document.section("fencing-topology");
  if (!topology.first_child()) return notes;
  const IdIndex ids(in(document).node());
  cib::ConfigurationIndex index(in(document).node());
  for (const auto level : topology.children("fencing-level"))
    for (const std::string& id : split(attr(level, "devices"), ","))
      if (const auto device = ids.holder(id);
          device && (name_of(device) != "primitive" || index.agent_part(device, "class") != "stonith"))
        notes.push_back(
            {Severity::kError, Note::Kind::kReference, object_id(topology),
             fmt::format("fencing_topology: {} is not a fence device; name a primitive of class stonith",
                         id)});
  return notes;
}

// Of two sets that always apply, the one that ranks lower has no say in an option that both have.
Notes overridden_options(const cib::Document& document) {
  Notes notes;
  for (const char* section : {"crm_config", "rsc_defaults", "op_defaults"}) {
    std::vector<pugi::xml_node> sets = elements(document.section(section));
    std::erase_if(sets, [](pugi::xml_node set) { return set.child("rule"); });
    std::ranges::stable_sort(sets, std::greater(), [](pugi::xml_node set) {
      return std::pair(attr(set, "id") == "cib-bootstrap-options", cib::parse_score(attr(set, "score")));
    });
    std::map<std::string_view, pugi::xml_node> winners;
    for (const pugi::xml_node set : sets)
      for (const pugi::xml_node pair : set.children("nvpair")) {
        if (!pair.attribute("value")) continue;
        const pugi::xml_node winner = winners.try_emplace(attr(pair, "name"), pair).first->second;
        if (winner.parent() != set && attr(winner, "value") != attr(pair, "value"))
          notes.push_back(
              {Severity::kWarning, Note::Kind::kOption, object_id(set),
               fmt::format("{} in {} has no effect, because the set {} has it too and comes first",
                           attr(pair, "name"), object_id(set), object_id(winner.parent()))});
      }
  }
  return notes;
}

// Those of the properties and defaults that always apply are among overridden_options().
Notes tied_sets(const cib::Document& document) {
  const auto always_applies = [](pugi::xml_node set) {
    return name_of(set.parent().parent()) == "configuration" && !set.child("rule") &&
           !set.attribute("id-ref");
  };
  Notes notes;
  for (const cib::rules::SetClash& clash : cib::rules::set_clashes(in(document).node()))
    if (clash.tie && !(always_applies(clash.first) && always_applies(clash.second)))
      notes.push_back({Severity::kWarning, Note::Kind::kOption, std::string(cib::owner_id(clash.second)),
                       clash.warning()});
  return notes;
}

Notes scheduler_notes(const cib::Document& document, LocalTime now) {
  using Grade = pengine::Problem::Severity;
  Notes notes;
  for (const pengine::Problem& problem : pengine::verify(document, now))
    if (problem.severity != Grade::kNotice)
      notes.push_back({problem.severity == Grade::kError ? Severity::kError : Severity::kWarning,
                       Note::Kind::kScheduler, problem.object, problem.message});
  return notes;
}

// What `check` finds in `after` and not in `before`. The scheduler's old errors are repeated as warnings.
Notes new_notes(const cib::Document* before, const cib::Document& after,
                const std::function<Notes(const cib::Document&)>& check) {
  Notes found = check(after), fresh;
  if (before == nullptr || found.empty()) return found;
  const Notes earlier = check(*before);
  const std::set<Note> known(earlier.begin(), earlier.end());
  for (Note& note : found) {
    if (known.contains(note) && (note.kind != Note::Kind::kScheduler ||
                                 std::exchange(note.severity, Severity::kWarning) != Severity::kError))
      continue;
    fresh.push_back(std::move(note));
  }
  return fresh;
}

// Suggestions depend on the other objects, so they are left out of the comparison.
Notes new_dangling(const cib::Document& before, const cib::Document& after) {
  const Notes found = dangling_references(in(after));
  if (found.empty()) return {};
  const Notes known = dangling_references(in(before)), told = dangling_references(in(after), true);
  Notes fresh;
  for (std::size_t i = 0; i < found.size(); ++i)
    if (std::ranges::find(known, found[i]) == known.end()) fresh.push_back(told[i]);
  return fresh;
}

}  // namespace

Notes judge(Workspace& workspace, const cib::Document* before, const cib::Document& after, bool deep) {
  const auto nothing = cib::Document::empty();
  const cib::Document& old = before == nullptr ? nothing : *before;
  const LocalTime now = local_time(workspace.context().now());
  Notes notes = new_dangling(old, after);
  if (notes.empty()) notes = new_notes(&old, after, schema_notes);
  if (refuses(notes)) return notes;
  append(notes, new_notes(&old, after, option_notes));
  // A value that was too long before may be changed to another such.
  if (gravest(notes) == Severity::kRefusal && !cib::refuse_new_unpassable(old, after)) return notes;
  for (Note& note : notes)
    if (note.severity == Severity::kRefusal) note.severity = Severity::kWarning;

  append(notes, shared_set_changes(old, after));
  append(notes, redivided_addresses(old, after));
  append(notes, new_notes(&old, after, parameters_too_new));
  append(notes, new_notes(&old, after, [&](const cib::Document& each) {
           return label_mistakes(each, now, workspace.context().paths);
         }));
  append(notes,
         new_notes(&old, after, [&](const cib::Document& each) { return health_check_mistakes(each, now); }));
  if (deep) {
    append(notes, new_notes(&old, after, [](const cib::Document& each) { return unknown_nodes(in(each)); }));
    append(notes, new_notes(&old, after, false_fence_devices));
    append(notes, new_notes(&old, after, overridden_options));
    append(notes, new_notes(&old, after, tied_sets));
    append(notes, new_notes(&old, after, balancing_mistakes));
    append(notes,
           new_notes(&old, after, [](const cib::Document& each) { return check_rule_dates(in(each)); }));
    append(notes, check_metadata(workspace, in(old), in(after)));
    append(notes,
           new_notes(before, after, [&](const cib::Document& each) { return scheduler_notes(each, now); }));
  }
  for (const cli::Finding& finding : cli::new_configuration_findings(old, after, now))
    notes.push_back({Severity::kWarning, Note::Kind::kConsequence, finding.object, finding.sentence()});
  return notes;
}

Notes abridged(const Notes& notes) {
  constexpr std::size_t kMostTold = 25;
  Notes told;
  for (const Severity severity : {Severity::kWarning, Severity::kRefusal, Severity::kError}) {
    std::set<std::string> seen;
    for (const Note& note : notes) {
      if (note.severity != severity) continue;
      // Definitions keep to a limit of their own.
      if (note.kind == Note::Kind::kDefinition || (seen.insert(note.text).second && seen.size() <= kMostTold))
        told.push_back(note);
    }
    if (seen.size() > kMostTold)
      told.push_back(
          {.severity = severity, .text = fmt::format("and {} more of this kind", seen.size() - kMostTold)});
  }
  return told;
}

}  // namespace systole::crm
