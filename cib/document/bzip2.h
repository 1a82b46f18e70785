// bzip2, the compression of saved scheduler inputs. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace systole::cib {

inline bool is_bzip2(std::string_view data) { return data.starts_with("BZh"); }
// Error: kIo, when memory is short.
Result<std::string> bzip2(std::string_view data);
// Error: kParse, if the data is damaged, is cut short or expands to more than `limit` bytes.
Result<std::string> bunzip2(std::string_view data, std::size_t limit);

}  // namespace systole::cib
