// Redactor: takes passwords and their like out of what goes into a report. Pure.
#pragma once

#include <functional>
#include <pugixml.hpp>
#include <set>
#include <string>
#include <string_view>

namespace systole::crm {

class Redactor {
 public:
  // Besides the built-in ones: whether an attribute of this name holds a secret.
  using IsSecret = std::function<bool(const std::string& name)>;
  explicit Redactor(IsSecret also_secret = {}) : also_secret_(std::move(also_secret)) {}

  // Hides the secrets of a CIB or a patch in place, and remembers them for redact_text().
  void redact_tree(pugi::xml_node tree);
  // Hides the remembered secrets, password=VALUE and its like, and the password of a URL.
  std::string redact_text(std::string text);
  bool is_secret(std::string_view name) const;

 private:
  void hide(pugi::xml_attribute value);
  std::string redact_inline(std::string text);

  IsSecret also_secret_;
  std::set<std::string> known_;
};

}  // namespace systole::crm
