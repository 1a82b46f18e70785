#include "report/status/server_copies.h"

#include "report/format/bytes_text.h"
#include "report/format/output.h"

namespace systole::cli {

ServerCopies server_copies(const pengine::Memory& memory) {
  ServerCopies all;
  for (const pengine::ServerCopy& copy : memory.copies) all[copy.resource].push_back(copy);
  return all;
}

ServerCopies shown_server_copies(const StatusData& data) {
  if (!data.input->info) return {};
  ServerCopies all = server_copies(data.input->info->memory);
  for (auto& [id, copies] : all)
    std::erase_if(copies,
                  [&](const pengine::ServerCopy& copy) { return data.view.node(copy.node) == nullptr; });
  std::erase_if(all, [&](const auto& each) {
    return each.second.empty() || find_status(data.view.status.resources, each.first) == nullptr;
  });
  return all;
}

const char* state_name(pengine::ServerCopy::State state) {
  using enum pengine::ServerCopy::State;
  switch (state) {
    case kPrimary:
      return "primary";
    case kReplicating:
      return "replicating";
    case kSyncing:
      return "copying";
    case kBroken:
      return "not-replicating";
    case kUnknown:
      break;
  }
  return "unknown";
}

std::string copy_summary(const pengine::ServerCopy& copy) {
  std::string text = state_name(copy.state);
  std::ranges::replace(text, '-', ' ');
  if (copy.lag_seconds) text += fmt::format(", lag {} s", *copy.lag_seconds);
  if (copy.lag_bytes) text += ", lag " + bytes_text(static_cast<double>(*copy.lag_bytes));
  return copy.detail.empty() ? text : fmt::format("{} ({})", text, copy.detail);
}

void add_server_replication(pugi::xml_node parent, const ServerCopies::value_type& database) {
  const pugi::xml_node element = add(parent, "server_replication");
  set(element, "resource", database.first);
  for (const pengine::ServerCopy& copy : database.second) {
    const pugi::xml_node child = add(element, "copies");
    set(child, "node", copy.node);
    set(child, "state", state_name(copy.state));
    set(child, "reason", copy.detail);
    if (copy.lag_seconds) set(child, "lag_seconds", *copy.lag_seconds);
    if (copy.lag_bytes) set(child, "lag_bytes", *copy.lag_bytes);
  }
}

}  // namespace systole::cli
