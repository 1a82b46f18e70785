// How Pacemaker's tools change an attribute in the CIB. They send single pairs, which cannot conflict with
// what others change meanwhile, and they run none of the shell's reviews.
#pragma once

#include <functional>

#include "admin/operations/values.h"

namespace systole::cli {

// The ids of the sets that these are in, for a message.
std::string set_ids(const std::vector<pugi::xml_node>& pairs);

struct ValueChange {
  Session& session;
  LocalTime now;
  std::function<void(const std::string&)> warn;
  std::function<Result<void>(const crm::WorkingCopy&)> approve = nullptr;

  // If one request is refused, none is sent. kInvalidArgument: a value is in several sets, or in one that has
  // a rule, and the request names none.
  Result<std::vector<crm::Written>> make(cib::Document document,
                                         const std::vector<crm::SetValue>& requests) const;
};

}  // namespace systole::cli
