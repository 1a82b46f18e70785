// Redactor: takes passwords and their like out of what goes into a report or onto a screen. Pure.
#pragma once

#include <functional>
#include <map>
#include <pugixml.hpp>
#include <set>
#include <string>
#include <string_view>
#include <vector>
#include "base/secrets.h"

namespace systole::crm {

class Redactor {
 public:
  // Besides the built-in ones: whether an attribute of this name holds a secret.
  using IsSecret = std::function<bool(const std::string& name)>;
  explicit Redactor(IsSecret also_secret = {}) : also_secret_(std::move(also_secret)) {}

  // Parameters of these names are secret too, whichever resource has them.
  Redactor& declare(const SecretNames& names) {
    declared_.insert(names.begin(), names.end());
    return *this;
  }

  // Hides the secrets of a CIB or a patch in place, and remembers them for redact_text(). Returns them.
  std::vector<std::string> redact_tree(pugi::xml_node tree);
  // Hides the remembered secrets where a CIB has them again: in other parameters, in messages, in comments.
  void redact_repetitions(pugi::xml_node tree) const;
  // Hides the remembered secrets, password=VALUE and its like, and the password of a URL.
  std::string redact_text(std::string text);
  bool is_secret(std::string_view name) const;

 private:
  void hide(pugi::xml_attribute value, std::vector<std::string>& hidden);
  std::string program_before(pugi::xml_node pair);
  void remember(std::string_view secret);

  IsSecret also_secret_;
  SecretNames declared_;
  std::set<std::string> known_;
  std::map<std::string, std::string, std::less<>> programs_;  // By the id of the nvpair with their arguments.
};

// Whether a value has a mask. A longer or shorter row of asterisks is text.
bool has_mask(std::string_view value);

}  // namespace systole::crm
