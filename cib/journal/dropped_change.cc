#include "cib/journal/dropped_change.h"

#include "base/sha256.h"
#include "cib/journal/notes.h"

namespace systole::cib {

std::string DroppedChange::to_xml() const {
  pugi::xml_document xml;
  pugi::xml_node element = xml.append_child("dropped-change");
  element.append_attribute("id") = id.c_str();
  element.append_attribute("version") = to_string(version).c_str();
  element.append_attribute("author") = author.c_str();
  element.append_attribute("when") = std::to_string(when.time_since_epoch().count()).c_str();
  element.append_attribute("summary") = summary.c_str();
  element.append_attribute("before") = before.c_str();
  element.append_attribute("after") = after.c_str();
  return cib::to_xml(element);
}

std::optional<DroppedChange> DroppedChange::from_xml(pugi::xml_node element) {
  const auto parsed = parse_version(element.attribute("version").value());
  if (std::string_view(element.name()) != "dropped-change" || !parsed) return std::nullopt;
  return DroppedChange{
      element.attribute("id").value(),      *parsed,
      element.attribute("author").value(),  WallTime(Duration(element.attribute("when").as_llong())),
      element.attribute("summary").value(), element.attribute("before").value(),
      element.attribute("after").value()};
}

std::string change_id(const Version& version, WallTime when) {
  Sha256 sha;
  sha.add(fmt::format("{}.{} {}", version.admin_epoch, version.epoch, when.time_since_epoch().count()));
  return hex(sha.finish()).substr(0, kChangeIdLength);
}

}  // namespace systole::cib
