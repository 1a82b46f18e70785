#include "lrmd/secret_copies.h"

#include <algorithm>
#include <array>
#include <vector>

#include "base/sha256.h"
#include "base/text.h"

namespace systole::lrmd {
namespace {

constexpr std::array<std::string_view, 4> kCopyStates{"missing", "intact", "damaged", "rotating"};

std::vector<std::string_view> separated_by(char separator, std::string_view text) {
  std::vector<std::string_view> pieces;
  for (std::size_t end = 0; (end = text.find(separator)) != std::string_view::npos;
       text.remove_prefix(end + 1))
    pieces.push_back(text.substr(0, end));
  pieces.push_back(text);
  return pieces;
}

bool add_replaced(SecretCopy::History& history, std::string_view field) {
  const std::size_t equals = field.find('=');
  if (equals == std::string_view::npos) return false;
  const auto number = number_from<unsigned>(field.substr(equals + 1));
  if (number) history[std::string(field.substr(0, equals))] = *number;
  return number.has_value();
}

}  // namespace

std::string secret_mark(std::string_view cluster, std::string_view name, std::string_view value) {
  Sha256 sum;
  sum.add(fmt::format("{}\n{}\n", cluster, name));
  sum.add(value);
  return hex(sum.finish()).substr(0, 32);
}

std::string copies_text(const SecretCopies& copies) {
  std::string text;
  for (const auto& [name, copy] : copies) {
    text += fmt::format("{}\t{}\t{:d}\t{}", name, kCopyStates.at(static_cast<std::size_t>(copy.state)),
                        copy.confirmed, copy.mark);
    for (const auto& [mark, count] : copy.replaced) text += fmt::format("\t{}={}", mark, count);
    text += '\n';
  }
  return text;
}

Result<SecretCopies> parse_copies(std::string_view text) {
  const auto malformed = [] { return fail(Errc::kParse, "the list of secrets is malformed"); };
  std::vector<std::string_view> lines = separated_by('\n', text);
  if (!lines.back().empty()) return malformed();
  lines.pop_back();
  SecretCopies copies;
  for (const std::string_view line : lines) {
    const std::vector<std::string_view> fields = separated_by('\t', line);
    if (fields.size() < 4) return malformed();
    const auto* state = std::ranges::find(kCopyStates, fields[1]);
    if (state == kCopyStates.end()) return malformed();
    SecretCopy copy{.state = static_cast<SecretCopy::State>(state - kCopyStates.begin()),
                    .mark = std::string(fields[3]),
                    .confirmed = fields[2] == "1"};
    if (copy.mark.empty() == (copy.state == SecretCopy::State::kIntact)) return malformed();
    for (std::size_t i = 4; i < fields.size(); ++i)
      if (!add_replaced(copy.replaced, fields[i])) return malformed();
    copies[std::string(fields[0])] = std::move(copy);
  }
  return copies;
}

}  // namespace systole::lrmd
