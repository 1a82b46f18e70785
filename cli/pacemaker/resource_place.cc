#include <ctime>
#include <set>

#include "admin/session/document_session.h"
#include "admin/session/node_names.h"
#include "cib/rules/calendar.h"
#include "cli/pacemaker/crm_resource.h"
#include "cli/tool/exit_codes.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

// What moves is the whole: members of clones and of bundles move with their outermost resource.
std::string moved_id(pugi::xml_node resource) {
  const pugi::xml_node top = top_resource(resource);
  const bool of_clone = is_clone(top) || std::string_view(top.name()) == "bundle";
  return (of_clone ? top : resource).attribute("id").value();
}

// In Unix seconds. Months and years are those of the calendar.
std::optional<std::int64_t> end_of(const std::string& lifetime, WallTime now) {
  if (const auto duration = cib::rules::read_duration(lifetime))
    return cib::rules::add_duration({epoch_seconds(now), local_time(now).utc_offset.count()}, *duration);
  const auto length = parse_interval(lifetime);
  return length ? std::optional(epoch_seconds(now + *length)) : std::nullopt;
}

Result<void> write_location(const ResourceCall& call, const std::string& id, const std::string& resource,
                            const std::string& node, const char* score, const std::string& kind) {
  pugi::xml_document xml;
  pugi::xml_node location = add(xml, "rsc_location");
  set(location, "id", id);
  set(location, "rsc", resource);
  set(location, "role", call.parsed.has("promoted") ? "Promoted" : "Started");
  if (const std::string lifetime = call.parsed.value("lifetime"); !lifetime.empty()) {
    const auto end = end_of(lifetime, call.context.now());
    if (!end) return fail(Errc::kInvalidArgument, "\"{}\" is not a duration: use for example PT1H", lifetime);
    pugi::xml_node rule = add(location, "rule"), where = add(rule, "expression"),
                   until = add(rule, "date_expression");
    const auto part = [&](const char* name) {  // A resource has one preference, but a ban for each node.
      return xml_id(kind == "cli-ban" ? id + "-" + name : kind + "-" + name + "-" + resource);
    };
    set(rule, "id", part("rule"));
    set(rule, "score", score);
    set(rule, "boolean-op", "and");
    set(where, "id", part("expr"));
    set(where, "attribute", "#uname");
    set(where, "operation", "eq");
    set(where, "value", node);
    set(where, "type", "string");
    set(until, "id", part(kind == "cli-ban" ? "lifetime" : "lifetime-end"));
    set(until, "operation", "lt");
    set(until, "end", iso_text(*end));
  } else {
    set(location, "node", node);
    set(location, "score", score);
  }
  // Replaced, not merged: an older one may have had a lifetime. At once: without it for a moment, the
  // resource would move.
  cib::Op op;
  op.kind = cib::Op::Kind::kReplace;
  op.section = "constraints";
  op.xml = cib::to_xml(location);
  op.allow_create = true;
  if (auto done = call.session.cib(std::move(op)); !done) return fail(done.error());
  return {};
}

}  // namespace

Result<std::string> write_ban(const ResourceCall& call, const std::string& resource,
                              const std::string& node) {
  const std::string id = xml_id("cli-ban-" + resource + "-on-" + node);
  const auto done = write_location(call, id, resource, node, "-INFINITY", "cli-ban");
  return done ? Result<std::string>(id) : fail(done.error());
}

Result<void> erase_location(const ResourceCall& call, const std::string& id, bool tell) {
  cib::Op op;
  op.kind = cib::Op::Kind::kDelete;
  op.xpath = fmt::format("/cib/configuration/constraints/rsc_location[@id={}]", xpath_literal(id));
  if (auto done = call.session.cib(std::move(op)); !done) return fail(done.error());
  if (tell) call.answer.text(fmt::format("Removing constraint: {}\n", printable(id)));
  return {};
}

