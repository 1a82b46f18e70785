#include "cib/identity/notice.h"

#include <fmt/format.h>

#include "cib/journal/notes.h"

namespace systole::cib {

std::string Notice::sentence() const {
  const std::string content =
      fmt::format("version {}, {} resource{}", to_string(version), resources, resources == 1 ? "" : "s");
  const std::string of_cluster = fmt::format(
      "of another cluster{} ({})", cluster.empty() ? "" : fmt::format(", \"{}\"", cluster), content);
  const std::string place = path.empty() ? fmt::format("It is set aside in the history of {}", node)
                                         : fmt::format("It is set aside in {} on {}", path, node);
  switch (kind) {
    case Kind::kOtherCluster:
      return fmt::format(
          "{} joined with the configuration {}, whose name, cluster_uuid or past differs from this "
          "cluster's. {}{}",
          node, of_cluster, place,
          doubtful ? ". The nodes cannot be sure that they chose the right one" : "");
    case Kind::kNewCluster:
      return fmt::format(
          "{} started over, because cib.xml was gone and corosync.conf has a new cluster_name or "
          "cluster_uuid. It had the configuration {}. {}",
          node, of_cluster, place);
    case Kind::kFileNotLoaded:
      return fmt::format("cib.xml on {} had been replaced or edited ({}), and was not loaded. {}", node,
                         content, place);
    case Kind::kFileGone:
      return fmt::format("cib.xml on {} had been deleted, and the cluster has kept its configuration", node);
    case Kind::kJournalLost:
      return fmt::format("the cluster has no configuration, but {} on {} has one ({}): the journal was lost",
                         path, node, content);
    case Kind::kTakenAsRenamed:
      return fmt::format(
          "the cluster uses the configuration of {} ({}), which was stored under another cluster_name "
          "(\"{}\") or cluster_uuid. That is right only if that cluster was renamed",
          node, content, cluster);
    case Kind::kOlderFileLoaded:
      return fmt::format(
          "an older cib.xml on {} was loaded when the cluster started, and has replaced a newer "
          "configuration ({}). The newer one{}",
          node, content, place.substr(place.find(' ')));
  }
  return fmt::format("{} has a notice of a newer release", node);
}

std::string Notice::remedy() const {
  const std::string dismiss = fmt::format("crm history dismiss {}", id);
  if (kind == Kind::kFileGone || kind == Kind::kTakenAsRenamed)
    return "to start over, stop the services and run: cibadmin --erase --force; to keep it: " + dismiss;
  if (path.empty())
    return fmt::format("to see it, run on {}: crm history diff {}; to keep the present one: {}", node,
                       to_string(version), dismiss);
  return fmt::format(
      "{}to replace the cluster's configuration with it, run on {}: crm history reapply {}; to keep the "
      "present one: {}",
      kind == Kind::kJournalLost ? "start a node that still has its journal; or, " : "", node, id, dismiss);
}

std::string Notice::to_xml() const {
  pugi::xml_document xml;
  pugi::xml_node element = xml.append_child("notice");
  element.append_attribute("id") = id.c_str();
  element.append_attribute("kind") = static_cast<unsigned>(kind);
  element.append_attribute("node") = node.c_str();
  element.append_attribute("when") = std::to_string(when.time_since_epoch().count()).c_str();
  element.append_attribute("cluster") = cluster.c_str();
  element.append_attribute("version") = to_string(version).c_str();
  element.append_attribute("resources") = resources;
  element.append_attribute("path") = path.c_str();
  element.append_attribute("doubtful") = doubtful;
  return cib::to_xml(element);
}

std::optional<Notice> Notice::from_xml(pugi::xml_node element) {
  const auto parsed = parse_version(element.attribute("version").value());
  if (std::string_view(element.name()) != "notice" || !parsed) return std::nullopt;
  return Notice{
      element.attribute("id").value(),          static_cast<Kind>(element.attribute("kind").as_uint()),
      element.attribute("node").value(),        WallTime(Duration(element.attribute("when").as_llong())),
      element.attribute("cluster").value(),     *parsed,
      element.attribute("resources").as_uint(), element.attribute("path").value(),
      element.attribute("doubtful").as_bool()};
}

}  // namespace systole::cib
