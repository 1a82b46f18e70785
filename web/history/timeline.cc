#include "web/history/timeline.h"

#include <algorithm>

#include "cli/crm/availability/figures.h"

namespace systole::web {
namespace {

constexpr unsigned kJournalEntries = 10'000;  // As many as the daemon lists.
constexpr std::size_t kListedObjects = 50, kNamedObjects = 3;

// The shell's word for an element that it shows as an object; empty for any other.
std::string_view object_kind(std::string_view element) {
  static const std::map<std::string_view, std::string_view> kKinds = {
      {"primitive", "primitive"},
      {"group", "group"},
      {"clone", "clone"},
      {"master", "ms"},
      {"bundle", "bundle"},
      {"template", "rsc_template"},
      {"rsc_location", "location"},
      {"rsc_colocation", "colocation"},
      {"rsc_order", "order"},
      {"rsc_ticket", "rsc_ticket"},
      {"node", "node"},
      {"cluster_property_set", "property"},
      {"tag", "tag"},
      {"alert", "alert"},
      {"acl_role", "role"},
      {"acl_target", "acl_target"},
      {"acl_group", "acl_group"},
      {"rsc_defaults", "rsc_defaults"},
      {"op_defaults", "op_defaults"},
      {"fencing-topology", "fencing_topology"}};
  const auto found = kKinds.find(element);
  return found == kKinds.end() ? std::string_view() : found->second;
}

std::string object_name(std::string_view element, std::string_view id) {
  const std::string kind(object_kind(element));
  return kind.empty() || id.empty() ? kind : kind + ":" + std::string(id);
}

// The innermost object on a path such as
// /cib/configuration/resources/group[@id='g']/primitive[@id='p']/operations.
std::string object_on_path(std::string_view path) {
  std::string innermost;
  while (!path.empty()) {
    const std::string_view step = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(step.size() + 1, path.size()));
    const std::size_t open = step.find('\''), close = step.rfind('\'');
    std::string name = object_name(step.substr(0, step.find('[')),
                                   open == close ? "" : step.substr(open + 1, close - open - 1));
    if (!name.empty()) innermost = std::move(name);
  }
  return innermost;
}

void add_created(pugi::xml_node parent, std::vector<std::string>& objects) {
  for (const pugi::xml_node element : parent.children()) {
    if (std::string name = object_name(element.name(), element.attribute("id").value()); !name.empty())
      objects.push_back(std::move(name));
    add_created(element, objects);
  }
}

std::string change_text(const std::string& user, const std::string& note,
                        const std::vector<std::string>& objects) {
  if (objects.empty()) return note.empty() ? user + " changed the configuration" : "Configuration: " + note;
  const std::size_t named = std::min(objects.size(), kNamedObjects);
  return fmt::format("{} changed {}{}", user, fmt::join(std::span(objects).first(named), ", "),
                     objects.size() > named ? fmt::format(" and {} more", objects.size() - named) : "");
}

const char* fencing_state(const cli::FenceEvent& event) {
  return event.succeeded ? "succeeded" : event.called_off ? "cancelled" : "failed";
}

class Timeline {
 public:
  Timeline(cli::Session& cluster, const TimelineQuery& query, Mask mask)
      : cluster_(cluster), query_(query), mask_(std::move(mask)) {}

  Result<Json> read() {
    // In this order, so that of events at one time the cause comes below its effects.
    auto complete = tolerate("Failures and moves", add_record())
                        .and_then([this] { return tolerate("Fencing events", add_fencing()); })
                        .and_then([this] { return tolerate("Configuration changes", add_changes()); });
    if (!complete) return fail(std::move(complete.error()));
    std::ranges::stable_sort(events_, std::greater(), &Event::first);
    Json listed = Json::array();
    for (Event& event : std::span(events_).first(std::min(events_.size(), query_.limit)))
      listed.push_back(std::move(event.second));
    return Json{{"events", std::move(listed)}, {"more", events_.size() > query_.limit}, {"notes", notes_}};
  }

 private:
  using Event = std::pair<std::int64_t, Json>;

  bool wants(std::string_view kind) const { return query_.kind.empty() || query_.kind == kind; }
  bool in_period(std::int64_t ms) const {
    return ms >= query_.since_ms && (query_.until_ms == 0 || ms <= query_.until_ms);
  }

  void add(const char* kind, std::int64_t ms, std::string text, Json event) {
    event["kind"] = kind;
    event["time"] = crm::in_seconds(ms);
    event["text"] = std::move(text);
    events_.emplace_back(ms, std::move(event));
  }

  Result<void> tolerate(std::string_view what, Result<void> outcome) {
    if (outcome || (outcome.error().code != Errc::kDenied && outcome.error().code != Errc::kUnsupported))
      return outcome;
    notes_.push_back(fmt::format("{} are not shown. {}", what, outcome.error().message));
    return {};
  }

