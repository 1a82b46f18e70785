#include "cli/crm/resource/resource_logs.h"

#include "base/text.h"
#include "cli/crm/commands/explain_time.h"
#include "cli/crm/shell.h"
#include "cli/crm/support/command_options.h"
#include "ipc/systole.pb.h"
#include "report/format/json_line.h"

namespace systole::crm {
namespace {

// Unix milliseconds; 0 if the option is not given.
Result<std::int64_t> edge_of_logs(const cli::Parsed& parsed, const char* option, WallTime now,
                                  TimeEdge edge) {
  if (!parsed.has(option)) return 0;
  const auto time = parse_past_time(usual_time(parsed.value(option)), now, local_time, edge);
  if (!time) return fail(time.error().code, "--{}: {}", option, time.error().message);
  return std::max<std::int64_t>(1, to_ms(time->time_since_epoch()));
}

Result<ipc::Request> logs_request(const cli::Parsed& parsed, WallTime now) {
  constexpr std::uint32_t kMost = ipc::ResourceLogRequest::MOST_LINES;
  const auto lines = number_from<std::uint32_t>(parsed.value("lines", "100"));
  if (!lines || *lines == 0 || *lines > kMost)
    return fail(Errc::kInvalidArgument, "-n needs a number from 1 to {}; read earlier lines with --until",
                kMost);
  const auto since = edge_of_logs(parsed, "since", now, TimeEdge::kBegin);
  const auto until = edge_of_logs(parsed, "until", now, TimeEdge::kEnd);
  if (!since || !until) return fail(since ? until.error() : since.error());
  if (*until != 0 && *until < *since) return fail(Errc::kInvalidArgument, "--until is before --since");
  ipc::Request request;
  ipc::ResourceLogRequest& body = *request.mutable_resource_log();
  body.set_resource(cli::printable(parsed.operands.front()));
  body.set_lines(*lines);
  body.set_since_ms(*since);
  body.set_until_ms(*until);
  return request;
}

std::string log_line_text(const ipc::LogLine& line) {
  const LocalTime time = local_time(WallTime(std::chrono::microseconds(line.time_us())));
  const std::string head = fmt::format("{:.19}.{:03} {} {}:", zoned_text(time), line.time_us() / 1000 % 1000,
                                       cli::printable(line.node()), cli::printable(line.program()));
  std::string text;
  for (const std::string& row : split(line.text(), "\n"))
    text += fmt::format("{} {}\n", head, cli::printable_lines(row));
  return text;
}

std::string logs_json(const ipc::Response& response) {
  const auto line = [](const ipc::LogLine& each) {
    return cli::OrderedJson{{"time_us", each.time_us()},
                            {"node", each.node()},
                            {"program", each.program()},
                            {"text", each.text()}};
  };
  const auto node = [](const ipc::NodeAnswer& each) {
    return cli::OrderedJson{
        {"name", each.node()}, {"read", each.state() == ipc::NodeAnswer::DONE}, {"problem", each.message()}};
  };
  const cli::OrderedJson whole{{"lines", cli::json_array(response.log_lines(), line)},
                               {"nodes", cli::json_array(response.answers(), node)}};
  // In ASCII, because terminals also obey some characters beyond it.
  return whole.dump(2, ' ', true, cli::OrderedJson::error_handler_t::replace) + "\n";
}

}  // namespace

bool run_resource_logs(Shell& shell, const Invocation& call) {
  const auto parsed = command_options(call, {kOutputAs,
                                             {"lines", 'n', kWithValue, "COUNT"},
                                             {"since", 'S', kWithValue, "TIME"},
                                             {"until", 'U', kWithValue, "TIME"}});
  if (!parsed) return shell.error(parsed.error());
  if (parsed->operands.size() != 1) return shell.usage(call);
  const auto request = logs_request(*parsed, shell.context().now());
  if (!request) return shell.error(request.error());
  const auto response = shell.session().and_then(
      [&](cli::Session* session) { return session->ask_daemon(*request, Seconds(30)); });
  if (!response) return shell.error(response.error());

  if (wants_json(*parsed)) {
    shell.out(logs_json(*response));
  } else {
    for (const ipc::LogLine& line : response->log_lines()) shell.out(log_line_text(line));
    if (response->log_lines().empty()) shell.info("no lines were found");
    if (!parsed->has("lines") && std::cmp_equal(response->log_lines_size(), request->resource_log().lines()))
      shell.info(fmt::format("these are the last {} lines; -n shows more", response->log_lines_size()));
  }
  bool all_read = true;
  for (const ipc::NodeAnswer& answer : response->answers()) {
    const std::string node = cli::printable(answer.node()), why = cli::printable(answer.message());
    if (answer.state() == ipc::NodeAnswer::FAILED)
      all_read = shell.error(fmt::format("the log of {} could not be read: {}", node, why));
    else if (answer.state() == ipc::NodeAnswer::ABSENT)
      shell.warn(fmt::format("{} could not be asked: {}", node, why));
    else if (!why.empty())
      shell.warn(fmt::format("{}: {}", node, why));
  }
  return all_read;
}

}  // namespace systole::crm
