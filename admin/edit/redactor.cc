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

std::string without_inline(std::string_view text, TextKind kind) {
  std::string kept;
  for (const std::string_view secret : inline_secrets(text, kind)) {
    const auto at = static_cast<std::size_t>(secret.data() - text.data());
    kept.append(text.substr(0, at)).append(kObscured);
    text.remove_prefix(at + secret.size());
  }
  return kept.append(text);
}

}  // namespace

bool has_mask(std::string_view value) {
  for (std::size_t at = value.find(kObscured); at != value.npos;) {
    const std::size_t end = std::min(value.find_first_not_of('*', at), value.size());
    if (end - at == kObscured.size()) return true;
    at = value.find(kObscured, end);
  }
  return false;
}

bool Redactor::is_secret(std::string_view name) const {
  return is_secret_name(name, declared_) || (also_secret_ && also_secret_(std::string(name)));
}

// The program tells what the options in its arguments mean. A patch has only the arguments, so the program is
// remembered from an earlier tree. If it is not known, it may be any. Empty for another element.
std::string Redactor::program_before(pugi::xml_node pair) {
  if (attr(pair, "name") != "arguments") return {};
  std::string& program = programs_[std::string(attr(pair, "id"))];
  const std::string_view command =
      attr(pair.parent().find_child_by_attribute("nvpair", "name", "command"), "value");
  const std::string_view name = command.substr(command.rfind('/') + 1);
  if (!name.empty() && inline_secrets(name, TextKind::kValue).empty()) program = std::string(name) + ' ';
  return program.empty() ? "mysql ipmitool sshpass redis-cli " : program;
}

void Redactor::remember(std::string_view secret) {
  if (secret.size() < kShortestSearchedSecret || secret == kObscured || cib::parse_boolean(secret)) return;
  known_.emplace(secret);
  known_.insert(escaped_for_xml(secret));
}

void Redactor::hide(pugi::xml_attribute value, std::vector<std::string>& hidden) {
  const std::string_view text = value.value();
  if (text.empty() || text == "lrm://") return;  // That only says that it is stored elsewhere.
  remember(text);
  hidden.emplace_back(text);
  value.set_value(std::string(kObscured).c_str());
}

std::vector<std::string> Redactor::redact_tree(pugi::xml_node tree) {
  std::vector<std::string> hidden;
  const auto is_secret_whole = [this](pugi::xml_node element) {
    if (name_of(element) == "nvpair") return is_secret(attr(element, "name"));
    // The address of a web hook is its password.
    return name_of(element) == "recipient" && attr(element, "value").starts_with("http");
  };
  walk(tree, [&](pugi::xml_node element) {
    // A patch has a changed value twice.
    const bool is_new_value = name_of(element) == "change-attr" && attr(element, "name") == "value";
    const pugi::xml_node owner =
        is_new_value ? element.parent().parent().child("change-result").first_child() : element;
    if (is_secret_whole(owner)) hide(element.attribute("value"), hidden);
    // A digest of all parameters would confirm a guess.
    for (const char* digest : {"op-digest", "op-restart-digest", "op-started-digest"})
      element.remove_attribute(digest);
    for (const char* name : {"value", "description", "exit-reason", "options", "run-command"}) {
      pugi::xml_attribute attribute = element.attribute(name);
      const TextKind kind = is_one_of(name, "description exit-reason") ? TextKind::kProse : TextKind::kValue;
      if (!attribute) continue;
      const std::string program = program_before(owner), text = program + attribute.value();
      const std::vector<std::string_view> secrets = inline_secrets(text, kind);
      if (secrets.empty()) continue;
      hidden.insert(hidden.end(), secrets.begin(), secrets.end());
      attribute.set_value(without_inline(text, kind).substr(program.size()).c_str());
    }
    for (auto child : element.children())
      if (child.type() == pugi::node_comment)
        child.set_value(without_inline(child.value(), TextKind::kProse).c_str());
  });
  return hidden;
}

void Redactor::redact_repetitions(pugi::xml_node tree) const {
  const std::vector<std::string_view> secrets(known_.begin(), known_.end());
  const auto clean = [&](auto holder) {
    const std::string kept = without_values(holder.value(), secrets, kObscured);
    if (kept != holder.value()) holder.set_value(kept.c_str());
  };
  walk(tree, [&](pugi::xml_node element) {
    for (const char* name : {"value", "description", "exit-reason", "options", "run-command"})
      clean(element.attribute(name));
    for (const auto child : element.children())
      if (child.type() == pugi::node_comment) clean(child);
  });
}

std::string Redactor::redact_text(std::string text) {
  return without_inline(without_values(std::move(text), {known_.begin(), known_.end()}, kObscured),
                        TextKind::kProse);
}

}  // namespace systole::crm
