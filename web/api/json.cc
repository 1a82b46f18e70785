#include "web/api/json.h"

#include <algorithm>
#include <cctype>

#include <fmt/ranges.h>
#include "base/text.h"
#include "web/http/limits.h"

namespace systole::web {
namespace {

constexpr std::size_t kQuotedName = 80;  // Bytes of a user's text in a message.

bool is_word_sign(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte >= 0x80 || std::isalnum(byte) != 0 ||
         std::string_view("_.:@+-").find(c) != std::string_view::npos;
}

// Before the parser allocates anything. It need not be exact for what is not JSON.
Result<void> check_extent(std::string_view text) {
  std::size_t depth = 0, values = 0;
  bool in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '\\') ++at;
    if (c == '"') in_string = !in_string;
    if (in_string) continue;
    const bool opens = c == '[' || c == '{';
    if ((c == ']' || c == '}') && depth > 0) --depth;
    if (opens && ++depth > limits::kJsonDepth)
      return fail(Errc::kInvalidArgument, "The request is nested deeper than {} levels", limits::kJsonDepth);
    if ((opens || c == ',') && ++values > limits::kJsonValues)
      return fail(Errc::kInvalidArgument, "The request has more than {} values", limits::kJsonValues);
  }
  return {};
}

bool is_control_sign(char c) {
  return static_cast<unsigned char>(c) < 0x20 && c != '\t' && c != '\n' && c != '\r';
}

}  // namespace

std::string json_line(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Result<Json> parse_request_body(const std::string& text) {
  if (auto modest = check_extent(text); !modest) return fail(modest.error());
  Json body = Json::parse(text, nullptr, false);
  if (!body.is_object()) return fail(Errc::kInvalidArgument, "The request's body is not a JSON object");
  return body;
}

bool is_plain_word(std::string_view text) { return !text.empty() && std::ranges::all_of(text, is_word_sign); }

void Members::refuse(std::string message) {
  if (!fault_) fault_ = std::move(message);
}

void Members::require(const std::string& key) {
  if (!has(key)) refuse(fmt::format("The member \"{}\" is missing", key));
}

const Json* Members::take(const std::string& key, Json::value_t type, std::string_view expected) {
  taken_.insert(key);
  const auto found = object_.find(key);
  if (found == object_.end()) return nullptr;
  if (found->type() == type) return &*found;
  refuse(fmt::format("The member \"{}\" must be {}", key, expected));
  return nullptr;
}

const Json* Members::any(const std::string& key) {
  taken_.insert(key);
  return has(key) ? &object_.at(key) : nullptr;
}

std::string Members::checked_text(const std::string& key, const Json& value) {
  if (value.is_string() && std::ranges::none_of(value.get_ref<const std::string&>(), is_control_sign))
    return value.get<std::string>();
  refuse(fmt::format("The value of \"{}\" must be a string without control characters",
                     beginning(key, kQuotedName)));
  return {};
}

std::string Members::text(const std::string& key) {
  const Json* value = take(key, Json::value_t::string, "a string");
  return value == nullptr ? "" : checked_text(key, *value);
}

std::string Members::word(const std::string& key) { return has(key) ? checked_word(key, text(key)) : ""; }

std::string Members::checked_word(const std::string& key, std::string value) {
  std::string bare = value;
  std::erase_if(bare, [](char c) { return c == '[' || c == ']'; });  // Around an IPv6 address.
  if (is_plain_word(bare) && !value.starts_with('-')) return value;
  refuse(fmt::format(
      "\"{}\" is not a valid {}: it must be one word of letters, digits, '_', '.' and '-' that does "
      "not begin with '-'",
      beginning(value, kQuotedName), key));
  return {};
}

std::string Members::required_word(const std::string& key) {
  require(key);
  return word(key);
}

bool Members::flag(const std::string& key) {
  const Json* value = take(key, Json::value_t::boolean, "true or false");
  return value != nullptr && value->get<bool>();
}

NamedValues Members::checked_values(const std::string& key, const Json& object) {
  NamedValues found;
  if (!object.is_object()) refuse(fmt::format("Each item of \"{}\" must be an object", key));
  for (auto item = object.begin(); object.is_object() && item != object.end(); ++item) {
    if (item.key().empty() || std::ranges::any_of(item.key(), is_control_sign))
      refuse(fmt::format("A name in \"{}\" is empty or has a control character", key));
    found.emplace(item.key(), checked_text(item.key(), item.value()));
  }
  return found;
}

bool Members::is_within(const std::string& key, std::size_t items, std::size_t most) {
  if (items > most) refuse(fmt::format("The member \"{}\" may have {} items", key, most));
  return items <= most;
}

std::vector<std::string> Members::checked_words(const std::string& key, const Json& array) {
  std::vector<std::string> list;
  if (!array.is_array() || array.empty())
    refuse(fmt::format("Name at least one in a list of \"{}\"", key));
  else if (is_within(key, array.size(), limits::kListItems))
    for (const Json& item : array) list.push_back(checked_word("name", checked_text(key, item)));
  if (std::set(list.begin(), list.end()).size() < list.size())
    refuse(fmt::format("A list of \"{}\" has a name twice", key));
  return list;
}

std::vector<std::string> Members::required_words(const std::string& key) {
  require(key);
  const Json* array = take(key, Json::value_t::array, "an array");
  return array == nullptr ? std::vector<std::string>() : checked_words(key, *array);
}

std::vector<std::vector<std::string>> Members::lists_of_words(const std::string& key, std::size_t most) {
  std::vector<std::vector<std::string>> lists;
  if (const Json* array = take(key, Json::value_t::array, "an array");
      array != nullptr && is_within(key, array->size(), most))
    for (const Json& item : *array) lists.push_back(checked_words(key, item));
  return lists;
}

std::string Members::choice(const std::string& key, std::initializer_list<std::string_view> choices) {
  std::string value = text(key);
  if (has(key) && std::ranges::count(choices, value) == 0)
    refuse(fmt::format("The member \"{}\" must be one of {}", key, fmt::join(choices, ", ")));
  return value;
}

NamedValues Members::values(const std::string& key, std::size_t most) {
  const Json* object = take(key, Json::value_t::object, "an object");
  return object == nullptr || !is_within(key, object->size(), most) ? NamedValues{}
                                                                    : checked_values(key, *object);
}

std::vector<NamedValues> Members::list_of_values(const std::string& key) {
  std::vector<NamedValues> list;
  if (const Json* array = take(key, Json::value_t::array, "an array");
      array != nullptr && is_within(key, array->size(), limits::kListItems))
    for (const Json& item : *array)
      if (is_within(key, item.size(), limits::kListItems)) list.push_back(checked_values(key, item));
  return list;
}

Result<void> Members::finish() const {
  if (fault_) return fail(Errc::kInvalidArgument, "{}", *fault_);
  for (auto member = object_.begin(); member != object_.end(); ++member)
    if (!taken_.contains(member.key()))
      return fail(Errc::kInvalidArgument, "This action has no member \"{}\"",
                  beginning(member.key(), kQuotedName));
  return {};
}

}  // namespace systole::web
