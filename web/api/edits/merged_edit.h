// An edit that began with an earlier configuration, on top of the present one. Passwords stay masked. Pure.
#pragma once

#include "admin/edit/read_objects.h"
#include "base/secrets.h"
#include "web/api/json.h"

namespace systole::web {

using ObjectsByKey = std::map<std::string, pugi::xml_node>;  // By crm::describe(): "primitive:web".

ObjectsByKey objects_by_key(const cib::Document& document);
std::string key_of(const crm::Object& object);

// Whose value holds where both have changed one: the member "conflicts" of an action.
enum class Winner : unsigned char { kNobody, kMine, kTheirs };
Winner read_winner(Members& members);
// kConflict, with a line for each.
Error conflict_error(const crm::Words& conflicts);

// The member "base" for the objects `shown`, which were read from the masked form of `real`. It has each
// object's definition, so the server keeps nothing while somebody edits.
NamedValues base_of(const crm::ReadObjects& shown, const ObjectsByKey& real, const SecretNames& declared);
// The definition in one of its values.
std::string_view opened_definition(std::string_view value);
// kInvalidArgument if the value is not one that base_of() has made for that key.
Result<crm::Object> opened_object(const std::string& key, std::string_view value);

// Brings what others have changed since `base` into `mine`, with the merge of a commit. `present` are all
// objects as they are now, read from the masked form of `real`.
Result<void> merge_edit(const NamedValues& base, crm::ReadObjects& mine, crm::ReadObjects present,
                        const ObjectsByKey& real, const SecretNames& declared, Winner winner);

}  // namespace systole::web
