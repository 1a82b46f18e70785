// attrd_updater and crm_failcount: transient attributes as agents set them, and fail counts.
#include "admin/session/attribute_parts.h"
#include "admin/session/node_names.h"
#include "admin/state/running.h"
#include "base/pattern.h"
#include "cib/document/fail_counts.h"
#include "cib/reading/resources.h"
#include "cli/tool/attributes.h"
#include "cli/tool/exit_codes.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"
#include "ipc/systole.pb.h"

namespace systole::cli {
namespace {

using T = Option::Takes;

Manual updater_manual() {
  return {"query and change transient node attributes",
          "-n NAME [-Q | -U VALUE | -D] [options]",
          {{"Commands",
            {{"update", 'U', T::kValue, "VALUE", "Set the value; ++ and +=N increment it"},
             {"update-old", 'v', T::kValue, "VALUE", nullptr},
             {"update-both", 'B', T::kValue, "VALUE", "Set value and dampening"},
             {"update-delay", 'Y', T::kNothing, "", "Set the dampening only"},
             {"query", 'Q', T::kNothing, "", "Print the value (the default)"},
             {"delete", 'D', T::kNothing, "", "Delete it"},
             {"refresh", 'R', T::kNothing, "", "No effect: every value is written to the CIB without it"}}},
           {"Options",
            {{"name", 'n', T::kValue, "NAME", "The attribute"},
             {"pattern", 'P', T::kValue, "REGEX", "All attributes whose names match"},
             {"node", 'N', T::kValue, "NODE", "The node (default: this one)"},
             {"all", 'A', T::kNothing, "", "With --query: of all nodes"},
             {"delay", 'd', T::kValue, "TIME",
              "Write changes to the CIB once no node has changed it for this long"},
             {"private", 'p', T::kNothing, "", "Make a new attribute private: rules do not see it"},
             {"utilization", 'z', T::kNothing, "", "A utilization attribute, which is never dampened"},
             {"set", 's', T::kValue, "ID", "No effect: a node's transient attributes are in one set"},
             {"lifetime", 'l', T::kValue, "LIFETIME",
              "No effect, as in Pacemaker: they last until the node leaves"},
             {"section", 'S', T::kValue, "SECTION", nullptr},
             kWaitOption}},
           output_options('q')},
          "  attrd_updater -n pingd -U 100 -d 5s\n  attrd_updater -n pingd -Q -A\n"};
}

Result<std::vector<AttributeValue>> values_of(Session& session, const std::string& name,
                                              const std::string& node) {
  auto found = session.attributes(name, node);
  if (!found || (!found->empty() && !name.empty())) return found;
  const auto document = read_parts(session, {.node = node});
  if (!document) return fail(document.error());
  std::ranges::move(transient_attributes(*document, name, node, "utilization"), std::back_inserter(*found));
  return found;
}

// An attribute that some node has, or has had, is empty on the others. Of all nodes, only those are listed
// that have had it. Errors: kNotFound if the cluster does not know the attribute.
Result<std::vector<AttributeValue>> known_values(Session& session, const std::string& name,
                                                 const std::string& node) {
  auto found = values_of(session, name, node);
  if (!found || (!found->empty() && node != "*")) return found;
  ipc::Request request;
  request.mutable_attribute()->set_kind(ipc::AttributeRequest::WAITING);
  request.mutable_attribute()->set_name(name);
  // A file, and a user who may read only a part of the CIB, have only the present values.
  const ipc::Response known = session.ask_daemon(request, Seconds(30)).value_or(ipc::Response());
  if (found->empty() && known.text() != name) {
    const auto anywhere = node == "*" ? found : values_of(session, name, "*");
    if (!anywhere) return anywhere;
    if (anywhere->empty()) return fail(Errc::kNotFound, "no node attribute {} on any node", name);
  }
  if (node != "*") return std::vector<AttributeValue>{{node, name, ""}};
  for (const std::string& each : known.items())
    if (std::ranges::count(*found, each, &AttributeValue::node) == 0) found->push_back({each, name, ""});
  return found;
}

int query_lines(Context& context, Answer& answer, Session& session, const Parsed& parsed) {
  const std::string name = parsed.value("name");
  const auto node = parsed.has("all") ? std::string("*")
                    : parsed.value("node", "localhost") != "localhost"
                        ? node_name(session, parsed.value("node"))
                        : attribute_node(context, session);
  if (!node) return answer.fail(node.error());
  auto found = parsed.has("pattern") ? values_of(session, name, *node) : known_values(session, name, *node);
  if (!found && found.error().code == Errc::kNotFound)
    return answer.fail(exit_status::kConfig, found.error().message);
  if (!found) return answer.fail(found.error());
  if (const Pattern pattern(parsed.value("pattern")); parsed.has("pattern")) {
    if (!pattern.valid())
      return answer.usage(fmt::format("\"{}\" is not a regular expression", parsed.value("pattern")));
    std::erase_if(*found, [&](const AttributeValue& a) { return !pattern.matches(a.name); });
    if (found->empty())
      return answer.fail(exit_status::kConfig,
                         fmt::format("no node attribute {} on {}", parsed.value("pattern"),
                                     *node == "*" ? "any node" : *node));
  }
  for (const AttributeValue& a : *found) {
    answer.text(fmt::format("name=\"{}\" host=\"{}\" value=\"{}\"\n", printable(a.name), printable(a.node),
                            printable(a.value)));
    const pugi::xml_node attribute = add(answer.root(), "attribute");
    set(attribute, "name", a.name);
    set(attribute, "value", a.value);
    set(attribute, "host", a.node);
  }
  return answer.finish();
}

}  // namespace

int run_attrd_updater(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, updater_manual(), parsed)) return *done;
  Answer answer(context, parsed);
  const std::string name = parsed.value("name"), pattern = parsed.value("pattern");
  std::string verb =
      parsed.last_of({"update", "update-old", "update-both", "update-delay", "query", "delete", "refresh"});
  if (verb == "refresh") return answer.finish();
  if (verb.empty()) verb = "query";
  if (name.empty() && pattern.empty()) return answer.usage("needs --name or --pattern");
  const auto dampen = check_wait(parsed).and_then([&] { return time_option(parsed, "delay"); });
  if (!dampen) return answer.fail(dampen.error());
  auto session = context.session();
  if (!session) return answer.fail(session.error());
  if (verb == "query") return query_lines(context, answer, **session, parsed);
  if (verb == "update-delay" || (verb == "update-both" && *dampen && pattern.empty())) {
    if (name.empty() || !*dampen) return answer.usage("--update-delay needs --name and --delay");
    const auto set = (*session)->set_dampening(name, **dampen);
    if (verb != "update-both" || !set) return answer.finish(set);
  }
  AttributeCommand command;
  command.verb = verb == "delete" ? AttributeCommand::Verb::kDelete : AttributeCommand::Verb::kSet;
  command.scope = "status";
  command.name = name;
  command.pattern = pattern;
  command.value = parsed.value(verb);
  command.node = parsed.value("node");
  command.delay = dampen->value_or(Milliseconds(0));
  command.is_private = parsed.has("private");
  command.utilization = parsed.has("utilization");
  command.quiet = true;
  return run_attribute(context, answer, command);
}

