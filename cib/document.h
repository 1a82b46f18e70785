// Document: one CIB, an XML tree with a version triple. A value: copies are deep, and explicit by clone().
//
// Holds the elements and attributes in the order in which they were written; comments are kept. XML that is
// not well-formed, holds a DTD or entities of its own, is nested deeper than 200 elements or larger than 64
// MiB is refused.
#pragma once

#include <compare>
#include <memory>
#include <optional>
#include <pugixml.hpp>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/result.h"
#include "cib/document/digest.h"

namespace systole::cib {

inline constexpr std::size_t kMaxDocument = 64U << 20;  // Bytes of XML text.
// Of a document that has come about within that limit: its length is counted without escapes, of which one
// character needs up to six bytes. Whoever takes over or restores a document must take as much.
inline constexpr std::size_t kMaxWritten = 8 * kMaxDocument;
inline constexpr int kMaxDepth = 200;  // Elements, the root counting as one.

// How the id of that set of transient attributes begins which only agents read: Pacemaker's private ones,
// which stay outside its CIB. No rule sees them and no plan waits for them.
inline constexpr std::string_view kPrivateSet = "private-";

// admin_epoch.epoch.num_updates: an administrator's override, configuration changes, all changes.
struct Version {
  std::uint64_t admin_epoch = 0, epoch = 0, num_updates = 0;
  auto operator<=>(const Version&) const = default;
};
std::string to_string(const Version& v);     // "0.12.3"
Version version_of(pugi::xml_node element);  // From the three attributes; absent or no number: 0.

class Document {
 public:
  // Any XML with a root element named `cib`. Error: kParse, with line and column.
  static Result<Document> parse(std::string_view xml, std::size_t limit = kMaxDocument);
  // The same of up to `limit` bytes, without a copy of the text: it becomes part of the document. In an
  // error's position, line breaks inside attributes' values do not count.
  static Result<Document> parse_in_place(std::string xml, std::size_t limit);
  // An empty CIB: all sections there, version 0.0.0, our newest schema.
  static Document empty();

  Document(Document&&) noexcept = default;
  Document& operator=(Document&&) noexcept = default;
  Document clone() const;  // Does not keep track of digests.

  pugi::xml_node root() const;  // <cib>
  pugi::xml_node section(
      std::string_view name) const;  // "configuration", "resources", "status", "cib"…; or null.
  Version version() const;
  void set_version(const Version& v);

  std::string serialize(bool pretty = false) const;
  // SHA-256, hex, over the configuration, status and root attributes except the version triple and who wrote
  // it: independent of white space between elements and of the order of attributes, not of the order of
  // elements. Two replicas at one version have one digest.
  std::string digest() const;
  std::string configuration_digest() const;  // The same without what is of this run: status, quorum, DC.

  // From now on the digests follow each apply() in constant time instead of being computed when asked for.
  // The tree must then be changed by apply() alone, not through root().
  void track_digest();

 private:
  friend class Edit;
  Document() = default;
  std::unique_ptr<std::string> text_;  // What the tree's names and values lie in, if it was parsed in place.
  pugi::xml_document xml_;
  std::optional<Fingerprint> tracked_;
};

// The XML of an operation or patch: any root element, under the same limits. Error: kParse with line and
// column.
Result<pugi::xml_document> parse_xml(std::string_view xml, std::size_t limit = kMaxDocument);
std::string to_xml(pugi::xml_node node, bool pretty = false);  // One element with its subtree.

}  // namespace systole::cib