  Result<void> add_record() {
    if (!wants("failure") && !wants("move") && query_.resource.empty()) return {};
    ipc::AvailabilityRequest request;
    request.set_since_ms(query_.since_ms);
    request.set_until_ms(query_.until_ms);
    request.set_most_events(query_.kind.empty() ? static_cast<std::uint32_t>(query_.limit) + 1 : UINT32_MAX);
    if (!query_.resource.empty()) request.add_resources(query_.resource);
    const auto record = crm::read_availability(cluster_, request);
    if (!record) return fail(record.error());
    if (!query_.resource.empty())
      for (const auto& resource : record->resources()) members_.insert(resource.id());
    for (const auto& event : record->events()) {
      const bool move = event.kind() == ipc::Availability::Event::MOVE;
      if (events_.size() > query_.limit || !wants(move ? "move" : "failure")) continue;
      if (move) {
        add_move(event);
      } else {
        add_failure(event);
      }
    }
    return {};
  }

  void add_move(const ipc::Availability::Event& event) {
    add("move", event.at_ms(),
        fmt::format("{} moved from {} to {}", event.resource(), event.from(), event.node()),
        {{"resource", event.resource()},
         {"from", event.from()},
         {"to", event.node()},
         {"cause", event.cause()}});
  }

  void add_failure(const ipc::Availability::Event& event) {
    add("failure", event.at_ms(),
        fmt::format("{} failed on {}{}", event.resource(), event.node(),
                    event.detail().empty() ? "" : " (" + event.detail() + ")"),
        {{"resource", event.resource()},
         {"node", event.node()},
         {"detail", event.detail()},
         {"reason", mask_.text(event.exit_reason())}});
  }

  Result<void> add_fencing() {
    if (!wants("fencing") || !query_.resource.empty()) return {};
    const auto history = cluster_.fence_history();
    if (!history) return fail(history.error());
    for (const cli::FenceEvent& event : *history) {
      if (event.completed == 0 || !in_period(event.completed * 1000)) continue;
      add("fencing", event.completed * 1000,
          fmt::format("Fencing ({}) of {} {}", event.action, event.target,
                      event.called_off ? "was cancelled" : fencing_state(event)),
          {{"target", event.target},
           {"action", event.action},
           {"state", fencing_state(event)},
           {"device", event.device},
           {"executed_by", event.executed_by},
           {"origin", event.origin},
           {"remark", mask_.text(cli::event_remark(event))}});
    }
    return {};
  }

  Result<void> add_changes() {
    if (!wants("change")) return {};
    const bool filtered = query_.until_ms != 0 || !query_.resource.empty();
    const auto versions =
        cluster_.history(filtered ? kJournalEntries : static_cast<unsigned>(query_.limit) + 1);
    if (!versions) return fail(versions.error());
    std::size_t added = 0;
    for (const cli::JournalVersion& version : *versions)
      if (added <= query_.limit && in_period(version.when * 1000) && add_change(version)) ++added;
    return {};
  }

  bool add_change(const cli::JournalVersion& version) {
    const auto is_named = [&version](const std::string& id) {
      return version.patch.find('"' + id + '"') != std::string::npos ||
             version.patch.find('\'' + id + '\'') != std::string::npos ||
             version.patch.find('-' + id + '\'') != std::string::npos;  // The end of a move: cli-prefer-ID.
    };
    if (!query_.resource.empty() && !is_named(query_.resource) && std::ranges::none_of(members_, is_named))
      return false;
    std::vector<std::string> objects = patched_objects(version.patch);
    const std::string user =
        version.author.substr(0, version.author.substr(0, version.author.find(" via ")).rfind('@'));
    std::string text = change_text(user, version.note, objects);
    objects.resize(std::min(objects.size(), kListedObjects));
    add("change", version.when * 1000, std::move(text),
        {{"version", version.version},
         {"entry", version.entry},
         {"user", user},
         {"author", version.author},
         {"note", version.note},
         {"objects", objects}});
    return true;
  }

  cli::Session& cluster_;
  const TimelineQuery& query_;
  Mask mask_;
  std::set<std::string> members_;  // The resource asked for, and those in it.
  std::vector<Event> events_;
  std::vector<std::string> notes_;
};

}  // namespace

std::vector<std::string> patched_objects(const std::string& patch) {
  pugi::xml_document diff;
  diff.load_buffer(patch.data(), patch.size());
  std::vector<std::string> objects;
  for (const pugi::xml_node change : diff.child("diff").children("change")) {
    const std::string_view path = change.attribute("path").value();
    if (!path.starts_with("/cib/configuration")) continue;
    if (std::string name = object_on_path(path); !name.empty()) objects.push_back(std::move(name));
    if (std::string_view(change.attribute("operation").value()) == "create") add_created(change, objects);
  }
  std::set<std::string> seen;
  std::erase_if(objects, [&seen](const std::string& name) { return !seen.insert(name).second; });
  return objects;
}

Result<Mask> read_mask(cli::Session& cluster) {
  const auto xml = cluster.cib({.section = "configuration"});
  if (!xml && (xml.error().code == Errc::kDenied || xml.error().code == Errc::kNotFound)) return Mask();
  if (!xml) return fail(xml.error());
  return cib::Document::parse("<cib>" + *xml + "</cib>").map([](const cib::Document& cib) {
    return Mask(cib);
  });
}

Result<Json> timeline(cli::Session& cluster, const TimelineQuery& query) {
  return read_mask(cluster).and_then(
      [&](Mask mask) { return Timeline(cluster, query, std::move(mask)).read(); });
}

}  // namespace systole::web
