// The words of one line of keepalived.conf. These throw Refusal.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace systole::balancer {

struct LineWord {
  std::string text;
  bool is_brace = false;
};

// A comment starts with # or ! outside quotes.
std::string_view without_keepalived_comment(std::string_view line);
std::vector<LineWord> keepalived_words(std::string_view line);

}  // namespace systole::balancer
