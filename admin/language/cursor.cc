#include "admin/language/cursor.h"

#include <algorithm>
#include <cctype>

#include "base/text.h"
#include "cib/document/nearest.h"

namespace systole::crm {
namespace {

bool alnum(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; }
bool wide(char c) { return (static_cast<unsigned char>(c) & 0x80) != 0; }
bool in_id(char c) { return alnum(c) || wide(c) || c == '_' || c == '-' || c == '.'; }

}  // namespace

std::unexpected<Error> Cursor::error(std::string_view what, std::string_view name, const Words& known) const {
  constexpr std::size_t kLongestShown = 200;
  const std::string_view object = words_.empty() ? std::string_view{} : std::string_view(words_.front());
  if (done())
    return fail(Errc::kParse, "syntax in {}: {} at the end of: {}", object, beginning(what, kLongestShown),
                beginning(join(words_, " "), kLongestShown));
  return fail(Errc::kParse, "syntax in {}: {} near <{}>{}", object, beginning(what, kLongestShown),
              beginning(peek(), kLongestShown), cib::did_you_mean(name, known));
}

bool is_assignment(std::string_view word) {
  const auto equals = word.find('=');
  if (equals == std::string_view::npos || equals == 0) return false;
  const auto name = word.substr(0, equals);
  return std::string_view("$@/([{<").find(name.front()) == std::string_view::npos &&
         name.find_first_of(" \t\n\"'") == std::string_view::npos;
}

Assignment split_assignment(std::string_view word) {
  const auto equals = word.find('=');
  return {std::string(word.substr(0, equals)), std::string(word.substr(equals + 1))};
}

std::string parse_score(std::string_view text) {
  if (equal_ignoring_case(text, "mandatory")) return "INFINITY";
  if (equal_ignoring_case(text, "advisory")) return "0";
  std::string_view digits = text;
  const bool negative = !digits.empty() && digits.front() == '-';
  if (!digits.empty() && (digits.front() == '-' || digits.front() == '+')) digits.remove_prefix(1);
  if (equal_ignoring_case(digits, "inf") || equal_ignoring_case(digits, "infinity"))
    return negative ? "-INFINITY" : "INFINITY";
  const bool number = all_digits(digits);
  return number ? std::string(text) : std::string{};
}

std::string format_score(std::string_view score) {
  if (score == "INFINITY" || score == "+INFINITY") return "inf";
  if (score == "-INFINITY") return "-inf";
  return std::string(score);
}

bool valid_id(std::string_view id) {
  if (id.empty()) return false;
  if (!std::isalpha(static_cast<unsigned char>(id.front())) && id.front() != '_' && !wide(id.front()))
    return false;
  return std::all_of(id.begin(), id.end(), in_id);
}

std::string as_id(std::string_view text) {
  std::string id(text);
  std::replace_if(id.begin(), id.end(), [](char c) { return !in_id(c) || wide(c); }, '_');
  return id;
}

Result<void> take_given_id(Cursor& c, const std::string& id, std::set<std::string>& used) {
  if (!valid_id(id)) return c.error(fmt::format("Invalid id '{}'", id));
  if (!used.insert(id).second) return c.error(fmt::format("the id {} is used twice", id));
  c.note_id(id);
  return {};
}

Result<std::string> parse_role_name(const Cursor& c, std::string_view text) {
  const Words roles = {"Started", "Stopped", "Promoted", "Unpromoted", "Master", "Slave"};
  for (const auto& role : roles)
    if (equal_ignoring_case(role, text)) return role;
  return c.error(fmt::format("Invalid role '{}' (use {})", text, join(roles, ", ")), text, roles);
}

}  // namespace systole::crm