namespace {

Manual failcount_manual() {
  return {"fail counts of resources",
          "-r RESOURCE [-N NODE] (-G | -D)",
          {{"Commands",
            {{"query", 'G', T::kNothing, "", "Print the fail count", "get-value"},
             {"delete", 'D', T::kNothing, "", "Forget failures (as crm_resource --cleanup)", "delete-attr"},
             {"update", 'v', T::kValue, "0", "Same as --delete; other values are refused", "attr-value"}}},
           {"Options",
            {{"resource", 'r', T::kValue, "RESOURCE", "The resource", "resource-id"},
             {"node", 'N', T::kValue, "NODE", "The node (default: this one)", "uname"},
             {"old-uname", 'U', T::kValue, "NODE", nullptr},
             {"operation", 'n', T::kValue, "OPERATION", "Only of this operation"},
             {"interval", 'I', T::kValue, "TIME", "Only of the operation with this interval"},
             kOtherQuiet}},
           output_options()},
          "  crm_failcount --query -r WebIP -N node1\n"};
}

}  // namespace

int run_crm_failcount(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, failcount_manual(), parsed)) return *done;
  Answer answer(context, parsed);
  const std::string resource = parsed.value("resource", context.variable("OCF_RESOURCE_INSTANCE"));
  const bool clear = parsed.has("delete") || parsed.value("update") == "0";
  if (resource.empty() || (!clear && !parsed.has("query")))
    return answer.usage("needs --resource and one of --query and --delete");
  const auto interval = time_option(parsed, "interval");
  if (!interval) return answer.fail(interval.error());
  auto session = context.session();
  if (!session) return answer.fail(session.error());
  const std::string named = node_name(**session, parsed.value("node", parsed.value("old-uname")));
  const auto node = named.empty() ? default_node(context, **session) : Result<std::string>(named);
  if (!node) return answer.fail(node.error());
  std::string operation = parsed.value("operation");
  if (clear) {
    // A deleted resource can still have a history.
    const auto known = (*session)->document();
    const auto has_id = [id = cib::without_instance(resource)](pugi::xml_node each) {
      return cib::without_instance(each.attribute("id").value()) == id;
    };
    if (known && !known->section("resources").find_node(has_id) &&
        !known->section("status").find_node(has_id))
      return answer.fail({Errc::kNotFound, fmt::format("Resource '{}' not found", resource)});
    const auto done = (*session)->cleanup({resource, *node, operation, parsed.value("interval"), false});
    if (done) answer.text(fmt::format("Cleaned up {} on {}\n", printable(resource), printable(*node)));
    return answer.finish(done);
  }
  if (!operation.empty()) operation += fmt::format("_{}", interval->value_or(Milliseconds(0)).count());
  const auto document = read_parts(**session, {.node = *node});
  if (!document) return answer.fail(document.error());
  const std::string name = cib::kFailCount + resource + (operation.empty() ? "" : "#" + operation);
  const auto own = transient_attributes(*document, name, *node);
  const std::string sum =
      !operation.empty() && !own.empty()
          ? own.front().value
          : pengine::score_text(operation.empty() ? crm::fail_count(*document, resource, *node) : 0);
  answer.text(is_quiet(parsed) ? sum + "\n"
                               : fmt::format("scope=status  name={} value={}\n", printable(name), sum));
  const pugi::xml_node attribute = add(answer.root(), "attribute");
  set(attribute, "name", name);
  set(attribute, "value", sum);
  return answer.finish();
}

}  // namespace systole::cli
