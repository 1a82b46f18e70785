// The parameters that a configuration takes from secrets. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cib/document.h"

namespace systole::cib {

struct UsedSecret {
  std::string resource, parameter;
  bool fences = false;  // The resource is a fencing device.
};

// Those of all primitives whose value is `reference`, also by way of a template or an id-ref.
std::vector<UsedSecret> used_secrets(const Document& document, std::string_view reference);

}  // namespace systole::cib
