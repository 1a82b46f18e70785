// Whether a replacement or a patch was made from the cluster's present configuration, or from an older one.
//
// The version of a file alone does not tell. People raise it by hand, and each edit of a file by a tool
// raises it, so an old copy can reach the present version or pass it. Pure.
#pragma once

#include "cib/document.h"

namespace systole::cib {

// The part of a version that changes of the status leave alone.
inline Version configuration_version(const Version& version) {
  return {version.admin_epoch, version.epoch, 0};
}

enum class Basis : unsigned char { kPresent, kOlder, kUnknown };

// `given` is the root element of the operation's XML: a <cib>, a <diff> with versions, or any part of a CIB.
Basis basis_of(pugi::xml_node given, const Document& present);

// What a tool that edits a copy of the CIB appends to its name in update-client: a digest of the version and
// the agents' state that the copy had before its first edit. Empty if the copy has no such state.
std::string base_remark(const Document& copy);

}  // namespace systole::cib
