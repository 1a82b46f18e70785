// JSON for the API: the type, and a reader that checks the members of a request.
#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "web/http/limits.h"

namespace systole::web {

using Json = nlohmann::json;
using NamedValues = std::map<std::string, std::string>;

// On one line. Bytes that are not UTF-8 become U+FFFD.
std::string json_line(const Json& value);

// kInvalidArgument unless `text` is a JSON object of modest depth and size.
Result<Json> parse_request_body(const std::string& text);

// Reads the members of a request. A getter returns an empty value for a faulty member; finish() then has the
// first fault. Strings never hold control characters other than tab and line breaks.
class Members {
 public:
  explicit Members(const Json& object) : object_(object) {}

  bool has(const std::string& key) const { return object_.contains(key); }
  void require(const std::string& key);

  std::string text(const std::string& key);
  // An id, agent, address or duration: one word that no shell takes for an option or an assignment.
  std::string word(const std::string& key);
  std::string required_word(const std::string& key);
  bool flag(const std::string& key);
  std::string choice(const std::string& key, std::initializer_list<std::string_view> choices);
  std::vector<std::string> required_words(const std::string& key);  // At least one, and none twice.
  std::vector<std::vector<std::string>> lists_of_words(const std::string& key, std::size_t most);
  NamedValues values(const std::string& key, std::size_t most = limits::kListItems);  // An object of strings.
  std::vector<NamedValues> list_of_values(const std::string& key);

  const Json* any(const std::string& key);  // Null if it is not given.

  void refuse(std::string message);
  // kInvalidArgument for a fault, or for a member that no getter asked for.
  Result<void> finish() const;

 private:
  const Json* take(const std::string& key, Json::value_t type, std::string_view expected);
  bool is_within(const std::string& key, std::size_t items, std::size_t most);
  std::string checked_word(const std::string& key, std::string value);
  std::vector<std::string> checked_words(const std::string& key, const Json& array);
  NamedValues checked_values(const std::string& key, const Json& object);
  std::string checked_text(const std::string& key, const Json& value);

  const Json& object_;
  std::set<std::string> taken_;
  std::optional<std::string> fault_;
};

// Letters, digits, and a few signs that neither crm nor a Unix shell treats specially; not empty.
bool is_plain_word(std::string_view text);

}  // namespace systole::web
