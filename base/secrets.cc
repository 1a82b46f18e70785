#include "base/secrets.h"

#include <algorithm>
#include <cctype>
#include "base/text.h"

namespace systole {
namespace {

constexpr std::string_view kValueEnds = " \t\r\n\"'";

bool is_name_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
}

bool contains_any(std::string_view name, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [&](std::string_view part) { return name.find(part) != name.npos; });
}

std::string_view leading_value(std::string_view text, std::string_view ends = kValueEnds) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  if (!text.starts_with('"') && !text.starts_with('\'')) return text.substr(0, text.find_first_of(ends));
  return text.substr(1, text.substr(1).find_first_of(std::string{text.front(), '\n'}));
}

// Of USER:PASSWORD@HOST/PATH. People write a "/" in a password without escaping it.
std::string_view url_password(std::string_view url) {
  constexpr std::size_t kLongestAuthority = 1024;
  url = url.substr(0, kLongestAuthority);
  url = url.substr(0, url.find_first_of(kValueEnds));
  const std::string_view authority = url.substr(0, url.find('/'));
  const std::size_t colon = authority.find(':');
  std::size_t end = authority.rfind('@');
  if (end == url.npos && colon != url.npos && !url.starts_with('[') &&
      !number_from<std::uint16_t>(authority.substr(colon + 1)))
    end = url.find('@');
  return end == url.npos ? std::string_view() : url.substr(0, end).substr(colon < end ? colon + 1 : 0);
}

// A short option means a password only to some programs. A line may have the arguments without the program's
// name, so the option for the user's name tells the program too.
struct ShortOptions {
  explicit ShortOptions(std::string_view line)
      : of_mysql(contains_any(line, {"mysql", "mariadb", " -u"}) || line.starts_with("-u")),
        of_ipmitool(contains_any(line, {"ipmi", " -U"}) || line.starts_with("-U")),
        of_sshpass(line.contains("sshpass")),
        of_redis(contains_any(line, {"redis-cli", "valkey-cli"})) {}

  // `word` begins with a hyphen, and `rest` follows it in the same text.
  std::string_view secret_after(std::string_view word, std::string_view rest) const {
    const std::string_view attached(word.data() + 2, word.size() + rest.size() - 2);
    if (word == "-u" || word == "--user") {  // As curl has it: USER:PASSWORD
      const std::string_view login = leading_value(rest.substr(std::min<std::size_t>(rest.size(), 1)));
      const std::size_t colon = login.find(':');
      if (colon == login.npos || all_digits(login.substr(0, colon)) || login.contains("://")) return {};
      return login.substr(colon + 1);
    }
    if ((of_ipmitool && word.starts_with("-P")) || (of_sshpass && word.starts_with("-p")) ||
        (of_redis && word == "-a"))
      return leading_value(attached);
    return of_mysql && word.starts_with("-p") && !attached.starts_with(' ') ? leading_value(attached)
                                                                            : std::string_view();
  }

  bool of_mysql, of_ipmitool, of_sshpass, of_redis;
};

// The secret that a word announces. `before` is the character before the word, and `rest` follows it.
std::string_view announced_secret(char before, std::string_view word, std::string_view rest, TextKind kind) {
  if (rest.starts_with("://")) return url_password(rest.substr(3));
  if (word == "Bearer" && rest.starts_with(' ')) return leading_value(rest);
  // The name of a member in JSON.
  if ((before == '"' || before == '\'') && rest.starts_with(before) && rest.substr(1).starts_with(':'))
    rest.remove_prefix(1);
  const bool option = word.starts_with('-') && rest.starts_with(' ');
  if (!option && !rest.starts_with('=') && !rest.starts_with(':')) return {};
  const std::string name = lower_case(word);
  if (name.ends_with("authorization") && rest.starts_with(':'))
    return leading_value(rest.substr(1), "\r\n\"'");
  if (!is_secret_name(name)) return {};
  // The quotes may enclose the whole pair, as in systemd's Environment=.
  if (kind == TextKind::kValue && (before == '"' || before == '\'') && rest.starts_with('='))
    return leading_value(rest.substr(1), std::string{before, '\n'});
  if (contains_any(name, {"passw", "passphrase", "secret"}) || name.ends_with("pw") || name.ends_with("pwd"))
    return leading_value(rest.substr(1));
  if (rest.starts_with('=') && (before == '?' || before == '&' || before == ';'))
    return leading_value(rest.substr(1), "& \t\r\n\"'");
  return kind == TextKind::kValue || word.starts_with("--") ? leading_value(rest.substr(1))
                                                            : std::string_view();
}

}  // namespace

bool is_secret_name(std::string_view name, const SecretNames& declared) {
  const std::string lower = lower_case(name);
  return contains_any(lower, {"passw", "passphrase", "pwd", "secret", "token", "community", "credential",
                              "masterauth", "cli_auth"}) ||
         lower.ends_with("key") || lower.ends_with("pass") || lower.ends_with("pw") ||
         lower.ends_with("_kg") || declared.contains(name);
}

std::vector<std::string_view> inline_secrets(std::string_view text, TextKind kind) {
  std::vector<std::string_view> secrets;
  ShortOptions options("");  // Of the line that ends at `line_end`.
  for (std::size_t at = 0, line_end = 0; at < text.size(); ++at) {
    const std::size_t first = at;
    while (at < text.size() && is_name_character(text[at])) ++at;
    const char before = first == 0 ? ' ' : text[first - 1];
    const std::string_view word = text.substr(first, at - first), rest = text.substr(at);
    std::string_view secret = announced_secret(before, word, rest, kind);
    if (secret.empty() && word.size() > 1 && word.starts_with('-') && kValueEnds.contains(before)) {
      if (first >= line_end) {
        const std::size_t line = text.rfind('\n', first) + 1;
        line_end = text.find('\n', first);
        options = ShortOptions(text.substr(line, line_end - line));
      }
      secret = options.secret_after(word, rest);
    }
    if (secret.empty()) continue;
    secrets.push_back(secret);
    at = static_cast<std::size_t>(secret.data() - text.data()) + secret.size();
  }
  return secrets;
}

std::string without_values(std::string text, std::vector<std::string_view> secrets, std::string_view mask) {
  std::erase(secrets, "");
  std::ranges::sort(secrets, std::greater(), [](std::string_view secret) { return secret.size(); });
  for (const std::string_view secret : secrets) {
    std::string kept;
    std::size_t done = 0;
    for (auto at = text.find(secret); at != text.npos; at = text.find(secret, done)) {
      kept.append(text, done, at - done).append(mask);
      done = at + secret.size();
    }
    if (done > 0) text = kept.append(text, done);
  }
  return text;
}

std::vector<std::string_view> secrets_of(std::string_view name, std::string_view value,
                                         const SecretNames& declared) {
  // An exit reason is one line, so it may hold a single line of a key.
  auto secrets = is_secret_name(name, declared) ? split<std::string_view>(value, "\r\n")
                                                : inline_secrets(value, TextKind::kValue);
  for (std::string_view& secret : secrets) secret = trimmed(secret);
  std::erase_if(secrets, [](std::string_view secret) {
    return secret.size() < kShortestSearchedSecret || secret == "true" || secret == "false";
  });
  return secrets;
}

}  // namespace systole
