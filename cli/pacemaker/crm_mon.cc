// crm_mon: the state of the cluster, once or live.
#include "cli/pacemaker/crm_mon.h"

#include <unistd.h>

#include "admin/session/host.h"
#include "admin/session/node_names.h"
#include "cli/pacemaker/external_agent.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"
#include "report/status/status_words.h"

namespace systole::cli {
namespace {

using T = Option::Takes;

Manual crm_mon_manual() {
  return {
      "show the state of the cluster, live or once",
      "[options]",
      {{"Mode",
        {{"one-shot", '1', T::kNothing, "", "Show it once and exit"},
         {"interval", 'i', T::kValue, "TIME", "Redraw at least this often (5s); changes show at once"},
         {"daemonize", 'd', T::kNothing, "", "Run in the background, for --output-to or --external-agent"},
         {"pid-file", 'p', T::kValue, "FILE", "With --daemonize: where to write the process id"},
         {"external-agent", 'E', T::kValue, "PROGRAM", "Run it for the result of each resource operation"},
         {"external-recipient", 'e', T::kValue, "WHO", "Passed to it as $CRM_notify_recipient"},
         {"watch-fencing", 'W', T::kNothing, "", "Run it for the result of each fencing too"},
         {"disable-ncurses", 'N', T::kNothing, "", "Do not use the whole screen"},
         {"xml-file", 'x', T::kValue, "FILE", "Show this file instead of the cluster"}}},
       {"What",
        {{"inactive", 'r', T::kNothing, "", "Inactive resources too"},
         {"group-by-node", 'n', T::kNothing, "", "Resources below their nodes"},
         {"operations", 'o', T::kNothing, "", "Operation history"},
         {"timing-details", 't', T::kNothing, "", "Operation history with times"},
         {"failcounts", 'f', T::kNothing, "", "Fail counts"},
         {"show-node-attributes", 'A', T::kNothing, "", "Node attributes"},
         {"neg-locations", 'L', T::kMaybe, "PREFIX", "Constraints that keep resources off nodes"},
         {"tickets", 'c', T::kNothing, "", "Tickets"},
         {"fence-history", 'm', T::kMaybe, "LEVEL",
          "Fencing: 0 none, 1 failed and pending, 2 also successful, 3 in full"},
         {"hide-headers", 'D', T::kNothing, "", "No summary"},
         {"show-detail", 'R', T::kNothing, "", "More detail: ids of nodes, instances of clones"},
         {"show-description", 0, T::kNothing, "", "The descriptions of primitives"},
         {"brief", 'b', T::kNothing, "", "Counts instead of resources"},
         {"pending", 'j', T::kNothing, "", "No effect: operations under way are always shown"},
         {"simple-status", 's', T::kNothing, "",
          "One line, for monitoring; exits with 2 if the cluster is down"},
         {"include", 'I', T::kValue, "SECTIONS", "Separated by commas; --include=list names them"},
         {"exclude", 'U', T::kValue, "SECTIONS", "The same"},
         {"node", 0, T::kValue, "NODE", "Only this node, or those of this tag"},
         {"resource", 0, T::kValue, "RESOURCE", "Only this resource, or those of this tag"}}},
       {"Output",
        {{"output-as", 0, T::kValue, "FORMAT", "text, xml, json, html, console or none"},
         {"output-to", 0, T::kValue, "FILE", "Write to this file instead of standard output"},
         {"as-xml", 'X', T::kNothing, "", "XML in the older form"},
         {"as-html", 'h', T::kValue, "FILE", "HTML into a file"},
         {"web-cgi", 'w', T::kNothing, "", "The same as --output-as=html --html-cgi"},
         {"html-cgi", 0, T::kNothing, "", "Begin HTML with the header that a CGI program needs"},
         {"html-title", 0, T::kValue, "TITLE", "The page's title"},
         {"html-stylesheet", 0, T::kValue, "URI", "A style sheet that the page links to"},
         {"text-fancy", 0, T::kNothing, "", "No effect: text has only one form"},
         {"quiet", 'Q', T::kNothing, "", "No effect: --exclude chooses what is left out"},
         {"verbose", 'V', T::kNothing, "", "No effect: --show-detail shows more"}}}},
      "  crm_mon                      live; ? shows the keys\n"
      "  crm_mon -1rfA                once, with inactive resources, fail counts and attributes\n"
      "  crm_mon --output-as=json     for programs\n",
      kExits,
      true,
      "text xml json html console none"};
}

StatusFormat format_of(const Parsed& parsed) {
  const std::string as = parsed.value("output-as");
  if (parsed.has("as-xml")) return StatusFormat::kLegacyXml;
  if (parsed.has("as-html") || parsed.has("web-cgi") || as == "html") return StatusFormat::kHtml;
  if (parsed.has("simple-status")) return StatusFormat::kSimple;
  return as == "xml" ? StatusFormat::kXml : as == "json" ? StatusFormat::kJson : StatusFormat::kText;
}

Result<StatusOptions> status_options(const Context& context, const Parsed& parsed) {
  StatusOptions o;
  o.format = format_of(parsed);
  for (const char* html : {"html-cgi", "html-title", "html-stylesheet"})
    if (parsed.has(html) && o.format != StatusFormat::kHtml)
      return fail(Errc::kInvalidArgument, "--{} needs --output-as=html", html);
  o.html_title = parsed.value("html-title");
  o.html_stylesheet = parsed.value("html-stylesheet");
  o.colour =
      o.format == StatusFormat::kText && context.console->colour() && parsed.value("output-as") != "text";
  o.inactive = parsed.has("inactive");
  o.by_node = parsed.has("group-by-node");
  o.detail = parsed.has("show-detail");
  o.descriptions = parsed.has("show-description");
  o.brief = parsed.has("brief");
  o.timing = parsed.has("timing-details");
  o.only_node = parsed.value("node");
  o.only_resource = parsed.value("resource");
  o.request = context.name;
  for (const std::string& arg : context.args) o.request += " " + arg;
  return choose_sections(parsed, o).transform([&] { return o; });
}

// What takes the place of the state when there is none: an old one would look like a healthy cluster.
std::string no_status(const Context& context, const Error& error, const StatusOptions& options) {
  const std::string why = "Not connected to the cluster: " + error.message;
  switch (options.format) {
    case StatusFormat::kXml:
      return XmlResult(context).finish(exit_code(error.code), error.message);
    case StatusFormat::kLegacyXml:
      return fmt::format("<crm_mon version=\"{}\"/>\n", kPacemakerVersion);
    case StatusFormat::kSimple:
      return "CLUSTER CRIT: not connected\n";
    case StatusFormat::kJson:
      return fmt::format("{{\"error\": {}}}\n", json_string(why));
    case StatusFormat::kHtml:
      return html_page("Cluster status", why, options);
    case StatusFormat::kText:
      break;
  }
  return printable(why) + "\n";
}

int not_shown(Context& context, const Error& error, const StatusOptions& options) {
  const StatusFormat format = options.format;
  constexpr int kNagiosCritical = 2;
  const bool critical = format == StatusFormat::kSimple && error.code == Errc::kUnavailable;
  const int code = critical ? kNagiosCritical : exit_code(error.code);
  const bool xml = format == StatusFormat::kXml || format == StatusFormat::kLegacyXml;
  if (xml || format == StatusFormat::kHtml || critical)
    context.console->out(no_status(context, error, options));
  if (xml) return code;
  const char* what = error.code == Errc::kUnavailable ? "Connection to cluster failed: " : "";
  context.console->err(fmt::format("{}: {}{}\n", context.name, what, printable(error.message)));
  return code;
}

int show_once(Context& context, Session& session, const StatusOptions& options) {
  const auto snapshot = take_snapshot(session);
  if (!snapshot) return not_shown(context, snapshot.error(), options);
  context.console->out(render_status(snapshot->input(context.now()), options));
  return 0;
}

// Until it is killed, keeps `file` up to date, if there is one, and tells the external agent: what ClusterMon
// does.
int keep_watching(Context& context, Session& session, const StatusOptions& options, const Parsed& parsed,
                  const std::string& file, Duration interval) {
  if (parsed.has("daemonize") && ::daemon(1, 0) != 0)
    return report(context, {Errc::kIo, "cannot go into the background"});
  if (parsed.has("pid-file")) {
    const auto written = overwrite_file(parsed.value("pid-file"), std::to_string(::getpid()) + "\n", 0644);
    if (!written) return report(context, written.error());
  }
  ExternalAgent agent(context, parsed);
  for (Duration wait{};;) {
    auto changed = session.wait_change(std::exchange(wait, interval));
    // Drawing the status takes longer than telling of a change, so it is done once for a burst of them.
    constexpr int kLongestBurst = 200;
    for (int burst = 1; changed && *changed; ++burst) {
      agent.on_patch(session.last_patch());
      if (burst == kLongestBurst) break;
      changed = session.wait_change(Milliseconds(10));
    }
    const auto snapshot = take_snapshot(session);
    if (snapshot) agent.on_fencing(snapshot->fencing);
    if (!file.empty()) {
      const auto written = overwrite_file(file,
                                          snapshot ? render_status(snapshot->input(context.now()), options)
                                                   : no_status(context, snapshot.error(), options),
                                          0644);
      if (!written) return report(context, written.error());
    }
    if (!changed) sleep_for(std::min<Duration>(interval, Seconds(1)));
  }
}

// Whether it goes on in the background, or for an external agent.
Result<bool> watches(const Parsed& parsed, const std::string& file) {
  const std::string agent = parsed.value("external-agent");
  if (!parsed.has("external-agent")) {
    if (parsed.has("daemonize") && !parsed.has("one-shot") && file.empty())
      return fail(Errc::kInvalidArgument, "--daemonize needs --output-to or --external-agent");
    return parsed.has("daemonize") && !parsed.has("one-shot");
  }
  if (parsed.has("one-shot"))
    return fail(Errc::kInvalidArgument, "--external-agent cannot be used with --one-shot");
  if (agent.find('/') != std::string::npos && !is_executable(agent))
    return fail(Errc::kInvalidArgument, "--external-agent: {} is not a program that can be run", agent);
  return true;
}

}  // namespace

Result<Snapshot> take_snapshot(Session& session) {
  auto document = session.document();
  if (!document) return fail(document.error());
  Snapshot snapshot{std::move(*document), std::nullopt, {}};
  if (session.place() != Session::Place::kLive) return snapshot;
  auto info = session.info();
  if (!info) return fail(info.error());
  snapshot.info = std::move(*info);
  if (auto fencing = session.fence_history()) snapshot.fencing = std::move(*fencing);
  return snapshot;
}

int run_crm_mon(Context& context) {
  // --output-to is this tool's own: a file that may be rewritten for ever.
  Manual manual = crm_mon_manual();
  manual.redirects = false;
  Parsed parsed;
  if (const auto done = begin(context, manual, parsed)) return *done;
  std::string file =
      parsed.value("output-as") == "none" ? "/dev/null" : parsed.value("as-html", parsed.value("output-to"));
  if (file == "-") file.clear();
  const auto watching = watches(parsed, file);
  auto chosen = status_options(context, parsed);
  if (!watching || !chosen)
    return report(context, watching ? chosen.error() : watching.error(), wants_xml(parsed));
  StatusOptions& options = *chosen;
  options.colour = options.colour && file.empty();
  const auto interval = parse_interval(parsed.value("interval", "5"));
  if (!interval || interval->count() == 0)
    return report(context, {Errc::kInvalidArgument, "--interval needs a time, for example 5s"});
  if (!*watching && !file.empty()) {
    constexpr int kCannotCreate = 73;
    if (const auto redirected = context.console->redirect(file); !redirected)
      return Answer(context, Parsed()).fail(kCannotCreate, redirected.error().message);
  }
  if (parsed.has("html-cgi") || parsed.has("web-cgi")) context.console->out("Content-Type: text/html\n\n");
  if (parsed.has("xml-file")) context.choice.file = parsed.value("xml-file");
  auto session = context.session();
  if (!session) return not_shown(context, session.error(), options);
  options.only_node = node_name(**session, options.only_node);
  if (*watching) return keep_watching(context, **session, options, parsed, file, *interval);
  const bool live = options.format == StatusFormat::kText && !parsed.has("one-shot") && file.empty() &&
                    context.console->terminal() && (*session)->place() == Session::Place::kLive &&
                    !parsed.has("disable-ncurses");
  if (live) return run_screen(context, **session, options, *interval);
  return show_once(context, **session, options);
}

}  // namespace systole::cli
