#include "cli/crm/planned/planned.h"

#include <fmt/ranges.h>

#include <set>

#include "admin/session/host.h"
#include "base/text.h"
#include "cli/crm/support/command_options.h"

namespace systole::crm {
namespace {

bool can_be_ignored(cli::Finding::Kind kind) {
  using enum cli::Finding::Kind;
  return kind != kRoll && kind != kDrill && kind != kBusy;
}

}  // namespace

Result<PlannedArguments> planned_arguments(Shell& shell, const Invocation& call, std::vector<cli::Option> own,
                                           Seconds limit) {
  own.insert(own.end(), {{"timeout", 0, kWithValue, "TIME"},
                         {"ignore", 0, kWithValue, "KIND"},
                         {"may-stop", 0, kWithValue, "RESOURCE"},
                         kOutputAs});
  const auto parsed = command_options(call, own);
  if (!parsed) return fail(parsed.error());
  const auto time = cli::parse_interval(parsed->value("timeout", std::to_string(limit.count())));
  if (!time || *time < Seconds(1))
    return fail(Errc::kInvalidArgument, "--timeout needs a time of at least 1s, such as 30min");
  if (!shell.context().choice.file.empty() || !shell.context().choice.shadow.empty())
    return fail(Errc::kUnsupported, "{} needs the running cluster, and not a file or a shadow",
                call.command.name);
  PlannedArguments read{*parsed, wants_json(*parsed), std::chrono::duration_cast<Seconds>(*time)};
  read.ignored = split(join(parsed->values("ignore"), ","), ",");
  for (const std::string& name : read.ignored) {
    const auto kind = cli::Finding::kind_named(name);
    if (!kind || !can_be_ignored(*kind))
      return fail(Errc::kInvalidArgument, "--ignore: '{}' is not a kind of finding that can be ignored",
                  cli::printable(name));
    read.tolerance.ignored.push_back(*kind);
  }
  read.tolerance.may_stop = split(join(parsed->values("may-stop"), ","), ",");
  if (read.tolerance.may_stop.empty()) return read;
  const auto document = shell.fresh_document();
  if (!document) return fail(document.error());
  for (const std::string& id : read.tolerance.may_stop)
    if (const Configuration configuration(document->root()); !configuration.find_resource(id))
      return fail(Errc::kNotFound, "--may-stop: {}", configuration.missing("resource", id));
  return read;
}

Result<cli::Readiness> await_readiness(Shell& shell, const cli::Tolerance& tolerance, Duration limit,
                                       const std::function<bool(const cli::Finding&)>& is_awaited) {
  const auto session = shell.session();
  if (!session) return fail(session.error());
  const Time began = std::chrono::steady_clock::now();
  for (std::string told;; cli::sleep_for(Milliseconds(500))) {
    auto seen = cli::gather_readiness(shell.context(), **session, tolerance);
    const Duration waited = std::chrono::steady_clock::now() - began;
    if (!seen || seen->objections.empty() || !std::ranges::all_of(seen->objections, is_awaited) ||
        waited >= limit)
      return seen;
    const std::string& text = seen->objections.front().text;
    if (waited > Seconds(3) && std::exchange(told, text) != text)
      shell.context().console->err("Waiting, because " + text + "\n");
  }
}

bool refuse_for(Shell& shell, const std::string& what, const cli::Findings& objections) {
  std::string text = what + ":";
  std::set<std::string> resources, kinds;
  for (const cli::Finding& each : objections) {
    using enum cli::Finding::Kind;
    text += fmt::format("\n  [{}] {}", each.kind_name(), each.sentence());
    if ((each.kind == kNotSurvived || each.kind == kNoTakeover || each.kind == kWritesWait) &&
        !each.object.empty())
      resources.insert(cli::printable(each.object));
    else if (can_be_ignored(each.kind) && each.kind != kNoQuorum)
      kinds.insert(each.kind_name());
  }
  if (!resources.empty())
    text += fmt::format("\nTo accept the outage, add: --may-stop {}", fmt::join(resources, ","));
  if (!kinds.empty())
    text += fmt::format("\nTo accept the findings, add: --ignore {}", fmt::join(kinds, ","));
  return shell.error(text);
}

}  // namespace systole::crm
