// stonith_admin: fencing devices, fencing by hand, and its history.
#include <algorithm>

#include "admin/findings/fence_events.h"
#include "admin/session/fence_requests.h"
#include "admin/session/node_names.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"

namespace systole::cli {
namespace {

using T = Option::Takes;

Manual stonith_admin_manual() {
  return {
      "fence nodes and look at fencing devices",
      "COMMAND [options]",
      {{"Look",
        {{"list-registered", 'L', T::kNothing, "", "Devices of the cluster"},
         {"list", 'l', T::kValue, "NODE", "Devices that can fence a node"},
         {"list-installed", 'I', T::kNothing, "", "Fencing agents installed here"},
         {"query", 'Q', T::kValue, "DEVICE", "Ask a device whether it works (its monitor action)"},
         {"metadata", 'M', T::kNothing, "", "Metadata of the agent given by --agent"},
         {"history", 'H', T::kValue, "NODE|*", "Pending requests, and what was fenced, when, by whom"}}},
       {"Act",
        {{"fence", 'F', T::kValue, "NODE", "Turn a node off"},
         {"reboot", 'B', T::kValue, "NODE", "Reboot a node"},
         {"unfence", 'U', T::kValue, "NODE", "Turn a node on"},
         {"confirm", 'C', T::kValue, "NODE",
          "Declare that a node is off; use only after verifying it yourself"}}},
       {"Options",
        {{"agent", 'a', T::kValue, "AGENT", "A fencing agent, for example fence_ipmilan"},
         {"timeout", 't', T::kValue, "SECONDS", "Time for each device (60)"},
         {"broadcast", 'b', T::kNothing, "", "With --history: accepted, it is the same on all nodes"},
         {"cleanup", 'c', T::kNothing, "", "With --history: remove these events on all nodes"},
         {"tag", 'T', T::kValue, "NAME",
          "A program asks: on two nodes its request waits like the cluster's own"},
         {"tolerance", 0, T::kValue, "SECONDS", "Do nothing if it was done within this time"},
         {"delay", 'y', T::kValue, "SECONDS",
          "Wait before fencing, on top of the devices' delays; -1: no delay at all"},
         {"old-history", 'h', T::kValue, "NODE", nullptr}}},
       output_options()},
      "  stonith_admin --list-registered\n  stonith_admin --history '*' --verbose\n  stonith_admin --reboot "
      "node3\n"};
}

std::string found_line(std::size_t count, const char* what) {
  return count == 0 ? fmt::format("No {}s found\n", what)
                    : fmt::format("{} {}{} found\n", count, what, count == 1 ? "" : "s");
}

// What a command prints, as text or as XML.
class AdminOutput {
 public:
  AdminOutput(Context& context, const Parsed& parsed)
      : context_(context),
        result_(context),
        xml_(parsed.value("output-as") == "xml"),
        quiet_(parsed.has("quiet")) {}

  int failure(const Error& error) { return report(context_, error, xml_); }
  int finish(const Result<void>& done, const std::string& text = {}) {
    if (!done) return failure(done.error());
    context_.console->out(xml_ ? result_.finish(0) : text);
    return 0;
  }

  int names(const Result<std::vector<std::string>>& found, const std::string& item, const char* what) {
    if (!found) return failure(found.error());
    const pugi::xml_node element = list(fmt::format("{}s", what), found->size());
    std::string text;
    for (const std::string& name : *found) {
      text += printable(name) + "\n";
      const pugi::xml_node entry = add(element, "item");
      set(entry, "name", item);
      set_text(entry, name);
    }
    return finish({}, quiet_ ? text : text + found_line(found->size(), what));
  }

  int events(const std::vector<FenceEvent>& found) {
    const pugi::xml_node element = list("events", found.size());
    std::string text;
    for (const FenceEvent& event : found) {
      text += history_line(event) + "\n";
      add_event_xml(element, event);
    }
    if (!quiet_) text += fmt::format("\n{} event{} found\n", found.size(), found.size() == 1 ? "" : "s");
    return finish({}, text);
  }

  int metadata(const Result<std::string>& xml) {
    if (!xml) return failure(xml.error());
    set_text(add(result_.root(), "metadata"), *xml);
    return finish({}, *xml);
  }

