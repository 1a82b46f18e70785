#include "agents/fence/protocol/options.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <cstring>
#include <optional>
#include "base/text.h"

namespace systole::fence {
namespace {

constexpr double kMostSeconds = 86400;

std::string underscored(std::string_view name) {
  std::string result(name);
  std::ranges::replace(result, '-', '_');
  return result;
}

std::optional<Milliseconds> seconds_value(std::string_view text) {
  const bool milliseconds = text.ends_with("ms");
  text.remove_suffix(milliseconds ? 2 : text.ends_with('s') ? 1 : 0);
  const auto number = number_from<double>(text);
  if (!number) return std::nullopt;
  const double seconds = milliseconds ? *number / 1000 : *number;
  if (std::isnan(seconds) || seconds < 0 || seconds > kMostSeconds) return std::nullopt;
  return Milliseconds(std::llround(seconds * 1000));
}

// The value in its one spelling.
Result<std::string> checked_value(const Parameter& parameter, const std::string& name,
                                  const std::string& value) {
  const auto is = [&](std::string_view word) { return equal_ignoring_case(value, word); };
  const auto invalid = [&](std::string_view expected) {
    return fail(Errc::kInvalidConfig, "Invalid value for {}: \"{}\" (expected {})", name, value, expected);
  };
  switch (parameter.type) {
    case ValueType::kBoolean:
      if (is("1") || is("true") || is("yes") || is("on")) return "1";
      if (is("0") || is("false") || is("no") || is("off")) return "0";
      return invalid("true or false");
    case ValueType::kInteger:
      if (number_from<int>(value).value_or(-1) < 0) return invalid("a whole number, 0 or more");
      return value;
    case ValueType::kSeconds:
      if (!seconds_value(value)) return invalid("seconds, such as 5 or 0.5");
      return value;
    case ValueType::kSelect:
      if (const auto found = std::ranges::find_if(parameter.choices, is); found != parameter.choices.end())
        return *found;
      return invalid(fmt::format("one of {}", fmt::join(parameter.choices, ", ")));
    default:
      return value;
  }
}

Result<const Parameter*> parameter_named(const Description& description, const std::string& name) {
  for (const Parameter& parameter : description.parameters) {
    if (name == parameter.name || (!name.empty() && name == parameter.old_name)) return &parameter;
  }
  for (const Unsupported& other : description.unsupported) {
    if (other.name == name)
      return fail(Errc::kUnsupported, "Parameter {} is not supported: {}. Remove it", name, other.reason);
  }
  return fail(Errc::kInvalidConfig, "Unknown parameter {}; \"crm ra info stonith:{}\" lists the parameters",
              name, description.type);
}

bool meant_for_fencer(const std::string& name) {
  return name.starts_with("pcmk_") || name.starts_with("CRM_meta_") || name == "stonith_timeout" ||
         name == "provides" || name == "priority";
}

class FlagReader {
 public:
  FlagReader(const Description& description, std::span<char*> arguments)
      : description_(description), rest_(arguments) {}

  Result<Assignments> read() {
    const std::size_t count = rest_.size();
    while (!rest_.empty()) {
      char* word = next();
      if (word[0] != '-' || word[1] == '\0')
        return fail(Errc::kInvalidArgument, "Argument {} is not an option; see --help", count - rest_.size());
      const auto done = word[1] == '-' ? long_flag(word + 2) : short_flags(word + 1);
      if (!done) return fail(done.error());
    }
    return std::move(found_);
  }

 private:
  char* next() {
    char* word = rest_.front();
    rest_ = rest_.subspan(1);
    return word;
  }

  Result<void> long_flag(char* word) {
    char* equals = std::strchr(word, '=');
    const auto parameter =
        parameter_named(description_, underscored(equals != nullptr ? std::string_view(word, equals) : word));
    if (!parameter) return fail(parameter.error());
    return take(**parameter, equals != nullptr ? equals + 1 : nullptr);
  }

  Result<void> short_flags(char* letters) {
    for (; *letters != '\0'; ++letters) {
      const auto parameter = std::ranges::find(description_.parameters, *letters, &Parameter::letter);
      if (parameter == description_.parameters.end())
        return fail(Errc::kInvalidArgument, "Unknown option -{}; see --help", *letters);
      if (parameter->type != ValueType::kBoolean)
        return take(*parameter, letters[1] != '\0' ? letters + 1 : nullptr);
      found_.emplace_back(parameter->name, "1");
    }
    return {};
  }

  Result<void> take(const Parameter& parameter, char* value) {
    if (value == nullptr && parameter.type != ValueType::kBoolean) {
      if (rest_.empty()) return fail(Errc::kInvalidArgument, "Option {} needs a value", parameter.name);
      value = next();
    }
    found_.emplace_back(parameter.name, value != nullptr ? value : "1");
    if (value != nullptr && parameter.type == ValueType::kSecret) std::memset(value, 'X', std::strlen(value));
    return {};
  }

  const Description& description_;
  std::span<char*> rest_;
  Assignments found_;
};

}  // namespace

Result<Assignments> parse_input(std::string_view input) {
  Assignments found;
  for (int number = 1; !input.empty(); ++number) {
    std::string_view line = take_until(input, '\n');
    if (trimmed(line).empty() || trimmed(line).front() == '#') continue;
    if (line.ends_with('\r')) line.remove_suffix(1);
    const std::size_t equals = line.find('=');
    if (equals == line.npos || line.find('\0') != line.npos)
      return fail(Errc::kParse, "Line {} of standard input is not of the form NAME=VALUE", number);
    found.emplace_back(trimmed(line.substr(0, equals)), line.substr(equals + 1));
  }
  return found;
}

Result<Assignments> parse_flags(const Description& description, std::span<char*> arguments) {
  return FlagReader(description, arguments).read();
}

Result<Options> Options::read(const Description& description, const Assignments& assignments) {
  Options options;
  for (const Parameter& parameter : description.parameters)
    options.defaults_[parameter.name] = parameter.standard;
  for (const auto& [written, raw] : assignments) {
    const std::string name = underscored(written);
    if (name == "nodename") options.given_[name] = trimmed(raw);
    if (name == "nodename" || meant_for_fencer(name)) continue;
    const auto parameter = parameter_named(description, name);
    if (!parameter) return fail(parameter.error());
    const std::string value((*parameter)->type == ValueType::kSecret ? raw : trimmed(raw));
    options.given_.erase((*parameter)->name);
    if (value.empty()) continue;
    const auto checked = checked_value(**parameter, name, value);
    if (!checked) return fail(checked.error());
    options.given_[(*parameter)->name] = *checked;
  }
  return options;
}

std::string Options::text(const std::string& name) const {
  if (const auto found = given_.find(name); found != given_.end()) return found->second;
  const auto found = defaults_.find(name);
  return found == defaults_.end() ? std::string() : found->second;
}

int Options::integer(const std::string& name) const { return number_from<int>(text(name)).value_or(0); }

Milliseconds Options::time(const std::string& name) const {
  return seconds_value(text(name)).value_or(Milliseconds::zero());
}

std::vector<std::string> split_list(std::string_view text, std::string_view separators) {
  std::vector<std::string> parts;
  for (const std::string& part : split(text, separators))
    if (!trimmed(part).empty()) parts.emplace_back(trimmed(part));
  return parts;
}

}  // namespace systole::fence
