#include "cli/crm/availability/availability_command.h"

#include <cctype>
#include <nlohmann/json.hpp>

#include "admin/state/figures.h"
#include "cli/crm/availability/availability_text.h"
#include "cli/crm/commands/explain_time.h"
#include "cli/crm/support/command_options.h"

namespace systole::crm {
namespace {

// "7d" is short for "7d ago".
std::optional<WallTime> period_edge(const std::string& text, WallTime now, TimeEdge edge) {
  auto time = parse_past_time(text, now, local_time, edge);
  if (!time && !text.empty() && std::isalpha(static_cast<unsigned char>(text.back())) != 0)
    time = parse_past_time(text + " ago", now);
  return time ? std::optional(*time) : std::nullopt;
}

// Takes `option` and its time, which may be several words, out of `words`. Unix milliseconds; 0 if not given.
Result<std::int64_t> take_edge(Words& words, const std::string& option, WallTime now, TimeEdge edge) {
  const auto first = std::ranges::find_if(
      words, [&option](const std::string& word) { return word == option || word.starts_with(option + "="); });
  if (first == words.end()) return 0;
  auto end = first + 1;
  std::string text = *first == option ? "" : first->substr(option.size() + 1);
  if (*first == option && end != words.end()) text = *end++;
  for (; end != words.end() && period_edge(text + " " + *end, now, edge); ++end) text += " " + *end;
  words.erase(first, end);
  const auto time = period_edge(text, now, edge);
  if (!time)
    return fail(Errc::kInvalidArgument,
                R"({}: "{}" is not a time. Examples: 7d, "2h ago", 02:14, yesterday, "2026-03-01 02:14:30")",
                option, text);
  if (edge == TimeEdge::kBegin && *time > now)
    return fail(Errc::kInvalidArgument, R"({}: "{}" is in the future)", option, text);
  return std::max<std::int64_t>(1, to_ms(time->time_since_epoch()));
}

}  // namespace

bool run_availability(Shell& shell, const Invocation& call) {
  Words words = call.args;
  const WallTime now = shell.context().now();
  const auto since = take_edge(words, "--since", now, TimeEdge::kBegin);
  const auto until = take_edge(words, "--until", now, TimeEdge::kEnd);
  if (!since || !until) return shell.error(since ? until.error() : since.error());
  if (*until != 0 && *until < *since) return shell.error("--until is before --since");
  ipc::AvailabilityRequest request;
  request.set_since_ms(*since);
  request.set_until_ms(*until);
  request.set_most_outages(UINT32_MAX);
  request.set_most_events(1);  // The results of drills come only with events.
  const auto parsed = command_options({call.command, words, call.raw}, {kOutputAs, {"json"}});
  if (!parsed) return shell.error(parsed.error());
  for (const std::string& resource : parsed->operands) request.add_resources(resource);
  const bool json = wants_json(*parsed);
  const auto record = shell.session().and_then(
      [&request](cli::Session* session) { return read_availability(*session, request); });
  if (!record) return shell.error(record.error());
  shell.out(json ? availability_json(*record).dump(2, ' ', false, nlohmann::json::error_handler_t::replace) +
                       "\n"
                 : availability_text(*record, !request.resources().empty()));
  return true;
}

}  // namespace systole::crm
