#include "cib/agents/guarded_change.h"

#include "cib/agents/basis.h"
#include "cib/agents/kept_state.h"
#include "cib/document/author.h"
#include "cib/document/sections.h"
#include "cib/ops/admission.h"
#include "cib/ops/formats.h"
#include "cib/ops/op_target.h"
#include "cib/tree/elements.h"

namespace systole::cib {

using namespace tree;

namespace {

void write_version(pugi::xml_node element, const Version& version) {
  set_attr(element, "admin_epoch", std::to_string(version.admin_epoch));
  set_attr(element, "epoch", std::to_string(version.epoch));
  set_attr(element, "num_updates", std::to_string(version.num_updates));
}

// A patch that fits only the version of `present`. Unless it names a higher `target`, the members count the
// version up as for any change.
Result<Op> patch_to(const Document& present, const Document& wanted, const Version& target, Op op) {
  const std::string changes = diff(present, wanted, false);
  const auto patch = parse_xml(changes.empty() ? R"(<diff format="2"/>)" : changes, kMaxWritten);
  if (!patch) return fail(patch.error());
  const pugi::xml_node versions = patch->document_element().prepend_child("version");
  write_version(add_child(versions, "source"), present.version());
  write_version(add_child(versions, "target"), target);
  op.kind = Op::Kind::kPatch;
  op.xml = to_xml(patch->document_element());
  op.section.clear();
  op.xpath.clear();
  op.force = false;
  return op;
}

// pcs reads the constraints, makes one change in them, and sends them back at once with the scope
// `configuration`. That is how `pcs constraint delete` removes a constraint of DRBD's handler.
bool is_sent_like_pcs(const Op& op, pugi::xml_node given) {
  return op.section == "configuration" && name_of(given) == "constraints";
}

}  // namespace

bool may_restore_agents_state(const Op& op) {
  // Without force, a patch with versions fits only the configuration that it was made from.
  const bool may_restore = op.kind == Op::Kind::kReplace || (op.kind == Op::Kind::kPatch && op.force);
  if (!may_restore || is_for_status(op) || !Author::parse(op.client).agent.empty()) return false;
  const auto given = parse_xml(op.xml);
  if (!given) return false;
  return op.kind == Op::Kind::kPatch ? !given->child("diff").child("version").empty()
                                     : !given->child("nvpair");
}

void GuardedChange::judge(pugi::xml_node given, const Document& present, const Document& wanted) {
  judged_ = present.clone();
  const Basis basis = basis_of(given, present);
  edits_judged_ = basis == Basis::kPresent;
  const Objects now(present.root()), after(wanted.root());
  const AgentsParts changed = differing_agent_state(now, now, after);
  // If pcs also changes something else, that was its command, and an agent has written since pcs read.
  const bool all_are_meant = edits_judged_ || (is_sent_like_pcs(request_, given) &&
                                               changed.size() == differing_parts(now, after).size());
  AgentsParts doubtful;
  for (const AgentsPart& each : changed) {
    const bool is_named = each.part.of == Part::Of::kObject && each.part.name == attr(given, "id");
    if (all_are_meant || is_named)
      meant_.insert(each.part.key());
    else if (basis == Basis::kUnknown && !elements_of(after, each.part).empty())
      doubtful.push_back(each);
  }
  if (!doubtful.empty()) doubts_ = Doubts{wanted.clone(), std::move(doubtful)};
}

void GuardedChange::accept(const AgentsParts& meant) {
  for (const AgentsPart& each : meant) meant_.insert(each.part.key());
}

Result<GuardedChange::Resolved> GuardedChange::resolve(const Document& present, Op effect) {
  if (auto ok = admit(present, effect); !ok) return fail(std::move(ok.error()));
  effect.keep_status = true;
  auto literal = with_formats_resolved(present, std::move(effect));
  if (!literal) return fail(std::move(literal.error()));
  Document wanted = present.clone();
  const auto applied = apply(wanted, *literal);
  if (!applied) return fail(applied.error());
  const auto tree = parse_xml(request_.xml);
  if (!tree) return fail(tree.error());
  const pugi::xml_node given = tree->document_element();
  const bool names_version =
      name_of(given) == "diff" || (name_of(given) == "cib" && is_whole(request_.section));
  // It replaces an element of the status.
  if (!names_version && applied->changed_status && !applied->changed_configuration)
    return Resolved{std::move(*literal), {}};

  const bool is_first = !judged_;
  if (is_first) judge(given, present, wanted);
  // What an agent has written since the request arrived is newer than the request, whatever that was meant to
  // do.
  const auto is_meant = [&](const PlacedPart& placed) {
    return meant_.contains(placed.part.key()) && same_part(elements_of(Objects(judged_->root()), placed.part),
                                                           elements_of(Objects(present.root()), placed.part));
  };
  const Version now = present.version(), next = wanted.version();
  const bool is_literal =
      edits_judged_ && (is_first || judged_->configuration_digest() == present.configuration_digest());
  const Version asked = version_of(name_of(given) == "diff" ? given.child("version").child("target") : given);
  // The members themselves refuse a whole CIB of the present version once another change has come first.
  if (is_literal && names_version && request_.kind == Op::Kind::kReplace && !request_.force &&
      configuration_version(asked) == configuration_version(now))
    return Resolved{std::move(*literal), {}};
  AgentsParts kept = is_literal ? AgentsParts() : keep_agents_state(present, wanted, is_meant);
  const bool raises = names_version && asked == next && configuration_version(next) > now;
  return patch_to(present, wanted, raises ? next : now, std::move(*literal)).transform([&](Op patch) {
    return Resolved{std::move(patch), std::move(kept)};
  });
}

void readdress(Op& patch, const Version& now) {
  const auto tree = parse_xml(patch.xml, kMaxWritten);
  if (!tree) return;
  for (const pugi::xml_node side : tree->child("diff").child("version").children())
    if (configuration_version(version_of(side)) == configuration_version(now)) write_version(side, now);
  patch.xml = to_xml(tree->document_element());
}

}  // namespace systole::cib
