#include "web/api/json.h"

#include <algorithm>
#include <cctype>

#include "base/text.h"

namespace systole::web {
namespace {

constexpr int kDeepestRequest = 8;
constexpr std::size_t kQuotedName = 80;  // Bytes of a user's text in a message.

bool is_word_sign(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte >= 0x80 || std::isalnum(byte) != 0 ||
         std::string_view("_.:@+-").find(c) != std::string_view::npos;
}

bool is_control_sign(char c) {
  return static_cast<unsigned char>(c) < 0x20 && c != '\t' && c != '\n' && c != '\r';
}

}  // namespace

std::string json_line(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Result<Json> parse_request_body(const std::string& text) {
  bool too_deep = false;
  const auto limit_depth = [&](int depth, Json::parse_event_t, Json&) {
    too_deep |= depth > kDeepestRequest;
    return !too_deep;
  };
  Json body = Json::parse(text, limit_depth, false);
  if (too_deep)
    return fail(Errc::kInvalidArgument, "The request is nested deeper than {} levels", kDeepestRequest);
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

std::string Members::word(const std::string& key) {
  std::string value = text(key);
  if (!has(key)) return value;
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

NamedValues Members::values(const std::string& key) {
  const Json* object = take(key, Json::value_t::object, "an object");
  return object == nullptr ? NamedValues{} : checked_values(key, *object);
}

std::vector<NamedValues> Members::list_of_values(const std::string& key) {
  std::vector<NamedValues> list;
  if (const Json* array = take(key, Json::value_t::array, "an array"))
    for (const Json& item : *array) list.push_back(checked_values(key, item));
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
