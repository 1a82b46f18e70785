// Structures as words of the form NAME=VALUE, which fit into one attribute of the CIB. A reader skips the
// names that it does not know, so a later release may add some. A field that has its type's default is left
// out.
//
// A type lists its members once, for the writer and the reader, by a function in its own namespace:
// each_field() for a whole structure, parts_of() for a few numbers, and names_of() for an enum. Pure.
#pragma once

#include <fmt/format.h>

#include <map>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "base/text.h"

namespace systole::cib::named_words {

inline constexpr unsigned kFormat = 1;

template <typename T, typename U>
concept Is = std::is_same_v<std::remove_const_t<T>, U>;

inline std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    const bool plain =
        byte > ' ' && byte < 0x7f && std::string_view("%,:\"'<>&\\").find(c) == std::string_view::npos;
    out += plain ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return out;
}

inline bool unescape(std::string_view text, std::string& out) {
  for (std::size_t i = 0; i < text.size(); ++i) {
    auto byte = static_cast<unsigned char>(text[i]);
    if (text[i] == '%') {
      const auto code = leading_hex_byte(text.substr(i + 1));
      if (!code) return false;
      byte = *code;
      i += 2;
    }
    out += static_cast<char>(byte);
  }
  return true;
}

template <typename T>
std::string written(const T& value) {
  std::vector<std::string> items;
  if constexpr (std::is_same_v<T, std::string>) {
    return escaped(value);
  } else if constexpr (std::is_enum_v<T>) {
    return names_of(value).at(static_cast<std::size_t>(value));
  } else if constexpr (std::is_integral_v<T>) {
    return std::to_string(value);
  } else if constexpr (requires { value->text(); }) {
    return value ? escaped(value->text()) : "";
  } else if constexpr (requires { parts_of(value); }) {
    std::apply([&](const auto&... parts) { items = {written(parts)...}; }, parts_of(value));
    return fmt::to_string(fmt::join(items, "."));
  } else {
    for (const auto& item : value) {
      if constexpr (requires { item.second; })
        items.push_back(written(item.first) + ":" + written(item.second));
      else
        items.push_back(written(item));
    }
    return fmt::to_string(fmt::join(items, ","));
  }
}

template <typename T>
bool parse(std::string_view text, T& value) {
  if constexpr (std::is_same_v<T, std::string>) {
    return unescape(text, value);
  } else if constexpr (std::is_enum_v<T>) {
    const auto& names = names_of(value);
    const auto found = std::ranges::find(names, text);
    if (found != names.end()) value = static_cast<T>(found - names.begin());
    return found != names.end();
  } else if constexpr (std::is_integral_v<T>) {
    const auto number = number_from<std::uint64_t>(text);
    value = static_cast<T>(number.value_or(0));
    return number == static_cast<std::uint64_t>(value);
  } else if constexpr (requires { value->text(); }) {
    std::string inner;
    return unescape(text, inner) && (value = T::value_type::from(inner)).has_value();
  } else if constexpr (requires { parts_of(value); }) {
    const auto items = split<std::string_view>(text, ".");
    std::size_t next = 0;
    const auto take = [&](auto&... parts) {
      return items.size() == sizeof...(parts) && (parse(items[next++], parts) && ...);
    };
    return std::apply(take, parts_of(value));
  } else {
    return std::ranges::all_of(split<std::string_view>(text, ","), [&](std::string_view item) {
      if constexpr (requires { typename T::mapped_type; }) {
        const std::size_t colon = item.find(':');
        std::string key;
        return colon != std::string_view::npos && parse(item.substr(0, colon), key) &&
               parse(item.substr(colon + 1), value[key]);
      } else {
        typename T::value_type one;
        const bool parsed = parse(item, one);
        value.insert(value.end(), std::move(one));
        return parsed;
      }
    });
  }
}

template <typename T>
std::string words_of(const T& value) {
  std::string text = fmt::format("format={}", kFormat);
  each_field(value, [&](const char* name, const auto& field) {
    if (field != std::remove_cvref_t<decltype(field)>{}) text += fmt::format(" {}={}", name, written(field));
  });
  return text;
}

template <typename T>
std::optional<T> from_words(std::string_view text) {
  std::map<std::string_view, std::string_view> words;
  for (const std::string_view word : split<std::string_view>(text))
    if (const std::size_t equals = word.find('='); equals != std::string_view::npos)
      words[word.substr(0, equals)] = word.substr(equals + 1);
  T value;
  bool valid = number_from<unsigned>(words["format"]) == kFormat;
  each_field(value, [&](const char* name, auto& field) {
    if (const auto found = words.find(name); found != words.end())
      valid = parse(found->second, field) && valid;
  });
  return valid ? std::optional(std::move(value)) : std::nullopt;
}

}  // namespace systole::cib::named_words
