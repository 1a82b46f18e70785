// LeftAttributes: the transient attributes that a daemon leaves to its successor when it ends in order while
// services keep running. The CIB forgets them when the node leaves. The file is below /run, so a boot removes
// it.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "base/ids.h"
#include "base/local_time.h"
#include "base/paths.h"
#include "base/ports.h"
#include "cib/document.h"

namespace systole::controller {

class LeftAttributes {
 public:
  // `attributes` is the node's <transient_attributes>. `document` tells where the primaries are.
  static Result<void> store(Files& files, const Paths& paths, Incarnation incarnation,
                            pugi::xml_node attributes, const cib::Document& document, LocalTime now);
  // Nothing if the file is missing, damaged or of another format.
  static std::optional<LeftAttributes> load(Files& files, const Paths& paths);

  Incarnation incarnation() const { return Incarnation{root().attribute("incarnation").as_ullong()}; }
  pugi::xml_node attributes() const { return root().child("transient_attributes"); }
  // The names of the promotion scores whose resource has since been promoted on a node other than `self`.
  // They could depose that primary.
  std::set<std::string> outdated_scores(const cib::Document& document, const std::string& self,
                                        LocalTime now) const;

 private:
  pugi::xml_node root() const { return file_.child("left-attributes"); }

  pugi::xml_document file_;
};

}  // namespace systole::controller
