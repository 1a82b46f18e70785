#include "controller/inputs/input_archive.h"

#include <algorithm>

#include "cib/document/bzip2.h"
#include "controller/records/properties.h"
#include "ipc/systole.pb.h"

namespace systole::controller {
namespace {

constexpr int kIndexFormat = 1;
constexpr int kMostListedDecisions = 100;
constexpr unsigned kPrivateFile = 0600;  // Inputs hold passwords, and ACLs must not be bypassed.

// Series and number of "pe-warn-3.bz2".
std::optional<std::pair<std::size_t, std::int64_t>> parse_input_name(std::string_view name) {
  const std::string_view stem = name.substr(0, name.find('.'));
  const std::size_t dash = stem.rfind('-');
  const auto series = std::ranges::find(kInputSeries, stem.substr(0, dash));
  const auto number = parse_number(stem.substr(dash + 1));
  if (series == kInputSeries.end() || !number || *number == INT64_MAX) return {};
  return std::pair(static_cast<std::size_t>(series - kInputSeries.begin()), *number);
}

std::string index_text(const PreparedInput& input) {
  pugi::xml_document index;
  pugi::xml_node root = index.append_child("scheduler-input");
  root.append_attribute("format") = kIndexFormat;
  root.append_attribute("time-ms") = static_cast<long long>(to_ms(input.at.time_since_epoch()));
  root.append_attribute("utc-offset") = static_cast<long long>(input.at.utc_offset.count());
  root.append_attribute("transition") = input.note.transition;
  root.append_attribute("cause") = input.note.cause.c_str();
  for (const InputNote::Decision& decision : input.note.decisions) {
    pugi::xml_node line = root.append_child("decision");
    line.append_attribute("resources") = fmt::to_string(fmt::join(decision.resources, " ")).c_str();
    line.append_attribute("text") = decision.text.c_str();
  }
  return cib::to_xml(root, true);
}

// Empty if it is missing, damaged or of another format.
pugi::xml_document read_index(Files& files, const std::string& path) {
  auto index = files.read(path).and_then([](const Bytes& text) { return cib::parse_xml(as_text(text)); });
  if (!index || index->child("scheduler-input").attribute("format").as_int() != kIndexFormat) return {};
  return std::move(*index);
}

}  // namespace

InputArchive::InputArchive(Files& files, std::string directory, std::string node, std::uint64_t most_bytes)
    : files_(files), directory_(std::move(directory)), node_(std::move(node)), most_bytes_(most_bytes) {}

void InputArchive::reserve_number(std::string_view file_name) {
  if (const auto parsed = parse_input_name(file_name))
    next_number_[parsed->first] = std::max(next_number_[parsed->first], parsed->second + 1);
}

Result<void> InputArchive::load() {
  // A daemon that starts on a full disk has not made these.
  if (auto made = files_.make_directory(directory_, 0750); !made) return made;
  if (auto made = files_.make_directory(index_directory(directory_), 0700); !made || loaded_) return made;
  const auto inputs = files_.list(directory_), indexes = files_.list(index_directory(directory_));
  if (!inputs || !indexes) return fail(inputs ? indexes.error() : inputs.error());
  for (const std::string& name : *inputs) reserve_number(name);
  for (const std::string& name : *indexes) {
    const auto parsed = parse_input_name(name);
    if (!parsed || !name.ends_with(".xml")) continue;
    reserve_number(name);
    Entry entry{.stem = name.substr(0, name.find('.')), .series = parsed->first};
    const pugi::xml_document index = read_index(files_, index_path(entry));
    if (!index.first_child()) continue;
    entry.at_ms = index.first_child().attribute("time-ms").as_llong();
    for (const std::string& path : {input_path(entry), index_path(entry)})
      entry.bytes += files_.status(path).value_or(Files::Status{}).size;
    entries_.push_back(std::move(entry));
  }
  std::ranges::stable_sort(entries_, {}, &Entry::at_ms);
  loaded_ = true;
  return {};
}

Result<std::string> InputArchive::save(const PreparedInput& input) {
  if (auto ok = load(); !ok) return fail(std::move(ok.error()));
  auto path = input.xml.empty() ? Result<std::string>("") : write(input);
  prune(input.note.limits);
  return path;
}

// The index entry first: an input without one would never be deleted.
Result<std::string> InputArchive::write(const PreparedInput& input) {
  const auto compressed = cib::bzip2(input.xml);
  if (!compressed) return fail(compressed.error());
  const std::string index = index_text(input);
  const std::size_t series = input.note.series;
  const Entry entry{fmt::format("{}-{}", kInputSeries[series], next_number_[series]), series,
                    to_ms(input.at.time_since_epoch()), compressed->size() + index.size()};
  auto written = files_.write_atomic(index_path(entry), as_bytes(index), kPrivateFile).and_then([&] {
    return files_.write_atomic(input_path(entry), as_bytes(*compressed), kPrivateFile);
  });
  if (!written) {
    remove(entry);
    return fail(std::move(written.error()));
  }
  ++next_number_[series];
  entries_.push_back(entry);
  return input_path(entry);
}

void InputArchive::prune(const std::array<std::int64_t, 3>& limits) {
  std::array<std::int64_t, 3> counts{};
  std::uint64_t bytes = 0;
  for (const Entry& entry : entries_) {
    ++counts[entry.series];
    bytes += entry.bytes;
  }
  for (auto entry = entries_.begin(); entry != entries_.end();) {
    const bool too_many = limits[entry->series] >= 0 && counts[entry->series] > limits[entry->series];
    if (!too_many && (bytes <= most_bytes_ || entry + 1 == entries_.end())) {
      ++entry;
      continue;
    }
    --counts[entry->series];
    bytes -= entry->bytes;
    remove(*entry);
    entry = entries_.erase(entry);
  }
}

// If the input cannot be deleted its index entry stays, so that the next daemon tries again.
void InputArchive::remove(const Entry& entry) {
  if (files_.remove(input_path(entry))) (void)files_.remove(index_path(entry));
}

// With the decisions about `resource` and about fencing; with all, if no resource is given.
std::optional<ipc::SavedInput> InputArchive::describe(const Entry& entry, const std::string& resource) const {
  const pugi::xml_document index = read_index(files_, index_path(entry));
  const pugi::xml_node root = index.first_child();
  if (!root || !files_.status(input_path(entry))) return {};
  ipc::SavedInput input;
  input.set_node(node_);
  input.set_name(entry.stem + ".bz2");
  input.set_path(input_path(entry));
  input.set_at_ms(entry.at_ms);
  input.set_utc_offset(root.attribute("utc-offset").as_int());
  input.set_transition(root.attribute("transition").as_uint());
  input.set_cause(root.attribute("cause").value());
  const std::string word = fmt::format(" {} ", resource);
  for (const pugi::xml_node decision : root.children("decision")) {
    const std::string_view names = decision.attribute("resources").value();
    const bool concerned = resource.empty() || fmt::format(" {} ", names).find(word) != std::string::npos;
    if (concerned && input.transition() != 0) input.set_acts_on_resource(true);
    if ((concerned || names.empty()) && input.decisions_size() < kMostListedDecisions)
      input.add_decisions(decision.attribute("text").value());
  }
  return input;
}

ipc::Response InputArchive::find(std::int64_t at_ms, const std::string& resource) const {
  ipc::Response response;
  for (auto entry = entries_.rbegin(); entry != entries_.rend(); ++entry) {
    const auto input = entry->at_ms <= at_ms ? describe(*entry, resource) : std::nullopt;
    if (input && (input->acts_on_resource() || response.inputs().empty())) *response.add_inputs() = *input;
    if (input && input->acts_on_resource()) break;
  }
  for (const Entry& entry : entries_) {
    const auto input = entry.at_ms > at_ms ? describe(entry, resource) : std::nullopt;
    if (!input || !input->acts_on_resource()) continue;
    *response.add_inputs() = *input;
    break;
  }
  return response;
}

Result<ipc::Response> InputArchive::fetch(const std::string& name) const {
  const auto entry = std::ranges::find(entries_, name, [](const Entry& e) { return e.stem + ".bz2"; });
  auto input = entry == entries_.end() ? std::nullopt : describe(*entry, "");
  if (!input) return fail(Errc::kNotFound, "Node {} has no saved scheduler input {}", node_, name);
  const auto content = files_.read(input->path());
  if (!content) return fail(content.error());
  input->set_content(std::string(as_text(*content)));
  ipc::Response response;
  *response.add_inputs() = std::move(*input);
  return response;
}

Result<ipc::Response> InputArchive::answer(const ipc::InputRequest& request) {
  if (auto ok = load(); !ok) return fail(std::move(ok.error()));
  if (request.kind() == ipc::InputRequest::FETCH) return fetch(request.name());
  return find(request.at_ms(), request.resource());
}

}  // namespace systole::controller
