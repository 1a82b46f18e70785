#include "cib/acl/operations.h"

#include <algorithm>

#include "cib/acl/change_check.h"
#include "cib/acl/hidden_values.h"
#include "cib/acl/rights.h"
#include "cib/ops/admission.h"
#include "cib/ops/formats.h"

namespace systole::cib::acl {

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
  if (std::ranges::count(permissions, Permission::Kind::kWrite, &Permission::kind) == 0)
    return fail(Errc::kDenied, "may not change any part of the CIB");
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
  if (!applied) return fail(std::move(applied.error()));
  if (auto ok = check_change(permissions, document, after); !ok) return fail(std::move(ok.error()));
  checked->kind = Op::Kind::kPatch;
  checked->xml = applied->patch.empty() ? R"(<diff format="2"/>)" : std::move(applied->patch);
  checked->xpath.clear();
  checked->force = false;
  return checked;
}

}  // namespace systole::cib::acl
