// Cursor: reads words one after the other, and makes the messages that say where reading stopped.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "admin/language/words.h"
#include "base/text.h"

namespace systole::crm {

inline bool ends_in_colon(std::string_view word) { return word.size() > 1 && word.back() == ':'; }

class Cursor {
 public:
  explicit Cursor(const Words& words, std::size_t at = 0) : words_(words), at_(at) {}

  bool done() const { return at_ >= words_.size(); }
  std::string_view peek(std::size_t ahead = 0) const {
    return at_ + ahead < words_.size() ? std::string_view(words_[at_ + ahead]) : std::string_view{};
  }
  std::string next() { return done() ? std::string{} : words_[at_++]; }
  bool accept(std::string_view word) {  // Steps over `word` when it is next, in any case of letters.
    if (done() || !equal_ignoring_case(peek(), word)) return false;
    ++at_;
    return true;
  }
  std::size_t words_left() const { return done() ? 0 : words_.size() - at_; }
  // kParse: "syntax in primitive: WHAT near <word>", with the one of `known` that is nearest to `name`.
  std::unexpected<Error> error(std::string_view what, std::string_view name = {},
                               const Words& known = {}) const;

  // What was read in a way that the writer may not expect.
  void warn(std::string message) { warnings_.push_back(std::move(message)); }
  const Words& warnings() const { return warnings_; }
  // Ids that the text gives to parts of the object; the others are made up.
  void note_id(const std::string& id) { given_ids_.insert(id); }
  const std::set<std::string>& given_ids() const { return given_ids_; }

 private:
  const Words& words_;
  std::size_t at_;
  Words warnings_;
  std::set<std::string> given_ids_;
};

struct Assignment {
  std::string name, value;
};
// name=value, where name holds no blank or quote and does not begin with '$', '@', '/' or a bracket.
bool is_assignment(std::string_view word);
Assignment split_assignment(std::string_view word);

// A score as the CIB has it: "inf" and "mandatory" -> "INFINITY", "advisory" -> "0". Empty when `text` is
// none.
std::string parse_score(std::string_view text);
std::string format_score(std::string_view score);  // "INFINITY" -> "inf"
bool valid_id(std::string_view id);                // May stand for an object in the CIB (an XML NCName).
std::string as_id(std::string_view text);          // With '_' for each sign that an id may not hold.
// Enters an id that the text gives. kParse: it is not valid, or the object has it already.
Result<void> take_given_id(Cursor& c, const std::string& id, std::set<std::string>& used);
// The CIB's spelling of a role in any case of letters. kParse.
Result<std::string> parse_role_name(const Cursor& c, std::string_view text);

}  // namespace systole::crm
