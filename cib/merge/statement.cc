#include "cib/merge/statement.h"

#include "cib/journal/notes.h"

namespace systole::cib {

void Allegiance::write_to(pugi::xml_node element) const {
  element.append_attribute("identity") = identity.text().c_str();
  element.append_attribute("running") = running;
  element.append_attribute("label-matches") = label_matches;
  element.append_attribute("lists-nodes") = lists_nodes;
  element.append_attribute("lists-members") = lists_members;
  element.append_attribute("sees-majority") = sees_majority;
  element.append_attribute("unused-id") = unused_id.c_str();
  element.append_attribute("configured-nodes") = configured_nodes;
  if (former) element.append_attribute("former") = former->text().c_str();
  if (!file) return;
  element.append_attribute("file-version") = to_string(file->version).c_str();
  element.append_attribute("file-digest") = file->digest.c_str();
}

std::optional<Allegiance> Allegiance::from_xml(pugi::xml_node element) {
  auto stated = ClusterIdentity::parse(element.attribute("identity").value());
  if (!stated) return std::nullopt;
  const auto file_version = parse_version(element.attribute("file-version").value());
  return Allegiance{std::move(*stated),
                    element.attribute("running").as_bool(),
                    element.attribute("label-matches").as_bool(),
                    element.attribute("lists-nodes").as_bool(),
                    element.attribute("sees-majority").as_bool(),
                    element.attribute("unused-id").value(),
                    file_version
                        ? std::optional(Stamp{*file_version, element.attribute("file-digest").value()})
                        : std::nullopt,
                    element.attribute("lists-members").as_bool(),
                    element.attribute("configured-nodes").as_uint(),
                    ClusterIdentity::parse(element.attribute("former").value())};
}

}  // namespace systole::cib
