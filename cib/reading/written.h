// When the configuration last changed. Pure.
#pragma once

#include <cstdint>
#include <ctime>
#include <optional>

#include "cib/document.h"

namespace systole::cib {

// In Unix seconds, by the clock of the change's author. Nothing if the document does not say.
inline std::optional<std::int64_t> last_written(const Document& document) {
  std::tm written{};
  if (::strptime(document.root().attribute("cib-last-written").value(), "%a %b %d %T %Y", &written) ==
      nullptr)
    return std::nullopt;
  return ::timegm(&written);
}

}  // namespace systole::cib
