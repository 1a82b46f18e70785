#include "admin/checks/validation.h"
#include "admin/session/document_session.h"
#include "admin/session/nvpairs.h"
#include "cli/pacemaker/crm_resource.h"
#include "cli/tool/option_guard.h"
#include "cli/tool/output.h"

namespace systole::cli {
namespace {

PairPlace place_of(const ResourceCall& call, pugi::xml_node resource) {
  const std::string id = resource.attribute("id").value();
  const char* tag = call.parsed.has("utilization") ? "utilization"
                    : call.parsed.has("meta")      ? "meta_attributes"
                                                   : "instance_attributes";
  return {"resources",
          fmt::format("/cib/configuration/resources//*[@id={}]", xpath_literal(id)),
          resource.name(),
          id,
          tag,
          id + "-" + tag};
}

int get(const ResourceCall& call, const cib::Document& document, pugi::xml_node resource,
        const std::string& name) {
  const PairPlace place = place_of(call, resource);
  for (const Found& found : effective_pairs(document, resource, place.set_tag.c_str())) {
    if (found.name != name) continue;
    call.out(value_line(*call.context.console, found.value));
    return 0;
  }
  call.err(fmt::format("Attribute '{}' not found for '{}'\n", printable(name), printable(call.resource)));
  return 0;  // As the original: agents look at the output only.
}

// Tries `edit` on a copy, and asks the agents of running resources about the result.
Result<void> guard_parameters(const ResourceCall& call, const cib::Document& document,
                              const std::function<void(Session&)>& edit) {
  if (call.force || call.parsed.has("meta") || call.session.place() != Session::Place::kLive) return {};
  cib::Document changed = document.clone();
  edit(*memory_session(changed, call.context.paths, call.context.name));
  cib::Document after = document.clone();  // Without the session's marks on <cib>, which ACLs may forbid.
  after.root().remove_child("configuration");
  after.root().prepend_copy(changed.section("configuration"));
  crm::Workspace workspace(call.context, &call.session);
  for (const crm::Note& note : crm::validate_changes(workspace, document, after)) {
    if (note.severity == crm::Note::Severity::kError)
      return fail(Errc::kInvalidConfig, "{} (--force makes the change all the same)", note.text);
    call.err(fmt::format("{}: warning: {}\n", call.context.name, note.text));
  }
  return {};
}

int set_parameter(const ResourceCall& call, const cib::Document& document, pugi::xml_node resource,
                  const std::string& name) {
  if (!call.parsed.has("parameter-value")) return call.usage("--set-parameter needs --parameter-value");
  const bool meta = call.parsed.has("meta");
  if (!call.parsed.has("utilization") && (meta || agent_part(document, resource, "class") == "stonith")) {
    const auto allowed =
        guard_option(call.context, meta ? cib::OptionScope::kResource : cib::OptionScope::kFencing, name,
                     call.parsed.value("parameter-value"), call.force);
    if (!allowed) return report(call.context, allowed.error(), call.xml);
  }
  const auto set_in = [&](Session& session) {
    return set_pair(session, document, place_of(call, resource), name, call.parsed.value("parameter-value"),
                    call.parsed.value("set-name"), call.parsed.value("nvpair"));
  };
  const auto done = guard_parameters(call, document, set_in).and_then([&] { return set_in(call.session); });
  if (!done) return report(call.context, done.error(), call.xml);
  if (!call.quiet) {
    call.out(fmt::format("Set '{}' option: id={} set={} name={} value={}\n",
                         printable(resource.attribute("id").value()), printable(done->id),
                         printable(done->set), printable(name), printable(done->value)));
  }
  return 0;
}

int erase_parameter(const ResourceCall& call, const cib::Document& document, pugi::xml_node resource,
                    const std::string& name) {
  const auto pairs = find_pairs(document, place_of(call, resource), name, call.parsed.value("set-name"),
                                call.parsed.value("nvpair"));
  for (const Pair& pair : pairs) {
    const auto delete_in = [&](Session& session) { return delete_pair(session, pair); };
    if (const auto done =
            guard_parameters(call, document, delete_in).and_then([&] { return delete_in(call.session); });
        !done)
      return report(call.context, done.error(), call.xml);
    if (!call.quiet) {
      call.out(fmt::format("Deleted '{}' option: id={} name={}\n",
                           printable(resource.attribute("id").value()), printable(pair.id), printable(name)));
    }
  }
  return 0;
}

int property_of(const ResourceCall& call, pugi::xml_node resource, const std::string& command) {
  const std::string name = call.parsed.value(command);
  if (command == "get-property") {
    const pugi::xml_attribute attribute = resource.attribute(name.c_str());
    if (!attribute)
      return report(call.context,
                    {Errc::kNotFound, fmt::format("{} has no attribute {}", call.resource, name)}, call.xml);
    call.out(printable(attribute.value()) + "\n");
    return 0;
  }
  if (name.empty() || xml_id(name) != name)
    return call.usage(fmt::format("\"{}\" cannot be an attribute's name", printable(name)));
  pugi::xml_document xml;
  pugi::xml_node changed = add(xml, resource.name());
  set(changed, "id", resource.attribute("id").value());
  set(changed, name.c_str(), call.parsed.value("parameter-value"));
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.section = "resources";
  op.xml = cib::to_xml(changed);
  const auto done = call.session.cib(std::move(op));
  return done ? 0 : report(call.context, done.error(), call.xml);
}

int erase_resource(const ResourceCall& call, pugi::xml_node resource) {
  const std::string tag = call.parsed.value("resource-type", resource.name());
  cib::Op op;
  op.kind = cib::Op::Kind::kDelete;
  op.xpath =
      fmt::format("/cib/configuration/resources//{}[@id={}]", xml_id(tag), xpath_literal(call.resource));
  const auto done = call.session.cib(std::move(op));
  return done ? 0 : report(call.context, done.error(), call.xml);
}

}  // namespace

int resource_parameters(const ResourceCall& call, const std::string& command) {
  const auto document = call.session.document();
  if (!document) return report(call.context, document.error(), call.xml);
  const pugi::xml_node resource = find_resource(*document, call.resource);
  if (!resource) return call.not_found();
  const std::string name = call.parsed.value(command);
  if (command == "get-parameter") return get(call, *document, resource, name);
  if (command == "set-parameter") return set_parameter(call, *document, resource, name);
  if (command == "delete-parameter") return erase_parameter(call, *document, resource, name);
  if (command == "delete") return erase_resource(call, resource);
  return property_of(call, resource, command);
}

}  // namespace systole::cli
