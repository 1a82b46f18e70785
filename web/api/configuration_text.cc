#include "web/api/configuration_text.h"

#include "admin/edit/select.h"
#include "admin/language/format.h"
#include "admin/language/xml.h"
#include "base/sha256.h"
#include "web/api/mask.h"

namespace systole::web {
namespace {

using ObjectsByKey = std::map<std::string, pugi::xml_node>;

// A parsed object has no section around it, so crm::describe() would not know all kinds.
std::string key_of(const crm::Object& object) {
  return fmt::format("{}:{}", object.kind->keyword, crm::object_id(object.node()));
}

ObjectsByKey objects_by_key(const cib::Document& document) {
  ObjectsByKey objects;
  for (const pugi::xml_node object : crm::Configuration(document.root()).objects())
    objects.emplace(crm::describe(object), object);
  return objects;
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

// A fingerprint is the digest of the masked statement, a full stop, and the digest of the passwords.
NamedValues fingerprints(const crm::ReadObjects& shown, const ObjectsByKey& real) {
  NamedValues prints = statement_digests(shown);
  for (auto& [key, print] : prints)
    if (const auto object = real.find(key); object != real.end())
      print += '.' + secrets_digest(object->second);
  return prints;
}

Result<std::string> masked_text(const cib::Document& document, const std::string& id) {
  const crm::WorkingCopy copy{cib::Document::empty(), Mask().masked(document)};
  if (id.empty()) return crm::show_selection(copy, {}, true);
  const crm::Configuration configuration(copy.mine.root());
  const pugi::xml_node object = configuration.find(id);
  if (!object) return fail(Errc::kNotFound, "{}", configuration.missing("object", id));
  return crm::format_object(object, {crm::referenced_ids(configuration.node())}) + '\n';
}

std::string value_or_empty(const NamedValues& values, const std::string& key) {
  const auto found = values.find(key);
  return found == values.end() ? "" : found->second;
}

// The objects of `base` that others have changed or deleted, and that the edit leaves alone.
Result<std::set<std::string>> changed_by_others(const NamedValues& base, const NamedValues& edited,
                                                const NamedValues& present) {
  std::set<std::string> changed;
  for (const auto& [key, print] : base) {
    const std::string mine = value_or_empty(edited, key), theirs = value_or_empty(present, key);
    if (theirs == print) continue;
    const bool untouched = mine == print.substr(0, print.find('.')),
               both_deleted = mine.empty() && theirs.empty();
    if (!untouched && !both_deleted)
      return fail(
          Errc::kConflict,
          "{} was {} by someone else after you opened it. Nothing was changed; reload it and edit again", key,
          theirs.empty() ? "deleted" : "changed");
    changed.insert(key);
  }
  for (const auto& [key, digest] : edited)
    if (!base.contains(key) && present.contains(key))
      return fail(Errc::kConflict,
                  "{} exists already, and is not among the objects that you opened. Nothing was changed",
                  key);
  return changed;
}

}  // namespace

Result<ConfigurationText> configuration_text(const cib::Document& document, const std::string& id) {
  auto text = masked_text(document, id);
  if (!text) return fail(text.error());
  NamedValues base = fingerprints(crm::read_objects(*text, false), objects_by_key(document));
  return ConfigurationText{std::move(*text), std::move(base)};
}

Result<crm::PutObjects> prepare_edit(const cib::Document& live, const ConfigurationText& edited) {
  crm::PutObjects edit{crm::read_objects(edited.text, false)};
  if (!edit.read.errors.empty()) return edit;
  const auto present_text = masked_text(live, "");
  if (!present_text) return fail(present_text.error());
  crm::ReadObjects present = crm::read_objects(*present_text, false);
  const ObjectsByKey real = objects_by_key(live);
  const auto theirs =
      changed_by_others(edited.base, statement_digests(edit.read), fingerprints(present, real));
  if (!theirs) return fail(theirs.error());

  std::erase_if(edit.read.objects,
                [&](const crm::Object& object) { return theirs->contains(key_of(object)); });
  for (crm::Object& object : present.objects) {
    object.line = 0;
    if (theirs->contains(key_of(object))) edit.read.objects.push_back(std::move(object));
  }
  for (const crm::Object& object : edit.read.objects) {
    const auto old = real.find(key_of(object));
    if (auto restored = restore_masked(object.node(), old == real.end() ? pugi::xml_node() : old->second);
        !restored)
      return fail(restored.error());
  }
  for (const auto& [key, object] : real)
    if (edited.base.contains(key)) edit.replaced.push_back(crm::replacement_key(object));
  return edit;
}

}  // namespace systole::web
