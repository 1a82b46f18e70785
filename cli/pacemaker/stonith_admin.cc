// stonith_admin: fencing devices, fencing by hand, and its history.
#include <algorithm>

#include "admin/findings/fence_events.h"
#include "admin/session/fence_requests.h"
#include "admin/session/local_agents.h"
#include "admin/session/node_names.h"
#include "admin/session/secret_files.h"
#include "base/text.h"
#include "cli/tool/exit_codes.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"
#include "lrmd/secrets/secret.h"

namespace systole::cli {
namespace {

using T = Option::Takes;
constexpr Seconds kUsualTimeout{60};

Manual stonith_admin_manual() {
  return {
      "fence nodes and look at fencing devices",
      "COMMAND [options]",
      {{"Look",
        {{"list-registered", 'L', T::kNothing, "", "Devices of the cluster"},
         {"list", 'l', T::kValue, "NODE", "Devices that can fence a node"},
         {"list-installed", 'I', T::kNothing, "", "Fencing agents installed here"},
         {"list-targets", 's', T::kValue, "DEVICE", "Nodes that a device can fence"},
         {"validate", 'K', T::kNothing, "",
          "Have the agent given by --agent check the parameters of --option"},
         {"last", 'h', T::kValue, "NODE", "When a node was last fenced"},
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
         {"broadcast", 'b', T::kNothing, "", "No effect: every node has the same history"},
         {"cleanup", 'c', T::kNothing, "", "With --history: remove these events on all nodes"},
         {"tag", 'T', T::kValue, "NAME",
          "A program asks: on two nodes its request waits like the cluster's own"},
         {"tolerance", 0, T::kValue, "SECONDS", "Do nothing if it was done within this time"},
         {"delay", 'y', T::kValue, "SECONDS",
          "Wait before fencing, on top of the devices' delays; -1: no delay at all"},
         {"option", 'o', T::kValue, "NAME=VALUE", "With --validate: a parameter; may be repeated"},
         {"env-option", 'e', T::kValue, "NAME",
          "With --validate: a parameter with the value of $OCF_RESKEY_NAME"},
         {"device", 'v', T::kValue, "DEVICE", "With --validate: the device whose secrets stand for lrm://"},
         {"as-node-id", 'n', T::kNothing, "", "With --last: the node is given by its id"}}},
       output_options('q'),
       refused_options(
           {{"register", 'R', T::kValue, "DEVICE",
             "Configure the device: crm configure primitive ID stonith:AGENT"},
            {"deregister", 'D', T::kValue, "DEVICE", "Delete the device: crm configure delete ID"},
            {"register-level", 'r', T::kValue, "TARGET", "Use crm configure fencing_topology"},
            {"deregister-level", 'd', T::kValue, "TARGET", "Use crm configure fencing_topology"},
            {"index", 'i', T::kValue, "LEVEL", "Use crm configure fencing_topology"},
            {"html-cgi", 0, T::kNothing, "", "Use crm_mon --output-as=html --fence-history"},
            {"html-stylesheet", 0, T::kValue, "URI", "Use crm_mon --output-as=html --fence-history"},
            {"html-title", 0, T::kValue, "TITLE", "Use crm_mon --output-as=html --fence-history"}})},
      "  stonith_admin --list-registered\n  stonith_admin --history '*' --verbose\n  stonith_admin --reboot "
      "node3\n"};
}

int print_names(Answer& answer, const Result<std::vector<std::string>>& found, const char* title,
                const char* item, const char* what) {
  if (!found) return answer.fail(found.error());
  for (const std::string& name : *found) answer.text(printable(name) + "\n");
  if (what != nullptr)
    answer.text(fmt::format("{} {}{} found\n", found->size(), what, found->size() == 1 ? "" : "s"));
  answer.add_list(title, item, *found);
  return answer.finish();
}

Result<Milliseconds> time_or(const Parsed& parsed, const char* name, Milliseconds otherwise) {
  if (std::string_view(name) == "delay" && parsed.value(name) == "-1") return Milliseconds(-1);
  return time_option(parsed, name).transform([&](const auto& given) { return given.value_or(otherwise); });
}

Result<void> fence(Context& context, Session& session, const Parsed& parsed, const std::string& command) {
  const std::string node = node_name(session, parsed.value(command));
  const std::string action = command == "fence" ? "off" : command == "reboot" ? "reboot" : "on";
  const auto timeout = time_or(parsed, "timeout", kUsualTimeout);
  const auto tolerance = time_or(parsed, "tolerance", {});
  const auto delay = time_or(parsed, "delay", {});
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

// In Unix seconds; 0: never.
std::int64_t last_fenced(const std::vector<FenceEvent>& events) {
  std::int64_t last = 0;
  for (const FenceEvent& event : events)
    if (event.succeeded && !event.survived && event.action != "on") last = std::max(last, event.completed);
  return last;
}

int history(Answer& answer, Session& session, const Parsed& parsed) {
  const std::string node = node_name(session, parsed.value("history"));
  if (parsed.has("cleanup")) return answer.finish(clean_fence_history(session, node == "*" ? "" : node));
  const auto all = session.fence_history();
  if (!all) return answer.fail(all.error());
  const std::vector<FenceEvent> events = events_of(*all, node);
  if (parsed.has("quiet") && !parsed.has("verbose") && !answer.xml()) {
    if (const std::int64_t last = last_fenced(events); last > 0) answer.text(fmt::format("{}\n", last));
    return 0;
  }
  const pugi::xml_node list = events.empty() ? pugi::xml_node() : add(answer.root(), "list");
  set(list, "name", "events");
  set(list, "count", static_cast<std::int64_t>(events.size()));
  for (const FenceEvent& event : events) {
    answer.text(history_line(event) + "\n");
    add_event_xml(list, event);
  }
  if (!parsed.has("quiet"))
    answer.text(fmt::format("\n{} event{} found\n", events.size(), events.size() == 1 ? "" : "s"));
  return answer.finish();
}

int last(Answer& answer, Session& session, const Parsed& parsed) {
  const std::string given = parsed.value("last");
  const auto info = session.info();
  const auto events = session.fence_history();
  if (!info || !events) return answer.fail(info ? events.error() : info.error());
  std::string node = node_name(session, given);  // The history may know a node that has been removed.
  if (parsed.has("as-node-id")) {
    const ClusterInfo::Node* known = info->find(leading_number<std::uint32_t>(given));
    node = known == nullptr ? "" : known->name;
  }
  const std::int64_t when = node.empty() ? 0 : last_fenced(events_of(*events, node));
  answer.text(when == 0 ? fmt::format("Node {} has never been fenced\n", printable(given))
                        : fmt::format("Node {} last fenced at: {}\n", printable(given), ctime_text(when)));
  if (when > 0) {
    const pugi::xml_node fenced = add(answer.root(), "last-fenced");
    set(fenced, "target", given);
    set(fenced, "when", iso_text(when));
  }
  return answer.finish();
}

Result<std::vector<std::string>> targets_of(Session& session, const std::string& device) {
  const auto info = session.info();
  const auto all = session.fence_devices("");
  if (!info || !all) return fail(info ? all.error() : info.error());
  if (std::ranges::count(*all, device) == 0)
    return fail(Errc::kNotFound, "there is no fencing device {}", device);
  std::vector<std::string> targets;
  for (const ClusterInfo::Node& node : info->nodes) {
    const auto devices = session.fence_devices(node.name);
    if (!devices) return devices;
    if (std::ranges::count(*devices, device) > 0) targets.push_back(node.name);
  }
  return targets;
}

// What the agent reads for --validate.
Result<std::string> validation_input(const Context& context, const Parsed& parsed) {
  std::vector<std::string> pairs = parsed.values("option");
  for (const std::string& name : parsed.values("env-option")) {
    if (!context.environment.contains("OCF_RESKEY_" + name))
      return fail(Errc::kInvalidArgument, "--env-option {0}: OCF_RESKEY_{0} is not set", name);
    pairs.push_back(fmt::format("{}={}", name, context.variable("OCF_RESKEY_" + name)));
  }
  // The cluster names the outlet only when it fences, and agents demand one. A later line overrides this one.
  const auto metadata = local_metadata(context.paths, "stonith", "", parsed.value("agent"));
  if (!metadata) return metadata;
  const bool has_outlets = metadata->find("<parameter name=\"port\"") != std::string::npos;
  std::string input = has_outlets ? "port=node1\n" : "";
  for (const std::string& pair : pairs) {
    const std::string name = pair.substr(0, pair.find('='));
    if (name.empty() || name == pair || name == "action" || pair.find('\n') != std::string::npos)
      return fail(Errc::kInvalidArgument, "--option takes NAME=VALUE, on one line, and no action");
    const auto value =
        pair.substr(name.size() + 1) == lrmd::kSecretReference
            ? SecretFiles(lrmd::secrets_directory(context.paths)).read({parsed.value("device"), name})
            : pair.substr(name.size() + 1);
    if (!value) return value;
    if (!name.starts_with("pcmk_")) input += fmt::format("{}={}\n", name, *value);
  }
  return input + "action=validate-all\n";
}

int validate(const Context& context, Answer& answer, const Parsed& parsed, Milliseconds timeout) {
  const std::string agent = parsed.value("agent");
  const auto ran = validation_input(context, parsed).and_then([&](const std::string& input) {
    return run_fence_agent(context.paths, agent, input, timeout);
  });
  if (!ran) return answer.fail(ran.error());
  const pugi::xml_node result = add(answer.root(), "validate");
  set(result, "agent", agent);
  set(result, "valid", ran->code == 0);
  if (parsed.has("device")) set(result, "device", parsed.value("device"));
  add_command_output(result, *ran);
  if (!parsed.has("quiet"))
    answer.text(
        printable_lines(fmt::format("Validation of {} {}\n{}{}", agent,
                                    ran->code == 0 ? "succeeded" : "failed", ran->output, ran->errors)));
  return answer.finish(ran->code == 0 ? 0 : 1);
}

int list(Answer& answer, Session& session, const Parsed& parsed, const std::string& command) {
  const auto counted = [&](const char* what) { return parsed.has("quiet") ? nullptr : what; };
  const std::string value = parsed.value(command);
  if (command == "list-installed")
    return print_names(answer, session.agent_types("stonith", ""), "installed fence devices", "device",
                       counted("fence agent"));
  if (command == "list-targets")
    return print_names(answer, targets_of(session, value), "fence targets", "target",
                       counted("fence target"));
  return print_names(answer, session.fence_devices(node_name(session, value)),
                     command == "list" ? "fence devices" : "registered fence devices", "device",
                     counted("fence device"));
}

}  // namespace

int run_stonith_admin(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, stonith_admin_manual(), parsed)) return *done;
  Answer answer(context, parsed);
  const std::string command =
      parsed.last_of({"list-registered", "list", "list-installed", "list-targets", "query", "metadata",
                      "validate", "history", "last", "fence", "reboot", "unfence", "confirm"});
  if (command.empty()) return answer.usage("needs a command, for example --list-registered");
  if (parsed.has("cleanup") && command != "history") return answer.usage("--cleanup needs --history");
  if ((command == "metadata" || command == "validate") && !parsed.has("agent"))
    return answer.usage("--" + command + " needs --agent");
  const auto timeout = time_or(parsed, "timeout", kUsualTimeout);
  if (!timeout) return answer.fail(timeout.error());
  if (command == "validate") return validate(context, answer, parsed, *timeout);
  auto opened = context.session();
  if (!opened) return answer.fail(opened.error());
  Session& session = **opened;
  if (command.starts_with("list")) return list(answer, session, parsed, command);
  if (command == "history") return history(answer, session, parsed);
  if (command == "last") return last(answer, session, parsed);
  if (command == "query") return answer.finish(query_device(session, parsed.value("query"), *timeout));
  if (command == "confirm")
    return answer.finish(session.confirm_off(node_name(session, parsed.value("confirm"))));
  if (command != "metadata") {
    const auto done = fence(context, session, parsed, command);
    if (done || done.error().code != Errc::kIo) return answer.finish(done);
    const auto devices = session.fence_devices(node_name(session, parsed.value(command)));
    return devices && devices->empty() ? answer.fail(exit_status::kNoSuch, done.error().message)
                                       : answer.finish(done);
  }
  const auto xml = session.agent_metadata("stonith", "", parsed.value("agent"));
  if (!xml) return answer.fail(xml.error());
  set_text(add(answer.root(), "metadata"), *xml);
  answer.text(*xml);
  return answer.finish();
}

}  // namespace systole::cli
