// The assist level: edits of the working copy that make several objects at once.
#include "admin/language/format.h"
#include "admin/language/xml.h"
#include "cli/crm/commands/configure_commands.h"

namespace systole::crm {
namespace {

bool put_assisted(Shell& shell, Configuration& configuration, const Words& words) {
  const auto put = parse_object(words).and_then(
      [&](const Object& object) { return configuration.put(object, Configuration::Put::kCreate); });
  if (!put) return shell.error(put.error());
  shell.info(fmt::format("{} {} created", words[0], words[1]));
  return true;
}

bool finish_assisted(Shell& shell) { return shell.is_within(configure_level()) || shell.commit(false); }

bool run_assist_template(Shell& shell, const Invocation& call) {
  if (call.args.size() < 2) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  std::vector<pugi::xml_node> primitives;
  for (const auto& id : call.args) {
    const auto primitive = configuration->find_resource(id);
    if (name_of(primitive) != "primitive") return shell.error(configuration->missing("primitive", id));
    if (primitive.attribute("template")) return shell.error(fmt::format("{} has a template already", id));
    if (!primitives.empty() && format_agent(primitive) != format_agent(primitives.front()))
      return shell.error(fmt::format("{} and {} have different agents", call.args.front(), id));
    primitives.push_back(primitive);
  }
  auto used = ids_in(configuration->node());
  const std::string id = unused_id(as_id(fmt::format("template-{}", attr(primitives.front(), "type"))), used);
  if (!put_assisted(shell, *configuration, {"rsc_template", id, format_agent(primitives.front())}))
    return false;
  for (auto primitive : primitives) {
    for (const char* name : {"class", "provider", "type"}) primitive.remove_attribute(name);
    set_attr(primitive, "template", id);
  }
  return finish_assisted(shell);
}

bool run_weak_bond(Shell& shell, const Invocation& call) {
  if (call.args.size() < 2) return shell.usage(call);
  auto configuration = edited(shell);
  if (!configuration) return false;
  for (const auto& id : call.args)
    if (!configuration->find_resource(id)) return shell.error(configuration->missing("resource", id));
  auto used = ids_in(configuration->node());
  const std::string anchor = unused_id("anchor-" + call.args.front(), used);
  Words colocation = {"colocation", unused_id("bond-" + call.args.front(), used), "inf:", "("};
  colocation.insert(colocation.end(), call.args.begin(), call.args.end());
  colocation.insert(colocation.end(), {")", anchor});
  return put_assisted(shell, *configuration, {"primitive", anchor, "ocf:pacemaker:Dummy"}) &&
         put_assisted(shell, *configuration, colocation) && finish_assisted(shell);
}

constexpr Command kAssistCommands[] = {
    {.name = "template",
     .usage = "<primitive> <primitive>...",
     .brief = "give primitives of one agent a template",
     .help = "Makes an rsc_template for their agent. Parameters and operations stay with the primitives.",
     .run = run_assist_template,
     .args = {Arg::kPrimitive}},
    {.name = "weak-bond",
     .usage = "<rsc> <rsc>...",
     .brief = "keep resources on one node, but independent",
     .help =
         "Colocates each with a new Dummy resource, so that the failure of one does not restart the others.",
     .run = run_weak_bond,
     .args = {Arg::kResource},
     .other_names = "weak_bond"},
};

constexpr Level kAssistLevel = {
    .name = "assist",
    .brief = "make several objects at once",
    .help = "Below `configure` these change the working copy; at the top they commit at once.",
    .commands = kAssistCommands,
    .minor = true};

}  // namespace

const Level& assist_level() { return kAssistLevel; }

}  // namespace systole::crm
