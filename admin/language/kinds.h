// The kinds of objects that `configure` knows. Their table is in cib/, because the daemon reads it too.
#pragma once

#include "cib/tree/kinds.h"

namespace systole::crm {

using cib::is_resource;
using cib::tree::default_set_id;
using cib::tree::Kind;
using cib::tree::kind_named;
using cib::tree::kind_of;
using cib::tree::kinds;
using cib::tree::kMember;
using cib::tree::same_definition;
using cib::tree::with_placeholders;

}  // namespace systole::crm
