// Texts that are compared and looked up all the time.
#pragma once

#include <cstring>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>

namespace systole::pengine::engine {

// A text that is mostly compared with literals: the lengths first, and then without a call.
struct Name : std::string {
  using std::string::string;
  Name() = default;
  Name(std::string text) : std::string(std::move(text)) {}
  template <std::size_t N>
  friend bool operator==(const Name& name, const char (&literal)[N]) {
    return name.size() == N - 1 && std::memcmp(name.data(), literal, N - 1) == 0;
  }
};

// The same, being someone else's.
struct Word : std::string_view {
  using std::string_view::string_view;
  constexpr Word() = default;
  constexpr Word(std::string_view text) : std::string_view(text) {}
  Word(const std::string& text) : std::string_view(text) {}
  template <std::size_t N>
  friend bool operator==(Word word, const char (&literal)[N]) {
    return word.size() == N - 1 && std::memcmp(word.data(), literal, N - 1) == 0;
  }
};
// What an operation does: "start". The text is a literal, the document's, or kept by the cluster (keep_task).
using Task = Word;

// A text of the document whose length is asked for only where it matters.
class Text {
 public:
  constexpr Text(const char* text = "") : text_(text) {}
  operator std::string_view() const { return text_; }
  bool empty() const { return *text_ == '\0'; }
  friend bool operator==(Text a, Text b) { return std::strcmp(a.text_, b.text_) == 0; }
  friend bool operator==(Text a, std::string_view b) { return std::string_view(a) == b; }

 private:
  const char* text_;
};

// Tables by text that are asked with views.
struct TextHash {
  using is_transparent = void;
  std::size_t operator()(std::string_view text) const { return std::hash<std::string_view>{}(text); }
};
template <class T>
using TextTable = std::unordered_map<std::string, T, TextHash, std::equal_to<>>;

}  // namespace systole::pengine::engine
