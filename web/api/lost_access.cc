#include "web/api/lost_access.h"

#include <fmt/format.h>

#include <algorithm>

#include "admin/edit/configuration.h"
#include "admin/session/session.h"
#include "cib/acl/rights.h"
#include "cib/document/values.h"

namespace systole::web {
namespace {

enum class AccessLevel : std::uint8_t { kNone, kRead, kWriteSome, kWriteAcls };

AccessLevel access_level(const cib::Document& document, const cib::acl::Principal& who) {
  const crm::Configuration configuration(document.root());
  if (who.user == "root" || who.user == "hacluster" || !cib::is_true(cli::property(document, "enable-acl")))
    return AccessLevel::kWriteAcls;
  const cib::acl::Permissions permissions = cib::acl::permissions_of(document, who);
  const cib::acl::Rights rights(permissions, document);
  if (rights.of(configuration.section("acls")).write) return AccessLevel::kWriteAcls;
  if (!rights.may_read_something()) return AccessLevel::kNone;
  const bool writes = std::ranges::any_of(permissions, [](const cib::acl::Permission& permission) {
    return permission.kind == cib::acl::Permission::Kind::kWrite;
  });
  return writes ? AccessLevel::kWriteSome : AccessLevel::kRead;
}

}  // namespace

std::optional<std::string> lost_access(const cib::Document& before, const cib::Document& after,
                                       const cib::acl::Principal& who) {
  const AccessLevel left = access_level(after, who);
  if (left == AccessLevel::kWriteAcls || left >= access_level(before, who)) return std::nullopt;
  const char* loss = left == AccessLevel::kNone   ? "see or change anything"
                     : left == AccessLevel::kRead ? "change anything"
                                                  : "change the ACLs";
  return fmt::format(
      "This locks you out: {} will no longer be able to {}. Only root or another administrator "
      "can then give the access back",
      who.user, loss);
}

}  // namespace systole::web
