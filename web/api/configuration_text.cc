#include "web/api/configuration_text.h"

#include "admin/edit/select.h"
#include "admin/language/format.h"
#include "admin/language/xml.h"
#include "base/sha256.h"
#include "base/text.h"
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
NamedValues fingerprints(const crm::ReadObjects& shown, const ObjectsByKey& real,
                         const SecretNames& declared) {
  NamedValues prints = statement_digests(shown);
  for (auto& [key, print] : prints)
    if (const auto object = real.find(key); object != real.end())
      print += '.' + secrets_digest(object->second, declared);
  return prints;
}

Result<std::string> masked_text(const cib::Document& document, const std::string& id,
                                const SecretNames& declared) {
  const crm::WorkingCopy copy{cib::Document::empty(), Mask(declared).masked(document)};
  if (id.empty()) return crm::show_selection(copy, {}, true);
  const crm::Configuration configuration(copy.mine.root());
  const pugi::xml_node object = configuration.find(id);
  if (!object) return fail(Errc::kNotFound, "{}", configuration.missing("object", id));
  return crm::format_object(object, {crm::referenced_ids(configuration.node())}) + '\n';
}

// Reading a statement takes far more time and memory than its text. What the configuration has already is not
// counted.
Result<void> check_edited_extent(const std::string& present, const std::string& edited) {
  const auto refuse = [](std::size_t most, const char* what) {
    return fail(Errc::kInvalidArgument,
                "One edit in the console may add or change at most {} {}; use crm configure load for more",
                most, what);
  };
  constexpr std::ptrdiff_t kAddedLines = 10 * limits::kEditedStatements;
  const auto lines = [](const std::string& text) {
    return std::max(std::ranges::count(text, '\n'), std::ranges::count(text, '\r'));
  };
  if (edited.size() > present.size() + limits::kEditedBytes) return refuse(limits::kEditedBytes, "bytes");
  if (lines(edited) > lines(present) + kAddedLines) return refuse(kAddedLines, "lines");
  std::set<std::string> known;
  for (crm::LogicalLine& line : crm::logical_lines(present)) known.insert(std::move(line.text));
  std::size_t statements = 0, bytes = 0;
  for (const crm::LogicalLine& line : crm::logical_lines(edited)) {
    if (known.erase(line.text) > 0) continue;
    if (++statements > limits::kEditedStatements) return refuse(limits::kEditedStatements, "statements");
    if ((bytes += line.text.size()) > limits::kEditedBytes) return refuse(limits::kEditedBytes, "bytes");
    if (split<std::string_view>(line.text, " \t<").size() > limits::kStatementWords)
      return refuse(limits::kStatementWords, "words in one statement");
  }
  return {};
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

Result<ConfigurationText> configuration_text(const cib::Document& document, const std::string& id,
                                             const SecretNames& declared) {
  auto text = masked_text(document, id, declared);
  if (!text) return fail(text.error());
  NamedValues base = fingerprints(crm::read_objects(*text, false), objects_by_key(document), declared);
  return ConfigurationText{std::move(*text), std::move(base)};
}

Result<crm::PutObjects> prepare_edit(const cib::Document& live, const ConfigurationText& edited,
                                     const SecretNames& declared) {
  const auto present_text = masked_text(live, "", declared);
  if (!present_text) return fail(present_text.error());
  if (auto modest = check_edited_extent(*present_text, edited.text); !modest) return fail(modest.error());
  crm::PutObjects edit{crm::read_objects(edited.text, false)};
  if (!edit.read.errors.empty()) return edit;
  crm::ReadObjects present = crm::read_objects(*present_text, false);
  const ObjectsByKey real = objects_by_key(live);
  const auto theirs =
      changed_by_others(edited.base, statement_digests(edit.read), fingerprints(present, real, declared));
  if (!theirs) return fail(theirs.error());

  std::erase_if(edit.read.objects,
                [&](const crm::Object& object) { return theirs->contains(key_of(object)); });
  for (crm::Object& object : present.objects) {
    object.line = 0;
    if (theirs->contains(key_of(object))) edit.read.objects.push_back(std::move(object));
  }
  for (const crm::Object& object : edit.read.objects) {
    const auto old = real.find(key_of(object));
    if (auto restored =
            restore_masked(object.node(), old == real.end() ? pugi::xml_node() : old->second, declared);
        !restored)
      return fail(restored.error());
  }
  for (const auto& [key, object] : real)
    if (edited.base.contains(key)) edit.replaced.push_back(crm::replacement_key(object));
  return edit;
}

}  // namespace systole::web
