#include "admin/changes/patch.h"

#include "base/text.h"
#include "cib/ops/ops.h"

namespace systole::crm {

cib::Op next_version_patch(const cib::Document& live, cib::Document& changed) {
  auto version = live.version();
  version.epoch += 1;
  version.num_updates = 0;
  changed.set_version(version);
  return {.kind = cib::Op::Kind::kPatch, .xml = cib::diff(live, changed, true)};
}

Result<Notes> would_accept(cli::Session& session, const cib::Document& live, const cib::Document& changed) {
  cib::Document next = changed.clone();
  cib::Op op = next_version_patch(live, next);
  op.force = true;  // A change of status meanwhile does not matter.
  return session.cib(std::move(op), true).transform([](const std::string& kept) {
    Notes notes;
    for (std::string& sentence : split(kept, "\n"))
      notes.push_back({Note::Severity::kWarning, Note::Kind::kDefinition, "", std::move(sentence)});
    return notes;
  });
}

// A patch fits one version, and each change of status makes a new one. The patch touches no status, so it is
// simply addressed to the new version: that is quick enough to get through even during a transition.
Result<void> commit_unmerged(cli::Session& session, WorkingCopy& copy) {
  constexpr int kPatchAttempts = 100;
  const auto patch = cib::parse_xml(next_version_patch(copy.base, copy.mine).xml, cib::kMaxWritten);
  if (!patch) return fail(patch.error());
  const cib::Version planned = copy.base.version();
  for (int attempt = 0; attempt < kPatchAttempts; ++attempt) {
    cib::Op op{.kind = cib::Op::Kind::kPatch};
    op.client = copy.remark;
    op.xml = cib::to_xml(patch->document_element());
    const auto sent = session.cib(std::move(op));
    if (sent) return {};
    if (sent.error().code != Errc::kOld && sent.error().code != Errc::kConflict) return fail(sent.error());
    const auto root = session.cib({.no_children = true}).and_then([](const std::string& xml) {
      return cib::parse_xml(xml);
    });
    if (!root) return fail(root.error());
    const cib::Version now = cib::version_of(root->document_element());
    if (now.admin_epoch != planned.admin_epoch || now.epoch != planned.epoch) break;
    patch->child("diff").child("version").child("source").attribute("num_updates") = now.num_updates;
  }
  return fail(Errc::kOld, "The configuration has changed meanwhile");
}

}  // namespace systole::crm