namespace {

int ban(const ResourceCall& call, const std::string& resource, const std::string& node) {
  const auto id = write_ban(call, resource, node);
  if (!id) return call.answer.fail(id.error());
  if (!call.quiet) {
    call.err(fmt::format(
        "WARNING: {1} is now barred from {2} on {3}, even when no other node can take it.\n"
        "\tThe ban is the constraint {0}. It lasts until you run 'crm_resource --clear -r {1}'{4}.\n",
        printable(*id), printable(resource), call.parsed.has("promoted") ? "being promoted" : "running",
        printable(node), call.parsed.has("lifetime") ? " or its lifetime ends" : ""));
  }
  return call.answer.finish();
}

// Where it is active; the promoted one of several, if there is just one.
std::vector<std::string> places(const ResourceCall& call, const cib::Document& document,
                                const std::string& id) {
  const ClusterView view = view_cluster(document, call.context.now());
  std::set<std::string> all, promoted;
  if (const ResourceStatus* resource = find_status(view.status.resources, id); resource != nullptr) {
    for (const ResourceStatus* p : resource->primitives()) {
      all.insert(p->nodes.begin(), p->nodes.end());
      if (p->role == pengine::Role::kPromoted) promoted.insert(p->nodes.begin(), p->nodes.end());
    }
  }
  const std::set<std::string>& meant = all.size() > 1 && promoted.size() == 1 ? promoted : all;
  return {meant.begin(), meant.end()};
}

int active_often(const ResourceCall& call, std::size_t places, const char* what) {
  return call.answer.fail(exit_status::kUsage,
                          fmt::format("{} is active on {} nodes: use --node to name the one that it is to {}",
                                      call.resource, places, what));
}

int move(const ResourceCall& call, const cib::Document& document, const std::string& id) {
  const std::vector<std::string> nodes = places(call, document, id);
  if (call.node.empty()) {
    if (nodes.size() != 1) return active_often(call, nodes.size(), "leave");
    return ban(call, id, nodes.front());
  }
  const bool there = nodes.size() == 1 && nodes.front() == call.node;
  if (there && !call.force)
    return call.answer.fail(exit_status::kExists,
                            fmt::format("{} is already active on {}", call.resource, call.node));
  // A ban of the target would win over the preference.
  if (const auto done = erase_location(call, xml_id("cli-ban-" + id + "-on-" + call.node), false);
      !done && done.error().code != Errc::kNotFound) {
    return call.answer.fail(done.error());
  }
  const auto done = write_location(call, xml_id("cli-prefer-" + id), id, call.node, "INFINITY", "cli-prefer");
  if (!done) return call.answer.fail(done.error());
  if (call.force && nodes.size() == 1 && !there) return ban(call, id, nodes.front());
  return call.answer.finish();
}

int ban_command(const ResourceCall& call, const cib::Document& document, const std::string& id) {
  if (!call.node.empty()) return ban(call, id, call.node);
  const std::vector<std::string> nodes = places(call, document, id);
  if (nodes.size() != 1) return active_often(call, nodes.size(), "be banned from");
  return ban(call, id, nodes.front());
}

bool expired(pugi::xml_node location, WallTime now) {
  for (const pugi::xml_node date : location.child("rule").children("date_expression")) {
    const auto end = cib::rules::read_date(date.attribute("end").value(), local_time(now).utc_offset);
    if (end && end->seconds < epoch_seconds(now)) return true;
  }
  return false;
}

int clear(const ResourceCall& call, const cib::Document& document, const std::string& id) {
  std::vector<std::string> ids;
  for (const pugi::xml_node location : document.section("constraints").children("rsc_location")) {
    const std::string name = location.attribute("id").value();
    const bool banned = name.starts_with("cli-ban-"), preferred = name.starts_with("cli-prefer-");
    if ((!banned && !preferred) || (!id.empty() && id != location.attribute("rsc").value())) continue;
    std::string node = location.attribute("node").value();
    if (node.empty()) node = location.child("rule").child("expression").attribute("value").value();
    if (!call.node.empty() && !same_node_name(node, call.node) && !(preferred && call.force && !id.empty()))
      continue;
    if (call.parsed.has("expired") && !expired(location, call.context.now())) continue;
    ids.push_back(name);
  }
  for (const std::string& name : ids) {
    if (const auto done = erase_location(call, name, !call.quiet); !done)
      return call.answer.fail(done.error());
  }
  return call.answer.finish();
}

}  // namespace

int resource_place(const ResourceCall& call, const std::string& command) {
  const auto document = call.session.document();
  if (!document) return call.answer.fail(document.error());
  if (command == "clear" && call.resource.empty()) {
    if (call.node.empty() && !call.parsed.has("expired"))
      return call.answer.usage("--clear needs --resource, --node or --expired");
    return clear(call, *document, "");
  }
  const pugi::xml_node resource = find_resource(*document, call.resource);
  if (!resource) return call.not_found();
  const std::string id = moved_id(resource);
  if (command != "clear" && !call.node.empty() && !find_node_entry(document->section("nodes"), call.node) &&
      view_cluster(*document, call.context.now()).node(call.node) == nullptr)
    return call.answer.fail({Errc::kNotFound, fmt::format("node '{}' not found", call.node)});
  if (command == "move") return move(call, *document, id);
  if (command == "ban") return ban_command(call, *document, id);
  return clear(call, *document, id);
}

}  // namespace systole::cli
