#include "cli/tool/values.h"

#include "admin/checks/shared_sets.h"

namespace systole::cli {

std::string set_ids(const std::vector<pugi::xml_node>& pairs) {
  std::vector<std::string> ids;
  ids.reserve(pairs.size());
  for (const pugi::xml_node pair : pairs) ids.emplace_back(pair.parent().attribute("id").value());
  return fmt::to_string(fmt::join(ids, ", "));
}

namespace {

Result<void> check_choice(const crm::Attribute& attribute) {
  const auto pairs = crm::own_pairs(attribute);
  if (pairs.size() > 1)
    return fail(Errc::kInvalidArgument,
                "{} options are named {} (in {}): choose one by --set-name or --attr-id", pairs.size(),
                attribute.name, set_ids(pairs));
  if (pairs.empty() || !attribute.set.empty() || !attribute.pair.empty() ||
      pairs.front().parent().child("rule").empty())
    return {};
  return fail(Errc::kInvalidArgument,
              "{} is set in {}, which applies only while its rule holds: choose the set with --set-name",
              attribute.name, crm::attr(pairs.front().parent(), "id"));
}

}  // namespace

Result<std::vector<crm::Written>> ValueChange::make(cib::Document document,
                                                    const std::vector<crm::SetValue>& requests) const {
  crm::Change change{crm::WorkingCopy::of(std::move(document))};
  std::vector<crm::Written> all;
  for (crm::SetValue request : requests) {
    // A command that names a set or a pair means that one, whatever else has the name.
    request.force = request.force || !request.set.empty() || !request.pair.empty();
    Result<void> is_clear;
    if (request.value) is_clear = crm::attribute_of(request, change.copy.mine.root()).and_then(check_choice);
    auto written = is_clear.and_then([&] { return crm::set_value(request, now, change); });
    if (!written) return written;
    std::ranges::move(*written, std::back_inserter(all));
  }
  if (approve)
    if (const auto approved = approve(change.copy); !approved) return fail(approved.error());
  for (const crm::Written& each : all)
    if (const auto sent = session.cib(each.op); !sent) return fail(sent.error());
  if (const auto sent = crm::send_orders(session, change.orders); !sent) return fail(sent.error());
  crm::append(change.notes, crm::shared_set_changes(change.copy.base, change.copy.mine));
  for (const crm::Note& note : change.notes) warn(note.text);
  return all;
}

}  // namespace systole::cli
