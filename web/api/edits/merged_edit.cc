#include "web/api/edits/merged_edit.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "admin/edit/fit.h"
#include "admin/edit/merge.h"
#include "admin/edit/redactor.h"
#include "admin/language/format.h"
#include "admin/language/xml.h"
#include "base/sha256.h"
#include "base/text.h"
#include "web/api/mask.h"

namespace systole::web {
namespace {

constexpr std::size_t kSaltDigits = 8;  // They name the salt of the passwords' digest, and stand before it.

// A value of "base": the digests of the masked statement and of the passwords, and the definition.
struct BaseValue {
  explicit BaseValue(std::string_view value)
      : statement(take_until(value, '.')), passwords(take_until(value, ' ')), definition(value) {}
  // That is not known if systole-web has restarted in between, because the digests then have another salt.
  bool has_other_passwords_than(const BaseValue& other) const {
    return passwords != other.passwords &&
           passwords.substr(0, kSaltDigits) == other.passwords.substr(0, kSaltDigits);
  }

  std::string_view statement, passwords, definition;
};

BaseValue value_in(const NamedValues& base, const std::string& key) {
  const auto found = base.find(key);
  return BaseValue(found == base.end() ? std::string_view() : found->second);
}

// Of what a text says about each object, whatever its layout. Several lines may add to one object.
NamedValues statement_digests(const crm::ReadObjects& read) {
  constexpr std::size_t kDigits = 16;
  NamedValues digests;
  for (const crm::Object& object : read.objects) digests[key_of(object)] += cib::to_xml(object.node());
  Sha256 sha;
  for (auto& [key, value] : digests) {
    sha.add(value);
    value = hex(sha.finish()).substr(0, kDigits);
  }
  return digests;
}

// The values of "base" without the definitions.
NamedValues fingerprints(const crm::ReadObjects& shown, const ObjectsByKey& real,
                         const SecretNames& declared) {
  NamedValues prints = statement_digests(shown);
  const std::string salt = salted_digest("").substr(0, kSaltDigits);
  for (auto& [key, print] : prints)
    print += '.' + salt + (real.contains(key) ? secrets_digest(real.at(key), declared) : "");
  return prints;
}

// One side of the merge of one object.
class ObjectSide {
 public:
  explicit ObjectSide(pugi::xml_node object) {
    tree_.append_child("configuration").append_child("objects").append_copy(object);
  }
  pugi::xml_node root() const { return tree_.first_child(); }
  pugi::xml_node object() const { return root().first_child().first_child(); }  // Null: it does not exist.

