#include "importers/translation.h"

#include <filesystem>

#include "base/input/encoding.h"
#include "base/text.h"

namespace systole::importers {
namespace {

std::pair<std::string_view, unsigned> file_and_line(std::string_view place) {
  const std::size_t colon = place.rfind(':');
  if (colon == std::string_view::npos || !all_digits(place.substr(colon + 1))) return {place, 0};
  return {place.substr(0, colon), leading_number<unsigned>(place.substr(colon + 1))};
}

}  // namespace

std::string Translation::read(const std::string& path) const {
  auto text = system_.read_file(path);
  if (!text) refuse("{}", text.error().message);
  return std::move(*text);
}

std::string Translation::absolute(const std::string& path) const {
  return (std::filesystem::path(request_.directory) / path).lexically_normal().string();
}

void Translation::set_nodes(std::vector<Node> found) {
  const bool listed = !found.empty();
  for (const Node& given : request_.nodes) {
    if (const Node* known = find_node(found, given.name)) {
      if (!given.addresses.empty())
        found[static_cast<std::size_t>(known - found.data())].addresses = given.addresses;
      continue;
    }
    if (listed) warn(request_.files[0], "{} is not a node in this file; it is added", given.name);
    found.push_back(given);
  }
  for (const Node& node : found) crm_.add_node(node.name);
  membership_.nodes = std::move(found);
}

void Translation::report(Report item) { reports_.insert(std::move(item)); }

void Translation::relay(Report::Kind kind, const std::string& message) {
  const std::size_t end = message.find(": ");
  report({kind, message.substr(0, end), end == std::string::npos ? "" : message.substr(end + 2)});
}

std::vector<Report> Translation::reports_by_line() const {
  std::vector<Report> reports(reports_.begin(), reports_.end());
  std::ranges::stable_sort(reports, {}, [](const Report& item) { return file_and_line(item.place); });
  return reports;
}

std::string Translation::first_warnings() const {
  constexpr std::size_t kMost = 10;
  std::string text;
  std::size_t count = 0;
  for (const Report& item : reports_by_line()) {
    if (item.kind == Report::Kind::kWarning && ++count <= kMost)
      text += fmt::format("\n  {}: {}", item.place, item.message);
  }
  return text;
}

Imported Translation::finish() {
  return {crm_.text(),         nodes().empty() ? "" : corosync_conf(membership_),
          reports_by_line(),   membership_.quorum(),
          healthy_attributes_, needs_present_fencing_};
}

bool Translation::switch_fencing_off(const std::string& place) {
  needs_present_fencing_ = request_.cluster_fences;
  if (request_.cluster_fences)
    note(place, "this host's cluster has fencing, so the result does not set stonith-enabled=false");
  else
    crm_.set_property("stonith-enabled", "false");
  return !request_.cluster_fences;
}

bool is_host_name(std::string_view text) {
  return !text.empty() && text.size() <= 255 && text[0] != '-' && std::ranges::all_of(text, is_id_character);
}

const Node* find_node(const std::vector<Node>& nodes, std::string_view name) {
  const auto found =
      std::ranges::find(nodes, lower_case(name), [](const Node& node) { return lower_case(node.name); });
  return found == nodes.end() ? nullptr : &*found;
}

std::string plain_value(std::string_view value) {
  std::string plain;
  while (!value.empty()) {  // Piece by piece, because with_plain_blanks() spares what follows a quote.
    const std::string_view piece = value.substr(0, std::min(value.find('"'), value.size() - 1) + 1);
    plain += with_plain_blanks(piece);
    value.remove_prefix(piece.size());
  }
  return plain;
}

std::string directory_of(const std::string& path) { return path.substr(0, path.rfind('/') + 1); }

std::string base_name(const std::string& path) { return path.substr(path.rfind('/') + 1); }

}  // namespace systole::importers
