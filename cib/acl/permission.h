// The permissions that a CIB's <acls> section gives a user. Pure. Source: "Pacemaker Explained", chapter 13.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cib/document.h"

namespace systole::cib::acl {

struct Principal {
  std::string user;
  std::vector<std::string> groups;
};

// Selects elements by `xpath`, or else by `reference` and `object_type`; `attribute` narrows either.
struct Permission {
  enum class Kind : std::uint8_t { kRead, kWrite, kDeny };
  Kind kind = Kind::kDeny;
  std::string id, xpath, reference, object_type, attribute;
};
using Permissions = std::vector<Permission>;

// Of all roles of the user and of the user's groups, whether or not enable-acl is true. A grant that has a
// defect is left out. A denial that has one leaves the user without any permission.
Permissions permissions_of(const Document& document, const Principal& who);

// One message for each permission that cannot be evaluated, beginning with its id.
std::vector<std::string> defective_permissions(const Document& document);

}  // namespace systole::cib::acl
