#include "admin/operations/values.h"

#include "admin/edit/fit.h"
#include "admin/edit/redactor.h"
#include "admin/language/input_text.h"
#include "admin/session/document_session.h"
#include "cib/document/aliases.h"
#include "cib/document/check.h"
#include "cib/document/values.h"

namespace systole::crm {
namespace {

using WrittenPairs = std::vector<Written>;

std::string section_name(pugi::xml_node part) {
  while (name_of(part) != "status" && name_of(part.parent()) != "configuration") part = part.parent();
  return part.name();
}

// A copy of `part` below copies of its ancestors, which have only what identifies them.
pugi::xml_node outline(pugi::xml_node part, pugi::xml_node top, pugi::xml_document& xml) {
  const pugi::xml_node copy = add_child(part == top ? xml : outline(part.parent(), top, xml), part.name());
  for (const char* name : {"id", "uname", "score"})
    if (!part.attribute(name).empty()) set_attr(copy, name, attr(part, name));
  // The change may make the entry of a remote node.
  if (name_of(part) == "node" && attr(part, "type") == "remote") set_attr(copy, "type", "remote");
  return copy;
}

Written described(pugi::xml_node pair, cib::Op op) {
  return {object_id(pair.parent().parent()),
          pair.parent().attribute("id").value(),
          pair.attribute("id").value(),
          pair.attribute("value").value(),
          false,
          std::move(op)};
}

Written put_value(const Attribute& attribute, const std::string& value, Sharing sharing) {
  const auto before = own_pairs(attribute);
  const pugi::xml_node pair = write_pair(attribute, value, sharing), owner = attribute.owner;
  const std::string section = section_name(pair);
  const pugi::xml_node top = section == "status"         ? owner.parent()
                             : name_of(owner) == section ? pair.parent()
                                                         : owner;
  pugi::xml_document xml;
  pugi::xml_node set = outline(pair.parent(), top, xml);
  for (const pugi::xml_node alias : cib::pairs_of_option(pair.parent(), attribute.name))
    if (attr(alias, "value") == value && alias.attribute("id-ref").empty()) set.append_copy(alias);
  Written written = described(pair, {.kind = cib::Op::Kind::kModify,
                                     .section = section,
                                     .xml = cib::to_xml(xml.document_element()),
                                     .allow_create = true});
  written.is_new = std::ranges::count(before, pair) == 0;
  return written;
}

Written take_value(pugi::xml_node pair) {
  const bool transient = section_name(pair) == "status";
  const char* key = pair.attribute("id").empty() ? "id-ref" : "id";
  Words tests{fmt::format("@{}={}", key, cli::xpath_literal(attr(pair, key)))};
  for (const pugi::xml_node alias : cib::pairs_of_option(pair.parent(), attr(pair, "name")))
    if (attr(alias, "name") != attr(pair, "name"))
      tests.push_back("@id=" + cli::xpath_literal(attr(alias, "id")));
  Written written = described(
      pair, {.kind = tests.size() == 1 ? cib::Op::Kind::kDelete : cib::Op::Kind::kDeleteAll,
             .section = transient ? "status" : "",
             .xpath = fmt::format("/cib/{}//*[@id={}]/nvpair[{}]", transient ? "status" : "configuration",
                                  cli::xpath_literal(attr(pair.parent(), "id")), join(tests, " or "))});
  remove_pair(pair);
  return written;
}

void take_values(const Attribute& attribute, Sharing sharing, WrittenPairs& written) {
  const auto goes = [&](const Source& source) {
    if (sharing == Sharing::kSpared) return is_private(attribute, source);
    return source.set.parent() == attribute.owner &&
           (attribute.set.empty() || attribute.set == attr(source.set, "id")) &&
           (attribute.pair.empty() || attribute.pair == attr(source.pair, "id"));
  };
  // They are looked for anew each time, because a pair takes its aliases with it.
  while (true) {
    const std::vector<Source> sources = sources_of(attribute);
    const auto next = std::ranges::find_if(sources, goes);
    if (next == sources.end()) return;
    written.push_back(take_value(next->pair));
  }
}

std::string present_value(const Attribute& attribute) {
  if (const auto own = own_pairs(attribute); own.size() == 1) return own.front().attribute("value").value();
  const auto main = attribute.set.empty() && attribute.pair.empty() ? main_source(attribute) : std::nullopt;
  return main ? main->value : "0";
}

Result<void> object_to(const std::string& text, bool tolerated, const SetValue& request, Change& change) {
  if (!tolerated && !request.force) return fail(Errc::kInvalidConfig, "Nothing was changed: {}", text);
  change.notes.push_back({Note::Severity::kWarning, Note::Kind::kOption, request.owner, text});
  return {};
}

Result<void> check_sets(const Attribute& attribute, bool tolerated, const SetValue& request, LocalTime now,
                        Change& change) {
  const auto other = overriding(attribute, request.value, now);
  if (!other) return {};
  // Whoever names a set knows that rules choose between the sets.
  if ((!attribute.set.empty() || !attribute.pair.empty()) && !other->source.always()) tolerated = true;
  if (!request.value && other->source.of_template) tolerated = true;
  return object_to(other->text + "; `crm configure edit` can change that set", tolerated, request, change);
}

// A transient attribute overrides the permanent one.
Result<void> check_transient(const Attribute& attribute, const SetValue& request, Change& change) {
  const std::string node = object_id(attribute.owner);
  const auto found = cli::transient_attributes(change.copy.mine, request.name, node, request.element);
  const auto transient = std::ranges::find(found, false, &cli::AttributeValue::is_private);
  if (transient == found.end()) return {};
  const bool is_switch = (request.name == "standby" || request.name == "maintenance") &&
                         std::string_view(request.element) == "instance_attributes";
  const bool on = cib::is_true(request.value.value_or(""));
  const bool agrees = is_switch ? cib::is_true(transient->value) == on : transient->value == request.value;
  if (agrees && (on || !is_switch || request.names_lifetime)) return {};
  if (is_switch && (on || !request.names_lifetime)) {
    change.orders.emplace_back(TransientAttribute{node, request.name, std::nullopt});
    return {};
  }
  return object_to(
      fmt::format("the transient attribute {0} of {1} overrides the permanent one until {1} leaves the "
                  "cluster; `crm_attribute -N {1} -l reboot{2} -n {0} -D` deletes it",
                  request.name, node, std::string_view(request.element) == "utilization" ? " -z" : ""),
      request.names_lifetime, request, change);
}

// A member's own value would override that of its container. Sets that it shares are left to their other
// users.
Result<void> follow_container(pugi::xml_node member, const SetValue& request, LocalTime now, Change& change,
                              WrittenPairs& written) {
  using enum SetValue::Members;
  const Attribute attribute{member, request.element, request.name};
  const std::size_t before = written.size();
  if (request.members == kRemoved || (request.members == kChanged && !request.value))
    take_values(attribute, Sharing::kSpared, written);
  if (request.members == kRemoved && written.size() > before)
    change.tell(fmt::format("{} of member {} removed, so that the container's value applies", request.name,
                            object_id(member)));
  if (const auto main = main_source(attribute);
      main && request.value && request.members != kKept &&
      (main->value != request.value || is_private(attribute, *main)))
    written.push_back(put_value(attribute, *request.value, Sharing::kSpared));
  return check_sets(attribute, request.members == kKept || !request.value, request, now, change);
}

}  // namespace

bool is_for_members(std::string_view name) {
  return name == "target-role" || name == "is-managed" || name == "maintenance";
}

Result<Attribute> attribute_of(const SetValue& request, pugi::xml_node cib) {
  using enum SetValue::Of;
  Configuration configuration(cib);
  const auto in = [&](pugi::xml_node owner, const char* element) {
    return Attribute{owner, element, request.name, request.set, request.pair};
  };
  if (request.of == kCluster) return in(configuration.make_section("crm_config"), "cluster_property_set");
  if (request.of == kResourceDefaults)
    return in(configuration.make_section("rsc_defaults"), "meta_attributes");
  if (request.of == kOperationDefaults)
    return in(configuration.make_section("op_defaults"), "meta_attributes");
  if (request.of == kResource) {
    if (const pugi::xml_node resource = configuration.find_resource(request.owner))
      return in(resource, request.element);
    return fail(Errc::kNotFound, "{}", configuration.missing("resource", request.owner));
  }
  const pugi::xml_node node = configuration.find_node(request.owner);
  pugi::xml_node state =
      cib.child("status").find_child_by_attribute("node_state", "uname", request.owner.c_str());
  if (node.empty() && (request.of == kNode || state.empty()))
    return fail(Errc::kNotFound, "{}", configuration.missing("node", request.owner));
  if (request.of == kNode) return in(node, request.element);
  if (state.empty()) {
    const pugi::xml_node status =
        cib.child("status").empty() ? add_child(cib, "status") : cib.child("status");
    state = add_child(status, "node_state", attr(node, "id"));
    set_attr(state, "uname", request.owner);
  }
  if (state.child("transient_attributes").empty())
    add_child(state, "transient_attributes", attr(state, "id"));
  return in(state.child("transient_attributes"), request.element);
}

Result<void> check_value(const SetValue& request, LocalTime now, Change& change) {
  return attribute_of(request, change.copy.mine.root()).and_then([&](const Attribute& attribute) {
    return check_sets(attribute, false, request, now, change).and_then([&] {
      return request.of == SetValue::Of::kNode ? check_transient(attribute, request, change) : Result<void>();
    });
  });
}

Result<WrittenPairs> set_value(const SetValue& request, LocalTime now, Change& change) {
  const auto attribute = cli::check_text(request.name, request.value.value_or("")).and_then([&] {
    return attribute_of(request, change.copy.mine.root());
  });
  if (!attribute) return fail(attribute.error());
  if (request.value && has_mask(*request.value) && request.value != present_value(*attribute))
    return fail(Errc::kInvalidConfig, "The value of {} has a masked password ({}); type it in", request.name,
                kObscured);
  if (std::string_view(request.element) == "utilization" && request.value && !request.counts)
    if (const std::string fault = cib::utilization_fault(request.name, *request.value); !fault.empty())
      return fail(Errc::kInvalidArgument, "{}", fault);
  SetValue result = request;
  if (request.counts && request.value)
    result.value = cli::counted_value(present_value(*attribute), *request.value);
  WrittenPairs written;
  if (result.value)
    written.push_back(put_value(*attribute, *result.value, Sharing::kChanged));
  else
    take_values(*attribute, Sharing::kChanged, written);
  if (request.of == SetValue::Of::kNodeStatus) return written;

  const bool has_deleted = !result.value && !written.empty();
  Result<void> done = check_sets(*attribute, has_deleted, result, now, change);
  if (done && request.of == SetValue::Of::kNode) done = check_transient(*attribute, result, change);
  std::vector<pugi::xml_node> members;
  if (request.of == SetValue::Of::kResource && std::string_view(request.element) == "meta_attributes" &&
      (request.members != SetValue::Members::kKept || (result.value && is_for_members(request.name))))
    walk(attribute->owner, [&](pugi::xml_node part) {
      if (part != attribute->owner && is_resource(part)) members.push_back(part);
    });
  for (const pugi::xml_node member : members)
    if (done) done = follow_container(member, result, now, change, written);
  return done.transform([&] { return std::move(written); });
}

}  // namespace systole::crm
