#include "controller/access/remote_writes.h"

#include "base/check.h"
#include "cib/document/path.h"
#include "cib/document/path_cost.h"
#include "cib/ops/remote_entry.h"
#include "cib/reading/agent_record.h"
#include "controller/records/attributes.h"
#include "controller/records/properties.h"
#include "controller/records/results.h"
#include "ipc/systole.pb.h"
#include "pengine/rights/write_rights.h"

namespace systole::controller {
namespace {

using pengine::NamedValue;
using ValuePlace = NamedValue::Place;

constexpr std::size_t kLongestRemoteChange = 64U << 10;  // Bytes of XML.
constexpr std::ptrdiff_t kMostSets = 64;                 // Of one node, or of properties.

std::unexpected<Error> not_one_value() {
  return fail(Errc::kDenied,
              "may not change anything but single node attributes and properties, as crm_attribute does");
}

bool is_tagged(pugi::xml_node element, std::string_view tag) { return tag == element.name(); }

const char* set_tag_of(ValuePlace place) {
  if (place == ValuePlace::kProperty) return "cluster_property_set";
  return place == ValuePlace::kUtilization ? "utilization" : "instance_attributes";
}

// <crm_config>, <node> or <node_state>.
pugi::xml_node owner_of_value(const cib::Document& document, const NamedValue& value) {
  if (value.place == ValuePlace::kProperty) return document.section("crm_config");
  if (value.place == ValuePlace::kTransient) return node_state(document, std::string_view(value.node));
  return document.section("nodes").find_child_by_attribute("node", "uname", value.node.c_str());
}

pugi::xml_node holder_of_sets(pugi::xml_node owner) {
  return is_tagged(owner, "node_state") ? owner.child("transient_attributes") : owner;
}

// What an <nvpair> stands for, in the CIB or in a request. Nothing if it is no attribute or property.
std::optional<RemoteWrite> write_of_pair(pugi::xml_node pair) {
  const pugi::xml_node set = pair.parent(), holder = set.parent();
  RemoteWrite write{.what = {.name = pair.attribute("name").value()}, .set = set.attribute("id").value()};
  if (!is_tagged(pair, "nvpair") || write.what.name.empty() || write.set.empty()) return std::nullopt;
  if (is_tagged(holder, "node")) {
    write.what.place = is_tagged(set, "utilization") ? ValuePlace::kUtilization : ValuePlace::kPermanent;
    write.what.node = holder.attribute("uname").value();
  } else if (is_tagged(holder, "transient_attributes")) {
    write.what.node = holder.parent().attribute("uname").value();
  } else {
    write.what.place = ValuePlace::kProperty;
  }
  return is_tagged(set, set_tag_of(write.what.place)) ? std::optional(std::move(write)) : std::nullopt;
}

// Whether each attribute of `given` is as the CIB has it, or only identifies an element that is new.
bool changes_no_attribute(pugi::xml_node given, pugi::xml_node present) {
  for (const pugi::xml_attribute each : given.attributes()) {
    const std::string_view name = each.name();
    if (present ? std::string_view(present.attribute(each.name()).value()) != each.value() : name != "id")
      return false;
  }
  return true;
}

// The XML is a chain of single elements, from the owner or the set of properties down to the pair.
Result<std::optional<RemoteWrite>> setting_of(const cib::Document& view, const ipc::CibRequest& request) {
  const auto xml = cib::parse_xml(request.xml(), kLongestRemoteChange);
  if (!xml || !request.xpath().empty()) return not_one_value();
  const pugi::xml_node top = xml->document_element();
  pugi::xml_node pair = top;
  while (pair.first_child() && pair.first_child() == pair.last_child()) pair = pair.first_child();
  auto write = write_of_pair(pair);
  if (!write || pair.first_child() || !pair.attribute("value") || pair.attribute("id-ref"))
    return not_one_value();
  const pugi::xml_node set = pair.parent();
  const ValuePlace place = write->what.place;
  pugi::xml_document unconnected;
  pugi::xml_node owner = owner_of_value(view, write->what);
  if (!owner && place == ValuePlace::kPermanent)
    owner = cib::append_remote_entry(unconnected, write->what.node);
  const bool of_node = place != ValuePlace::kProperty;
  const pugi::xml_node expected_top = !of_node                          ? set
                                      : place == ValuePlace::kTransient ? set.parent().parent()
                                                                        : set.parent();
  const pugi::xml_node present_set =
      holder_of_sets(owner).find_child_by_attribute(set.name(), "id", write->set.c_str());
  if (!owner || top != expected_top || !changes_no_attribute(set, present_set) ||
      (of_node && (!is_tagged(top, owner.name()) || !changes_no_attribute(top, owner))))
    return not_one_value();
  write->value = pair.attribute("value").value();
  return write;
}

Result<std::optional<RemoteWrite>> deletion_of(const cib::Document& view, const ipc::CibRequest& request) {
  if (request.xpath().empty() || !cib::is_cheap_path(request.xpath())) return not_one_value();
  const auto found = cib::find_path(view.root().parent(), request.xpath(), 1);
  if (!found) return fail(found.error());
  if (found->empty()) return std::nullopt;
  auto write = write_of_pair(found->front());
  if (!write || found->front().parent().parent() != holder_of_sets(owner_of_value(view, write->what)))
    return not_one_value();
  return write;
}

std::string usual_set_of(const NamedValue& value, pugi::xml_node owner) {
  const std::string id = owner.attribute("id").value();
  if (value.place == ValuePlace::kProperty) return "cib-bootstrap-options";
  if (value.place == ValuePlace::kTransient) return "status-" + id;
  return "nodes-" + id + (value.place == ValuePlace::kUtilization ? "-utilization" : "");
}

bool is_agents_set(const NamedValue& value, pugi::xml_node owner, const std::string& id) {
  if (value.place == ValuePlace::kTransient)
    return id == fmt::format("{}{}", cib::kPrivateSet, owner.attribute("id").value());
  return value.place == ValuePlace::kProperty && (id == "redis_replication" || id == "mysql_replication");
}

// Whether an element below `within` has this attribute.
bool occurs_in(pugi::xml_node within, const char* attribute, std::string_view value) {
  return !value.empty() &&
         within.find_node([&](pugi::xml_node each) { return value == each.attribute(attribute).value(); });
}

}  // namespace

RemoteWrite write_of(const cib::Document& document, const ipc::AttributeRequest& request) {
  RemoteWrite write{.what = {request.permanent() ? ValuePlace::kPermanent : ValuePlace::kTransient,
                             request.node(), request.name()},
                    .is_private = request.is_private(),
                    .delay = Milliseconds(request.dampen_ms())};
  if (request.kind() != ipc::AttributeRequest::SET) return write;
  // A transient value is counted when it is written, because an earlier one may still wait.
  write.value = request.permanent()
                    ? counted(present_pair(document, write).attribute("value").value(), request.value())
                    : request.value();
  return write;
}

Result<std::optional<RemoteWrite>> write_of(const cib::Document& view, const ipc::CibRequest& request) {
  if (request.kind() == ipc::CibRequest::MODIFY) return setting_of(view, request);
  if (request.kind() == ipc::CibRequest::DELETE) return deletion_of(view, request);
  return not_one_value();
}

bool has_owner(const cib::Document& document, const NamedValue& value) {
  return !owner_of_value(document, value).empty();
}

pugi::xml_node present_pair(const cib::Document& document, const RemoteWrite& write) {
  for (const pugi::xml_node set :
       holder_of_sets(owner_of_value(document, write.what)).children(set_tag_of(write.what.place))) {
    if (!write.set.empty() && write.set != set.attribute("id").value()) continue;
    if (const pugi::xml_node pair = set.find_child_by_attribute("nvpair", "name", write.what.name.c_str()))
      return pair;
  }
  return {};
}

bool is_stored(const cib::Document& document, const RemoteWrite& write) {
  if (!write.what.in_configuration()) return false;
  const pugi::xml_node pair = present_pair(document, write);
  return pair && write.value == pair.attribute("value").value() &&
         cib::record_entry(document, write.what.key());
}

Result<cib::Op> write_op(const cib::Document& document, const RemoteWrite& write,
                         const std::function<bool(const std::string&)>& is_own_id) {
  const NamedValue& what = write.what;
  const pugi::xml_node known = owner_of_value(document, what), pair = present_pair(document, write);
  pugi::xml_document change;
  const pugi::xml_node owner = known ? known : cib::append_remote_entry(change, what.node);
  const pugi::xml_node scope =
      what.in_configuration() ? document.section("configuration") : holder_of_sets(owner);
  const std::string usual = usual_set_of(what, owner);
  const std::string set_id = pair                ? pair.parent().attribute("id").value()
                             : write.set.empty() ? usual
                                                 : write.set;
  const char* tag = set_tag_of(what.place);
  const pugi::xml_node set = holder_of_sets(owner).find_child_by_attribute(tag, "id", set_id.c_str());
  if (set_id == cib::kAgentRecord) return fail(Errc::kDenied, "may not change the record of agents' state");
  if (set.child("rule") || pair.attribute("id-ref") || occurs_in(scope, "id-ref", set_id) ||
      occurs_in(scope, "id-ref", pair.attribute("id").value()))
    return fail(Errc::kDenied, "may not change a set that has a rule, or a set or value that is shared");
  const bool is_known = set_id == usual || is_agents_set(what, owner, set_id);
  if (!set && (occurs_in(scope, "id", set_id) ||
               !(is_known || (what.in_configuration() && id_part(set_id) == set_id && is_own_id(set_id)))))
    return fail(Errc::kDenied,
                "may not make a set whose id is taken, or is not named after one of its resources");
  // A set stays when its values are deleted.
  const auto sets = holder_of_sets(owner).children(tag);
  if (!set && !is_known && std::distance(sets.begin(), sets.end()) >= kMostSets)
    return fail(Errc::kDenied, "may not make another set where there are {} already", kMostSets);
  if (set_id.starts_with(cib::kPrivateSet) && write.value && pengine::is_cluster_attribute(what.name))
    return fail(Errc::kDenied, "may not make one of the cluster's own attributes private");

  cib::Op op{.kind = write.value ? cib::Op::Kind::kModify : cib::Op::Kind::kDelete,
             .section = what.in_configuration() ? "" : "status"};
  const std::string plain = fmt::format("{}-{}", set_id, id_part(what.name));
  std::string id = pair ? pair.attribute("id").value() : plain;
  for (int number = 2; !pair && occurs_in(scope, "id", id); ++number)
    id = fmt::format("{}-{}", plain, number);
  if (!write.value) {
    check(!pair.empty(), "only a value that is there is deleted");
    op.xpath = cib::path_of(pair);
    return op;
  }
  pugi::xml_node element = owner;
  if (known) {
    // By its path, so that a node which has been deleted meanwhile is not made again.
    op.xpath = cib::path_of(owner);
    element = change.append_child(owner.name());
  } else {
    op.section = "nodes";
    op.allow_create = true;
  }
  const auto descend = [&](const char* name, const char* child_id) {
    element = element.append_child(name);
    element.append_attribute("id") = child_id;
  };
  if (!what.in_configuration())
    descend("transient_attributes", scope.attribute("id").as_string(owner.attribute("id").value()));
  descend(tag, set_id.c_str());
  descend("nvpair", id.c_str());
  element.append_attribute("name") = what.name.c_str();
  element.append_attribute("value") = write.value->c_str();
  op.xml = cib::to_xml(change.first_child());
  return op;
}

std::optional<cib::Op> record_op(const cib::Document& document, const NamedValue& value,
                                 const std::string& agent) {
  const std::string key = value.key();
  if (cib::record_entry(document, key)) return std::nullopt;
  pugi::xml_document change;
  pugi::xml_node set = change.append_child("cluster_property_set");
  set.append_attribute("id") = cib::kAgentRecord;
  pugi::xml_node entry = set.append_child("nvpair");
  entry.append_attribute("id") = cib::record_entry_id(key).c_str();
  entry.append_attribute("name") = key.c_str();
  entry.append_attribute("value") = agent.c_str();
  return cib::Op{
      .kind = cib::Op::Kind::kModify, .section = "crm_config", .xml = cib::to_xml(set), .allow_create = true};
}

}  // namespace systole::controller
