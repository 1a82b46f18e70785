#include "admin/session/nvpairs.h"

#include "admin/language/input_text.h"
#include "admin/session/document_session.h"
#include "cib/document/aliases.h"
#include "report/format/output.h"

namespace systole::cli {

std::vector<Pair> find_pairs(const cib::Document& document, const PairPlace& place, std::string_view name,
                             std::string_view set_id, std::string_view pair_id) {
  std::vector<Pair> found;
  pugi::xml_node parent;
  try {
    parent = document.root().select_node(place.parent_xpath.c_str()).node();
  } catch (const pugi::xpath_exception&) {
    return found;
  }
  for (const pugi::xml_node set : parent.children(place.set_tag.c_str())) {
    if (!set_id.empty() && set_id != set.attribute("id").value()) continue;
    const auto all = set.children("nvpair");
    const std::size_t first = found.size();
    for (const pugi::xml_node pair :
         name.empty() ? std::vector(all.begin(), all.end()) : cib::pairs_of_option(set, name)) {
      if (!pair_id.empty() && pair_id != pair.attribute("id").value()) continue;
      if (!name.empty() && found.size() > first && found[first].name != pair.attribute("name").value()) {
        found[first].overridden.emplace_back(pair.attribute("id").value());
        continue;
      }
      found.push_back({pair.attribute("id").value(),
                       set.attribute("id").value(),
                       pair.attribute("name").value(),
                       pair.attribute("value").value(),
                       {},
                       !place.transient_of.empty()});
    }
  }
  return found;
}

Result<Pair> set_pair(Session& session, const cib::Document& document, const PairPlace& place,
                      const std::string& name, const std::string& value, const std::string& set_id,
                      const std::string& pair_id) {
  if (auto good = check_text(name, value); !good) return fail(good.error());
  const auto there = find_pairs(document, place, name, set_id, pair_id);
  if (there.size() > 1) {
    return fail(Errc::kInvalidArgument, "{} options are named {}: choose one by --set-name or --attr-id",
                there.size(), name);
  }
  const pugi::xml_node parent = document.root().select_node(place.parent_xpath.c_str()).node();
  const auto is_plain = [](pugi::xml_node set) { return !set.child("rule") && !set.attribute("id-ref"); };
  if (!there.empty() && set_id.empty() && pair_id.empty() &&
      !is_plain(parent.find_child_by_attribute(place.set_tag.c_str(), "id", there.front().set.c_str()))) {
    return fail(Errc::kInvalidArgument,
                "{} is set in {}, which applies only while its rule holds: choose the set with --set-name",
                name, there.front().set);
  }
  Pair pair{pair_id, set_id, name, value};
  if (!there.empty()) {
    pair = there.front();
    pair.value = counted_value(there.front().value, value);
  } else {
    pair.value = counted_value("0", value);
    // Another set of the status section may be that of the private attributes.
    if (pair.set.empty() && !place.transient_of.empty()) pair.set = place.set_id;
    if (pair.set.empty()) {
      const pugi::xml_node plain = parent.find_child(
          [&](pugi::xml_node set) { return std::string_view(set.name()) == place.set_tag && is_plain(set); });
      pair.set = plain ? plain.attribute("id").value() : place.set_id;
      // A set with a rule may have the usual name.
      while (!plain && parent.find_child_by_attribute("id", pair.set.c_str())) pair.set += "-always";
    }
    if (pair.id.empty())
      pair.id = unused_id(place.transient_of.empty() ? document.section("configuration") : parent,
                          pair.set + "-" + name);
  }
  pugi::xml_document xml;
  pugi::xml_node at = xml;
  if (!place.transient_of.empty()) {
    at = add(at, "node_state");
    set(at, "id", place.parent_id);
    set(at, "uname", place.transient_of);
  }
  if (!place.parent_tag.empty()) {
    at = add(at, place.parent_tag.c_str());
    set(at, "id", place.parent_id);
  }
  at = add(at, place.set_tag.c_str());
  set(at, "id", pair.set);
  for (const std::string& id : pair.overridden) {
    const pugi::xml_node alias = add(at, "nvpair");
    set(alias, "id", id);
    set(alias, "value", pair.value);
  }
  at = add(at, "nvpair");
  set(at, "id", pair.id);
  set(at, "name", pair.name);
  set(at, "value", pair.value);
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.section = place.section;
  op.xml = cib::to_xml(xml.document_element());
  op.allow_create = true;
  if (const auto done = session.cib(std::move(op)); !done) return fail(done.error());
  return pair;
}

Result<void> delete_pair(Session& session, const Pair& pair) {
  cib::Op op;
  op.kind = pair.overridden.empty() ? cib::Op::Kind::kDelete : cib::Op::Kind::kDeleteAll;
  std::string ids = xpath_literal(pair.id);
  for (const std::string& id : pair.overridden) ids += " or @id=" + xpath_literal(id);
  if (pair.transient) op.section = "status";
  op.xpath = fmt::format("/cib/{}//*[@id={}]/nvpair[@id={}]", pair.transient ? "status" : "configuration",
                         xpath_literal(pair.set), ids);
  if (const auto done = session.cib(std::move(op)); !done) return fail(done.error());
  return {};
}

PairPlace property_place() {
  return {"crm_config", "/cib/configuration/crm_config", "",
          "",           "cluster_property_set",          "cib-bootstrap-options"};
}

PairPlace defaults_place(const std::string& section) {
  return {section,
          "/cib/configuration/" + section,
          "",
          "",
          "meta_attributes",
          section == "op_defaults" ? "op-options" : "rsc-options"};
}

Result<PairPlace> node_place(const cib::Document& document, const std::string& node, bool utilization) {
  for (const pugi::xml_node entry : document.section("nodes").children("node")) {
    if (node != entry.attribute("uname").value()) continue;
    const std::string id = entry.attribute("id").value();
    return PairPlace{"nodes",
                     fmt::format("/cib/configuration/nodes/node[@id={}]", xpath_literal(id)),
                     "node",
                     id,
                     utilization ? "utilization" : "instance_attributes",
                     "nodes-" + id + (utilization ? "-utilization" : "")};
  }
  return fail(Errc::kNotFound, "node {} is not in the configuration: `crm_node -l` lists the nodes", node);
}

Result<PairPlace> transient_place(const cib::Document& document, const std::string& node, bool utilization) {
  pugi::xml_node known =
      document.section("status").find_child_by_attribute("node_state", "uname", node.c_str());
  if (!known) known = document.section("nodes").find_child_by_attribute("node", "uname", node.c_str());
  if (!known) return fail(Errc::kNotFound, "there is no node {}: `crm_node -l` lists the nodes", node);
  const std::string id = known.attribute("id").value();
  return PairPlace{"status",
                   fmt::format("/cib/status/node_state[@id={}]/transient_attributes", xpath_literal(id)),
                   "transient_attributes",
                   id,
                   utilization ? "utilization" : "instance_attributes",
                   "status-" + id + (utilization ? "-utilization" : ""),
                   node};
}

}  // namespace systole::cli