 private:
  pugi::xml_node list(const std::string& name, std::size_t count) {
    const pugi::xml_node element = add(result_.root(), "list");
    set(element, "name", name);
    set(element, "count", static_cast<std::int64_t>(count));
    return element;
  }

  Context& context_;
  XmlResult result_;
  bool xml_, quiet_;
};

Result<Milliseconds> time_option(const Parsed& parsed, const char* name, const char* otherwise) {
  const std::string text = parsed.value(name, otherwise);
  if (text == "-1" && std::string_view(name) == "delay") return Milliseconds(-1);
  if (const auto time = parse_interval(text); time && *time >= Milliseconds(0)) return *time;
  return fail(Errc::kInvalidArgument, "--{}: \"{}\" is not a time", name, printable(text));
}

Result<void> fence(Context& context, Session& session, const Parsed& parsed, const std::string& command) {
  const std::string node = node_name(session, parsed.value(command));
  const std::string action = command == "fence" ? "off" : command == "reboot" ? "reboot" : "on";
  const auto timeout = time_option(parsed, "timeout", "60");
  const auto tolerance = time_option(parsed, "tolerance", "0");
  const auto delay = time_option(parsed, "delay", "0");
  for (const auto* time : {&timeout, &tolerance, &delay})
    if (!*time) return fail(time->error());
  if (*tolerance > Milliseconds(0)) {
    const auto events = session.fence_history();
    if (!events) return fail(events.error());
    if (fenced_since(*events, node, action, epoch_seconds(context.now() - *tolerance))) return {};
  }
  const FenceAsker asker = parsed.has("tag") ? FenceAsker::kProgram : FenceAsker::kPerson;
  if (*delay != Milliseconds(0) || asker == FenceAsker::kProgram)
    return fence_node(session, node, action, *timeout, *delay, asker);
  const auto outcomes = session.fence(node, action, *timeout);
  if (!outcomes) return fail(outcomes.error());
  for (const FenceEvent& outcome : *outcomes)
    if (!outcome.succeeded) return fail(Errc::kIo, "{} of {} failed: {}", action, node, outcome.reason);
  return {};
}

int history(AdminOutput& output, Session& session, const std::string& node, bool cleanup) {
  if (cleanup) return output.finish(clean_fence_history(session, node == "*" ? "" : node));
  const auto events = session.fence_history();
  return events ? output.events(events_of(*events, node)) : output.failure(events.error());
}

}  // namespace

int run_stonith_admin(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, stonith_admin_manual(), parsed)) return *done;
  const std::string command =
      parsed.last_of({"list-registered", "list", "list-installed", "query", "metadata", "history",
                      "old-history", "fence", "reboot", "unfence", "confirm"});
  if (command.empty()) {
    context.console->err(
        "stonith_admin: needs a command, for example --list-registered; see stonith_admin --help\n");
    return 64;
  }
  AdminOutput output(context, parsed);
  if (const std::string format = parsed.value("output-as", "text"); format != "text" && format != "xml")
    return output.failure(
        {Errc::kInvalidArgument, "--output-as takes text or xml; `crm fencing` offers json"});
  const bool of_history = command == "history" || command == "old-history";
  if (parsed.has("cleanup") && !of_history)
    return output.failure({Errc::kInvalidArgument, "--cleanup needs --history"});
  auto opened = context.session();
  if (!opened) return output.failure(opened.error());
  Session& session = **opened;
  if (command == "list-registered" || command == "list")
    return output.names(session.fence_devices(node_name(session, parsed.value("list"))), "device",
                        "fence device");
  if (command == "list-installed")
    return output.names(session.agent_types("stonith", ""), "device", "fence agent");
  if (of_history)
    return history(output, session, node_name(session, parsed.value(command)), parsed.has("cleanup"));
  if (command == "query") {
    return output.finish(time_option(parsed, "timeout", "60").and_then([&](Milliseconds timeout) {
      return query_device(session, parsed.value("query"), timeout);
    }));
  }
  if (command == "metadata")
    return output.metadata(session.agent_metadata("stonith", "", parsed.value("agent")));
  if (command == "confirm")
    return output.finish(session.confirm_off(node_name(session, parsed.value("confirm"))));
  return output.finish(fence(context, session, parsed, command));
}

}  // namespace systole::cli
