#include "admin/state/past_input.h"

#include <algorithm>

#include "admin/state/earlier_inputs.h"
#include "admin/state/figures.h"
#include "base/text.h"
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

// By the lines of its transition's summary, such as "Move web ( n1 -> n2 )".
bool plans_arrival(const ipc::SavedInput& input, const std::string& node, bool promoted) {
  return std::ranges::any_of(input.decisions(), [&](const std::string& decision) {
    const std::string line = join(split(decision), " ");
    const auto has_step = [&](std::string_view role) {
      return line.contains(fmt::format("{} {} )", role, node));
    };
    if (line.starts_with("Stop") || line.ends_with(" blocked") || line.ends_with("(blocked)")) return false;
    return has_step("") && (!promoted || (line.contains(" Promoted ") && !has_step("Unpromoted")));
  });
}

// Looks no further back than the move before, so that an earlier move to the same node is not taken for it.
Result<ipc::SavedInput> input_of_move(cli::Session& session, ipc::InputRequest body, const std::string& node,
                                      ipc::Response found) {
  constexpr std::int64_t kClockToleranceMs = 1000;
  constexpr int kMostSteps = 10;
  ipc::AvailabilityRequest request;
  request.add_resources(body.resource());
  request.set_until_ms(body.at_ms() - 1);
  request.set_most_events(UINT32_MAX);
  const auto record = read_availability(session, request);
  if (!record) return fail(record.error());
  const auto before = std::ranges::find_if(record->events(), [&](const ipc::Availability::Event& event) {
    return event.kind() == ipc::Availability::Event::MOVE && event.node() != node;
  });
  const std::int64_t since = before == record->events().end() ? 0 : before->at_ms() - kClockToleranceMs;
  const bool promoted = !record->resources().empty() && record->resources(0).kind() == "promotable";
  for (int step = 0; step < kMostSteps; ++step) {
    const ipc::SavedInput* newest = choose_input(found, body.at_ms()).acting;
    if (newest == nullptr || newest->at_ms() < since) break;
    for (const ipc::SavedInput& input : found.inputs())
      if (input.at_ms() == newest->at_ms() && input.acts_on_resource() &&
          plans_arrival(input, node, promoted))
        return input;
    body.set_at_ms(newest->at_ms() - 1);
    found = ask_for_inputs(session, body).value_or(ipc::Response());
  }
  return fail(Errc::kNotFound,
              "None of the saved inputs that were searched has the decision that moved {} to {}",
              body.resource(), node);
}

bool has_quorum(const cib::Document& input) { return input.root().attribute("have-quorum").as_bool(true); }

// `minority` was saved without quorum. Returns what the side with quorum planned at about the same time.
std::optional<std::pair<const ipc::SavedInput*, cib::Document>> input_of_majority(
    cli::Session& session, const ipc::Response& found, const ipc::SavedInput& minority) {
  constexpr std::int64_t kSameSplitMs = 60'000;
  for (const ipc::SavedInput& input : found.inputs()) {
    if (!input.acts_on_resource() || input.node() == minority.node() || input.at_ms() > minority.at_ms() ||
        input.at_ms() < minority.at_ms() - kSameSplitMs)
      continue;
    auto document = fetch_input(session, input);
    if (!document || !has_quorum(*document)) continue;
    const pugi::xml_node other =
        document->section("status").find_child_by_attribute("node_state", "uname", minority.node().c_str());
    if (std::string_view(other.attribute("crmd").value()) != "online")
      return std::pair(&input, std::move(*document));
  }
  return std::nullopt;
}

Error nothing_saved(const InputQuestion& question, const InputChoice& choice, const std::string& subject) {
  std::string advice = "See the property pe-input-series-max";
  if (choice.next != nullptr)
    advice = question.in_shell ? next_action_line(choice, subject)
                               : fmt::format("The next action on {} was planned later", subject);
  return {Errc::kNotFound,
          fmt::format("No scheduler input from {} or earlier is saved. {}",
                      question.in_shell ? cli::ctime_text(epoch_seconds(question.at)) : "that time", advice)};
}

}  // namespace

Result<PastInput> past_input(cli::Session& session, const InputQuestion& question, Words& warnings) {
  const std::string& resource = question.resource;
  ipc::InputRequest body;
  body.set_at_ms(to_ms(question.at.time_since_epoch()));
  body.set_resource(resource);
  const auto found = ask_for_inputs(session, body);
  if (!found) return fail(found.error());
  for (const ipc::NodeAnswer& answer : found->answers())
    if (answer.state() != ipc::NodeAnswer::DONE)
      warnings.push_back(fmt::format(
          "The inputs that {0} saved as DC were not searched: {1}. If {0} was DC then, the answer is there",
          answer.node(), answer.message()));
  InputChoice choice = choose_input(*found, body.at_ms());
  const std::string subject = resource.empty() ? "any resource" : resource;
  Result<ipc::SavedInput> of_move;
  if (!question.moved_to.empty()) {
    of_move = input_of_move(session, body, question.moved_to, *found);
    if (!of_move) return fail(std::move(of_move.error()));
    choice.acting = &*of_move;
  }
  const ipc::SavedInput* input = choice.acting != nullptr ? choice.acting : choice.latest;
  if (input == nullptr) return fail(nothing_saved(question, choice, subject));
  auto document = fetch_input(session, *input);
  if (!document) return fail(std::move(document.error()));
  if (!has_quorum(*document) && question.moved_to.empty()) {
    if (auto majority = input_of_majority(session, *found, *input)) {
      warnings.push_back(
          fmt::format("The cluster was split. This is the plan of the side with quorum; {} "
                      "made its own, in {}",
                      input->node(), input->path()));
      input = choice.acting = majority->first;
      document = std::move(majority->second);
    } else if (choice.acting != nullptr) {
      warnings.push_back(fmt::format("{} had no quorum when it made this plan", input->node()));
    }
  }
  const LocalTime planned(WallTime(Milliseconds(input->at_ms())), Seconds(input->utc_offset()));
  const auto earlier =
      earlier_inputs(*input, [&](std::int64_t at_ms) { return last_input(session, body, at_ms); });
  return PastInput{std::move(*document), planned, input_heading(choice, *input, earlier, subject),
                   input_tree(*input, earlier)};
}

}  // namespace systole::crm
