#include "cib/acl/operations.h"

#include <algorithm>

#include "cib/acl/change_check.h"
#include "cib/acl/hidden_values.h"
#include "cib/acl/rights.h"
#include "cib/ops/admission.h"
#include "cib/ops/formats.h"
#include "cib/ops/ops_detail.h"

namespace systole::cib::acl {
namespace {

// What `op` would make of the document if the result did not have to be valid.
Result<void> apply_unvalidated(Document& document, const Op& op) {
  const Version version = document.version();
  Edit edit(document);
  Result<void> done;
  if (op.kind == Op::Kind::kCreate) done = create_object(edit, op);
  if (op.kind == Op::Kind::kModify) done = modify_object(edit, op);
  if (op.kind == Op::Kind::kReplace) done = replace_object(edit, op);
  if (op.kind == Op::Kind::kDelete) done = delete_object(edit, op);
  if (op.kind == Op::Kind::kDeleteAll) done = delete_all(edit, op);
  if (op.kind == Op::Kind::kPatch) done = apply_patch(edit, op.xml, op.force).transform([](const auto&) {});
  if (done) edit.commit(version);
  return done;
}

}  // namespace

Result<std::string> query(const Document& document, const Permissions& permissions, const Op& op) {
  if (auto ok = admit(document, op); !ok) return fail(std::move(ok.error()));
  if (!Rights(permissions, document).may_read_something())
    return fail(Errc::kDenied, "may not read any part of the CIB");
  Document part = readable_part(permissions, document);
  auto applied = apply(part, op);
  if (applied) return std::move(applied->answer);
  if (op.xpath.empty() && document.section(op.section))
    return fail(Errc::kNotFound, "ACLs hide the section {} from this user", op.section);
  return fail(std::move(applied.error()));
}

Result<Op> authorize(const Document& document, const Permissions& permissions, const Op& op) {
  if (is_read_only(permissions)) return fail(Errc::kDenied, "may not change any part of the CIB");
  if (auto ok = admit(document, op); !ok) return fail(std::move(ok.error()));
  const bool of_root = op.kind == Op::Kind::kBump || op.kind == Op::Kind::kUpgrade;
  if (of_root && !Rights(permissions, document).of(document.root()).write)
    return fail(Errc::kDenied, "may not change /cib");
  auto checked = without_hidden_values(permissions, document, op);
  if (!checked) return checked;
  checked->keep_status = true;
  checked = with_formats_resolved(document, std::move(*checked));
  if (!checked) return checked;
  Document after = document.clone();
  auto applied = apply(after, *checked);
  // A change that is forbidden and invalid is denied: the reasons why it is invalid may name hidden elements.
  if (applied || (applied.error().code == Errc::kInvalidConfig && apply_unvalidated(after, *checked))) {
    if (auto ok = check_change(permissions, document, after); !ok) return fail(std::move(ok.error()));
  }
  if (!applied) return fail(std::move(applied.error()));
  checked->kind = Op::Kind::kPatch;
  checked->xml = applied->patch.empty() ? R"(<diff format="2"/>)" : std::move(applied->patch);
  checked->xpath.clear();
  checked->force = false;
  return checked;
}

}  // namespace systole::cib::acl