 private:
  pugi::xml_document tree_;
};

// Each statement of such an object adds to it, so it is never wholly absent.
bool adds_up(const crm::Object& object) {
  return object.kind->attribute_set || object.kind->keyword == "node";
}

void add_earlier_statement(pugi::xml_node earlier, const ObjectSide& later) {
  const ObjectSide nothing(earlier);
  nothing.object().remove_children();
  (void)crm::merge_configuration(nothing.root(), ObjectSide(earlier).root(), later.root());
}

// Rules, sets and fencing levels have no names, so a text numbers their ids by position, and a merge could
// put a change into the wrong one. Returns the elements of the object's parts that are such, or hold such.
std::set<std::string> numbered_parts(pugi::xml_node object) {
  std::set<std::string> names;
  for (const pugi::xml_node part : crm::elements(object))
    crm::walk(part, [&](pugi::xml_node each) {
      if (!each.attribute("name") && !crm::names_object(each) && each.next_sibling(each.name()))
        names.insert(part.name());
    });
  return names;
}

std::string xml_of_parts(const ObjectSide& side, const std::string& element) {
  std::string xml;
  for (const pugi::xml_node part : side.object().children(element.c_str())) xml += cib::to_xml(part);
  return xml;
}

// Two masks read alike, so the merge would not see that a password has changed.
constexpr std::string_view kNewPassword = " (with another password)";

void mark_passwords(pugi::xml_node object, bool marked) {
  if (!object) return;
  crm::walk(object, [&](pugi::xml_node part) {
    std::string value(crm::attr(part, "value"));
    if (!crm::has_mask(value)) return;
    if (value.ends_with(kNewPassword)) value.resize(value.size() - kNewPassword.size());
    crm::set_attr(part, "value", marked ? value + std::string(kNewPassword) : value);
  });
}

// Changes `winner` in place. Returns the conflicts, in which its values have stayed.
crm::Words merge_sides(const ObjectSide& base, const ObjectSide& other, const ObjectSide& winner) {
  crm::Words conflicts;
  std::set<std::string> numbered;
  if (base.object() && other.object() && winner.object())
    for (const ObjectSide* side : {&base, &other, &winner}) numbered.merge(numbered_parts(side->object()));
  for (const std::string& element : numbered) {
    const std::set versions{xml_of_parts(base, element), xml_of_parts(other, element),
                            xml_of_parts(winner, element)};
    if (versions.size() < 3) continue;
    conflicts.push_back(
        fmt::format("its parts <{}> were changed here and meanwhile, and count as one value", element));
    for (const ObjectSide* side : {&base, &other})
      while (side->object().remove_child(element.c_str())) continue;
  }
  for (crm::Conflict& each : crm::merge_configuration(base.root(), other.root(), winner.root()))
    conflicts.push_back(std::move(each.what));
  return conflicts;
}

using Statements = std::map<std::string, std::vector<crm::Object*>>;

Statements statements_by_key(crm::ReadObjects& read) {
  Statements statements;
  for (crm::Object& object : read.objects) statements[key_of(object)].push_back(&object);
  return statements;
}

// A conflict quotes what was typed.
std::string without_passwords(std::string conflict, const std::vector<crm::Object*>& typed,
                              const SecretNames& declared) {
  for (const crm::Object* statement : typed)
    for (const std::string& password :
         crm::Redactor().declare(declared).redact_tree(ObjectSide(statement->node()).object()))
      conflict = without_values(std::move(conflict), {password}, crm::kObscured);
  return conflict;
}

struct MergedObject {
  std::optional<crm::Object> object;  // Nothing: it is deleted.
  crm::Words conflicts;
};

// `opened` and `theirs` are null where the object does not exist.
MergedObject merge_object(pugi::xml_node opened, const std::vector<crm::Object*>& my_statements,
                          const crm::Object* theirs, bool has_new_password, Winner winner) {
  const crm::Object& model = my_statements.empty() ? *theirs : *my_statements.back();
  const ObjectSide mine(my_statements.empty() ? pugi::xml_node() : model.node());
  const ObjectSide live(theirs == nullptr ? pugi::xml_node() : theirs->node());
  const ObjectSide base(!opened && adds_up(model) ? model.node() : opened);
  if (!opened) base.object().remove_children();
  for (const crm::Object* earlier : my_statements | std::views::reverse | std::views::drop(1))
    add_earlier_statement(earlier->node(), mine);
  if (has_new_password) mark_passwords(live.object(), true);

  const ObjectSide& result = winner == Winner::kMine ? mine : live;
  MergedObject merged{.conflicts = merge_sides(base, winner == Winner::kMine ? live : mine, result)};
  if (!result.object()) return merged;
  if (has_new_password) mark_passwords(result.object(), false);
  merged.object = crm::Object{model.kind,
                              std::make_unique<pugi::xml_document>(),
                              model.warnings,
                              model.given_ids,
                              model.provider_assumed,
                              model.line};
  merged.object->document->append_copy(result.object());
  if (theirs != nullptr) merged.object->given_ids.insert(theirs->given_ids.begin(), theirs->given_ids.end());
  return merged;
}

}  // namespace

ObjectsByKey objects_by_key(const cib::Document& document) {
  ObjectsByKey objects;
  for (const pugi::xml_node object : crm::Configuration(document.root()).objects())
    objects.emplace(crm::describe(object), object);
  return objects;
}

// A parsed object has no section around it, so crm::describe() would not know all kinds.
std::string key_of(const crm::Object& object) {
  return fmt::format("{}:{}", object.kind->keyword, crm::object_id(object.node()));
}

Winner read_winner(Members& members) {
  const std::string winner = members.choice("conflicts", {"mine", "theirs"});
  if (winner.empty()) return Winner::kNobody;
  return winner == "mine" ? Winner::kMine : Winner::kTheirs;
}

Error conflict_error(const crm::Words& conflicts) {
  return {Errc::kConflict,
          fmt::format("Someone else has changed the same thing since you opened it. Nothing was changed\n{}",
                      fmt::join(conflicts, "\n"))};
}

NamedValues base_of(const crm::ReadObjects& shown, const ObjectsByKey& real, const SecretNames& declared) {
  NamedValues base = fingerprints(shown, real, declared);
  for (const crm::Object& object : shown.objects) {
    pugi::xml_document section;
    const pugi::xml_node placed =
        section.append_child(std::string(object.kind->section).c_str()).append_copy(object.node());
    base[key_of(object)] += ' ' + crm::format_object(placed, {object.given_ids});
  }
  return base;
}

std::string_view opened_definition(std::string_view value) { return BaseValue(value).definition; }

Result<crm::Object> opened_object(const std::string& key, std::string_view value) {
  for (crm::Object& object : crm::read_objects(opened_definition(value), false).objects)
    if (key_of(object) == key) return std::move(object);
  return fail(Errc::kInvalidArgument, "The member \"base\" must be sent back as it was received");
}

Result<void> merge_edit(const NamedValues& base, crm::ReadObjects& mine, crm::ReadObjects present,
                        const ObjectsByKey& real, const SecretNames& declared, Winner winner) {
  const NamedValues now = fingerprints(present, real, declared);
  NamedValues edited = statement_digests(mine);
  for (const auto& [key, value] : base) edited.try_emplace(key);
  for (crm::Object& object : present.objects) object.line = 0;
  Statements my_statements = statements_by_key(mine), their_statements = statements_by_key(present);
  std::map<std::string, std::optional<crm::Object>> replacements;
  crm::Words conflicts;
  for (const auto& [key, digest] : edited) {
    const BaseValue was = value_in(base, key), is = value_in(now, key);
    if (was.statement == is.statement && !was.has_other_passwords_than(is)) continue;
    crm::Object* theirs = is.statement.empty() ? nullptr : their_statements.at(key).front();
    std::optional<crm::Object>& replacement = replacements[key];
    if (digest == was.statement || (digest.empty() && theirs == nullptr)) {
      if (theirs != nullptr) replacement = std::move(*theirs);
      continue;
    }
    const auto opened = base.contains(key) ? opened_object(key, base.at(key))
                                           : crm::Object{.document = std::make_unique<pugi::xml_document>()};
    if (!opened) return fail(opened.error());
    MergedObject merged = merge_object(opened->node(), my_statements[key], theirs,
                                       base.contains(key) && was.has_other_passwords_than(is), winner);
    replacement = std::move(merged.object);
    if (!base.contains(key) && !merged.conflicts.empty() && !adds_up(*theirs))
      merged.conflicts = {"it exists already, and is not among the objects that you opened"};
    for (const std::string& each : merged.conflicts)
      conflicts.push_back(fmt::format("{}: {}", key, without_passwords(each, my_statements[key], declared)));
    if (!merged.conflicts.empty())
      mine.warnings.push_back(
          fmt::format("Someone else has changed {} too. Where the changes conflict, {}", key,
                      winner == Winner::kMine ? "your values hold. A mask keeps the present password"
                                              : "their values hold"));
    else if (base.contains(key) && was.statement != is.statement)
      mine.warnings.push_back(
          fmt::format("Someone else has changed {} since you opened it. That change stays", key));
  }
  if (winner == Winner::kNobody && !conflicts.empty()) return fail(conflict_error(conflicts));
  std::erase_if(mine.objects,
                [&](const crm::Object& object) { return replacements.contains(key_of(object)); });
  for (auto& [key, object] : replacements)
    if (object) mine.objects.push_back(std::move(*object));
  return {};
}

}  // namespace systole::web
