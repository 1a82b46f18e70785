// Keeps passwords out of what the console sends, by the rules of `crm report`. `declared` are the
// parameters that the configured agents declare secret.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "admin/edit/redactor.h"
#include "admin/session/session.h"
#include "cib/document.h"

namespace systole::web {

class Mask {
 public:
  explicit Mask(const SecretNames& declared = {}) { redactor_.declare(declared); }
  explicit Mask(const cib::Document& document) { (void)masked(document); }

  // A copy without status and with ****** for each password, which text() hides from then on.
  cib::Document masked(const cib::Document& document);
  // Free text, such as an exit reason, without the known passwords and whatever else looks like one.
  std::string text(std::string text) { return redactor_.redact_text(std::move(text)); }
  // The same in place, for all exit reasons. Unlike masking parameters, it does not alter what is scheduled.
  void hide_in_exit_reasons(cib::Document& document);

 private:
  crm::Redactor redactor_;
};

// The objects that differ, as the member `difference` of a preview.
nlohmann::json masked_difference(const cib::Document& before, const cib::Document& after,
                                 const SecretNames& declared);

// Puts the passwords of the object `real` back into `edited`, which was made from its masked form. `real` is
// null for a new object. kInvalidConfig if a value is masked and it is not clear what it stands for.
Result<void> restore_masked(pugi::xml_node edited, pugi::xml_node real, const SecretNames& declared);

// Whether `typed` is what remains if someone types into the mask that `shown` has.
bool is_edited_mask(std::string_view typed, std::string_view shown);

// A digest of the passwords in an object, without its members; empty if it has none.
std::string secrets_digest(pugi::xml_node real, const SecretNames& declared);

// A short digest for a client to send back. It is salted for this process, so it confirms no guessed
// password.
std::string salted_digest(std::string_view text);

// What the agents of the resources in `document` declare secret.
SecretNames declared_secrets(cli::Session& cluster, const cib::Document& document);

}  // namespace systole::web
