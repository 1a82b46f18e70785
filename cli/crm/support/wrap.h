// Help texts, broken between words. Pure.
#pragma once

#include <string>
#include <string_view>

namespace systole::crm {

// One line; those that continue it are indented by `margin`. Ends in a line feed.
std::string wrap_line(std::string_view line, std::size_t columns, std::size_t margin);
// Lines that are not indented run on as paragraphs; indented ones are examples, and stay lines of their own.
std::string wrap_text(std::string_view text, std::size_t columns);

}  // namespace systole::crm
