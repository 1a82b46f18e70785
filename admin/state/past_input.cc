#include "admin/state/past_input.h"

#include <algorithm>

#include "admin/state/earlier_inputs.h"
#include "cib/document/saved.h"
#include "ipc/systole.pb.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

constexpr Seconds kInputSearchWait{60};

struct InputChoice {
  const ipc::SavedInput *acting = nullptr, *latest = nullptr, *next = nullptr;
};

std::string input_time(const ipc::SavedInput& input) { return cli::ctime_text(input.at_ms() / 1000); }

InputChoice choose_input(const ipc::Response& found, std::int64_t at_ms) {
  InputChoice choice;
  for (const ipc::SavedInput& input : found.inputs()) {
    const auto keep_newer = [&input](const ipc::SavedInput*& best) {
      if (best == nullptr || best->at_ms() < input.at_ms()) best = &input;
    };
    if (input.at_ms() > at_ms) {
      if (choice.next == nullptr || input.at_ms() < choice.next->at_ms()) choice.next = &input;
      continue;
    }
    keep_newer(choice.latest);
    if (input.acts_on_resource()) keep_newer(choice.acting);
  }
  return choice;
}

Result<ipc::Response> ask_for_inputs(cli::Session& session, const ipc::InputRequest& body) {
  ipc::Request request;
  *request.mutable_input() = body;
  return session.ask_daemon(request, kInputSearchWait);
}

Result<cib::Document> fetch_input(cli::Session& session, const ipc::SavedInput& input) {
  ipc::InputRequest body;
  body.set_kind(ipc::InputRequest::FETCH);
  body.set_node(input.node());
  body.set_name(input.name());
  const auto response = ask_for_inputs(session, body);
  if (!response) return fail(response.error());
  if (!response->inputs().empty()) return cib::parse_saved(response->inputs(0).content());
  const auto holder = std::ranges::find(response->answers(), input.node(), &ipc::NodeAnswer::node);
  return fail(
      Errc::kUnavailable,
      "The input is {} on {}, which was DC then, and could not be fetched: {}. Run this command on {}",
      input.path(), input.node(), holder == response->answers().end() ? "no answer" : holder->message(),
      input.node());
}

std::string next_action_line(const InputChoice& choice, const std::string& subject) {
  if (choice.next == nullptr) return {};
  return fmt::format("The next action on {} was planned at {} (--at @{})", subject, input_time(*choice.next),
                     choice.next->at_ms() / 1000);
}

std::string input_heading(const InputChoice& choice, const ipc::SavedInput& input,
                          const std::vector<ipc::SavedInput>& earlier, const std::string& subject) {
  std::string text =
      choice.acting != nullptr
          ? fmt::format("The last action on {} up to then was planned at {}, in transition {}.\n", subject,
                        input_time(input), input.transition())
          : fmt::format("No saved input up to then has an action on {}. This is the state at {}.\n", subject,
                        input_time(input));
  text += fmt::format("  Input:   {} on {}, which was DC then\n", input.path(), input.node());
  text += trigger_lines(input, earlier);
  for (const std::string& decision : input.decisions()) text += fmt::format("  Planned: {}\n", decision);
  if (choice.next != nullptr) text += next_action_line(choice, subject) + ".\n";
  return text + "\n";
}

void describe_input(const ipc::SavedInput& input, pugi::xml_node root) {
  root.append_attribute("node") = input.node().c_str();
  root.append_attribute("path") = input.path().c_str();
  root.append_attribute("time") = static_cast<long long>(input.at_ms() / 1000);
  root.append_attribute("transition") = input.transition();
  root.append_attribute("trigger") = input.cause().c_str();
  for (const std::string& decision : input.decisions())
    root.append_child("decision").append_attribute("text") = decision.c_str();
}

pugi::xml_document input_tree(const ipc::SavedInput& input, const std::vector<ipc::SavedInput>& earlier) {
  pugi::xml_document tree;
  pugi::xml_node root = tree.append_child("saved-input");
  describe_input(input, root);
  for (const ipc::SavedInput& before : earlier) describe_input(before, root.append_child("earlier-input"));
  return tree;
}

std::optional<ipc::SavedInput> last_input(cli::Session& session, ipc::InputRequest body, std::int64_t at_ms) {
  body.set_at_ms(at_ms);
  const ipc::Response found = ask_for_inputs(session, body).value_or(ipc::Response());
  const ipc::SavedInput* latest = choose_input(found, at_ms).latest;
  return latest == nullptr ? std::nullopt : std::optional(*latest);
}

}  // namespace

Result<PastInput> past_input(cli::Session& session, const std::string& resource, WallTime at,
                             Words& warnings) {
  ipc::InputRequest body;
  body.set_at_ms(to_ms(at.time_since_epoch()));
  body.set_resource(resource);
  const auto found = ask_for_inputs(session, body);
  if (!found) return fail(found.error());
  for (const ipc::NodeAnswer& answer : found->answers())
    if (answer.state() != ipc::NodeAnswer::DONE)
      warnings.push_back(fmt::format(
          "The inputs that {0} saved as DC were not searched: {1}. If {0} was DC then, the answer is there",
          answer.node(), answer.message()));
  const InputChoice choice = choose_input(*found, body.at_ms());
  const std::string subject = resource.empty() ? "any resource" : resource;
  const ipc::SavedInput* input = choice.acting != nullptr ? choice.acting : choice.latest;
  if (input == nullptr) {
    return fail(
        Errc::kNotFound, "No scheduler input from {} or earlier is saved. {}",
        cli::ctime_text(epoch_seconds(at)),
        choice.next != nullptr ? next_action_line(choice, subject) : "See the property pe-input-series-max");
  }
  auto document = fetch_input(session, *input);
  if (!document) return fail(std::move(document.error()));
  const LocalTime planned(WallTime(Milliseconds(input->at_ms())), Seconds(input->utc_offset()));
  const auto earlier =
      earlier_inputs(*input, [&](std::int64_t at_ms) { return last_input(session, body, at_ms); });
  return PastInput{std::move(*document), planned, input_heading(choice, *input, earlier, subject),
                   input_tree(*input, earlier)};
}

}  // namespace systole::crm
