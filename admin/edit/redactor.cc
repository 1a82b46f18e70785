#include "admin/edit/redactor.h"

#include <algorithm>
#include <cctype>
#include <vector>

#include "admin/edit/fit.h"
#include "admin/language/xml.h"
#include "base/secrets.h"
#include "base/text.h"
#include "cib/document/values.h"

namespace systole::crm {
namespace {

// A shorter one is hidden where it is set, but not searched for: it would match all over a log.
constexpr std::size_t kShortestSearched = 4;

struct SecretSpan {
  std::size_t begin = 0, end = 0;
};

// The value behind the name that goes on at `at`: NAME=VALUE, NAME: VALUE, or --NAME VALUE.
SecretSpan value_behind(std::string_view text, std::size_t at) {
  const auto in_name = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
  };
  std::size_t first = at;
  while (first > 0 && in_name(text[first - 1])) --first;
  while (at < text.size() && in_name(text[at])) ++at;
  const bool option = text[first] == '-' && text.substr(at, 1) == " ";
  if (at == text.size() || (text[at] != '=' && text[at] != ':' && !option)) return {};
  at = text.find_first_not_of(' ', at + 1);
  if (at == std::string_view::npos) return {};
  const bool quoted = text[at] == '"' || text[at] == '\'';
  const std::string ends = quoted ? std::string{text[at], '\n'} : std::string(" \t\n\"'");
  at += quoted ? 1 : 0;
  return {at, std::min(text.find_first_of(ends, at), text.size())};
}

// The password of SCHEME://USER:PASSWORD@HOST, whose "://" is at `at`.
SecretSpan password_of_url(std::string_view text, std::size_t at) {
  at += 3;
  const auto authority = text.substr(at, text.find_first_of("/ \t\n\"'", at) - at);
  const auto end = authority.rfind('@'), colon = authority.find(':');
  if (end == std::string_view::npos) return {};
  return {at + (colon < end ? colon + 1 : 0), at + end};
}

std::string escaped_for_xml(std::string_view value) {
  std::string text;
  for (const char c : value)
    text += c == '&'   ? "&amp;"
            : c == '<' ? "&lt;"
            : c == '>' ? "&gt;"
            : c == '"' ? "&quot;"
                       : std::string(1, c);
  return text;
}

std::string without(std::string_view text, std::string_view secret) {
  std::string rest;
  for (auto at = text.find(secret); at != std::string_view::npos; at = text.find(secret)) {
    rest.append(text.substr(0, at)).append(kObscured);
    text.remove_prefix(at + secret.size());
  }
  return rest.append(text);
}

}  // namespace

bool Redactor::is_secret(std::string_view name) const {
  return is_secret_name(name) || (also_secret_ && also_secret_(std::string(name)));
}

void Redactor::hide(pugi::xml_attribute value) {
  const std::string_view text = value.value();
  if (text.empty() || text == "lrm://") return;  // That only says that it is stored elsewhere.
  if (text.size() >= kShortestSearched && text != kObscured && !cib::parse_boolean(text))
    known_.emplace(text);
  value.set_value(std::string(kObscured).c_str());
}

void Redactor::redact_tree(pugi::xml_node tree) {
  walk(tree, [&](pugi::xml_node element) {
    if (name_of(element) == "nvpair" && is_secret(attr(element, "name"))) hide(element.attribute("value"));
    // A patch has a changed value twice.
    const auto changed = element.parent().parent().child("change-result").child("nvpair");
    if (name_of(element) == "change-attr" && attr(element, "name") == "value" &&
        is_secret(attr(changed, "name")))
      hide(element.attribute("value"));
    // The address of a web hook is its password.
    if (name_of(element) == "recipient" && attr(element, "value").starts_with("http"))
      hide(element.attribute("value"));
    // A digest of all parameters would confirm a guess.
    for (const char* digest : {"op-digest", "op-restart-digest"}) element.remove_attribute(digest);
    for (const char* name : {"value", "description", "exit-reason", "options", "run-command"})
      if (auto attribute = element.attribute(name))
        attribute.set_value(redact_inline(attribute.value()).c_str());
    for (auto child : element.children())
      if (child.type() == pugi::node_comment) child.set_value(redact_inline(child.value()).c_str());
  });
}

std::string Redactor::redact_inline(std::string text) {
  for (const std::string_view mark : {"passw", "passphrase", "secret", "pw=", "pw:", "pwd=", "://"}) {
    const std::string small = lower_case(text);
    std::string kept;
    std::size_t done = 0;
    for (auto at = small.find(mark); at != std::string::npos; at = small.find(mark, std::max(at + 1, done))) {
      const auto span = mark == "://" ? password_of_url(text, at) : value_behind(text, at);
      if (span.begin == span.end) continue;
      kept.append(text, done, span.begin - done).append(kObscured);
      done = span.end;
    }
    text = kept.append(text, done);
  }
  return text;
}

std::string Redactor::redact_text(std::string text) {
  // The longest first: one may be a part of another.
  std::vector<std::string> secrets(known_.begin(), known_.end());
  std::ranges::sort(secrets, [](const auto& a, const auto& b) { return a.size() > b.size(); });
  for (const auto& secret : secrets) text = without(without(text, secret), escaped_for_xml(secret));
  return redact_inline(std::move(text));
}

}  // namespace systole::crm
