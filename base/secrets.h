// What is secret. The executor, the fencer, the support report and the console all use these rules.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace systole {

// The parameters that an agent's metadata declares with private="1".
using SecretNames = std::set<std::string, std::less<>>;

// A shorter secret is hidden where it is set, but not searched for: it would match all over a text.
inline constexpr std::size_t kShortestSearchedSecret = 4;

bool is_secret_name(std::string_view name, const SecretNames& declared = {});

enum class TextKind {
  kValue,  // Of a parameter.
  kProse,  // A log or a file, in which "token: 3000" and "transition-key=..." hold no secret.
};

// The parts of `text` that are secrets by their context, in order: password=VALUE and its like, the password
// of a URL, the credentials of an Authorization header, and the password options of some well-known programs.
std::vector<std::string_view> inline_secrets(std::string_view text, TextKind kind);

// Replaces each of the `secrets`, the longest first: one may be a part of another.
std::string without_values(std::string text, std::vector<std::string_view> secrets,
                           std::string_view mask = "***");

// What to search an agent's output for, if it was given this parameter.
std::vector<std::string_view> secrets_of(std::string_view name, std::string_view value,
                                         const SecretNames& declared);

// `parameters` are pairs of a name and a value.
template <typename Parameters>
std::string without_secrets(std::string text, const Parameters& parameters,
                            const SecretNames& declared = {}) {
  if (text.empty()) return text;
  std::vector<std::string_view> secrets;
  for (const auto& [name, value] : parameters)
    for (const std::string_view secret : secrets_of(name, value, declared)) secrets.push_back(secret);
  return without_values(std::move(text), std::move(secrets));
}

}  // namespace systole
