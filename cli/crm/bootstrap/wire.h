// The encoding of Host calls between machines. Every value is a netstring, "LENGTH:BYTES"; a list is its size
// and its elements; a struct is its fields().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <vector>

#include "base/text.h"

namespace systole::crm::bootstrap {

template <typename T>
concept WireNumber = std::is_integral_v<T> || std::is_enum_v<T>;
template <typename T>
concept WireStruct = requires(T value) {
  value.fields();
};

class Encoder {
 public:
  void put(const std::string& text) { bytes_ += std::to_string(text.size()) + ':' + text; }
  void put(WireNumber auto number) { put(std::to_string(static_cast<std::int64_t>(number))); }
  void put(WireStruct auto value) {
    std::apply([this](const auto&... field) { (this->put(field), ...); }, value.fields());
  }
  template <typename T>
  void put(const std::optional<T>& value) {
    put(value.has_value());
    if (value) put(*value);
  }
  template <typename T>
  void put(const std::vector<T>& list) {
    put(list.size());
    for (const T& element : list) put(element);
  }

  const std::string& bytes() const { return bytes_; }

 private:
  std::string bytes_;
};

// Each get() returns false if the bytes do not hold such a value.
class Decoder {
 public:
  explicit Decoder(std::string_view bytes) : rest_(bytes) {}

  bool get(std::string& text) {
    const auto colon = rest_.find(':');
    std::size_t size = 0;
    if (colon == std::string_view::npos || !parse(rest_.substr(0, colon), size) ||
        size >= rest_.size() - colon)
      return false;
    text = rest_.substr(colon + 1, size);
    rest_.remove_prefix(colon + 1 + size);
    return true;
  }
  template <WireNumber T>
  bool get(T& number) {
    std::string text;
    std::int64_t value = 0;
    if (!get(text) || !parse(text, value)) return false;
    number = static_cast<T>(value);
    return true;
  }
  bool get(WireStruct auto& value) {
    return std::apply([this](auto&... field) { return (this->get(field) && ...); }, value.fields());
  }
  template <typename T>
  bool get(std::optional<T>& value) {
    bool present = false;
    return get(present) && (!present || get(value.emplace()));
  }
  template <typename T>
  bool get(std::vector<T>& list) {
    std::size_t size = 0;
    if (!get(size)) return false;
    while (list.size() < size)
      if (!get(list.emplace_back())) return false;
    return true;
  }

 private:
  template <typename Number>
  static bool parse(std::string_view text, Number& number) {
    const auto value = number_from<Number>(text);
    if (value) number = *value;
    return value.has_value();
  }

  std::string_view rest_;
};

}  // namespace systole::crm::bootstrap
