#include "web/history/timeline.h"

#include <algorithm>

#include "admin/state/figures.h"
#include "cib/document/author.h"
#include "cib/journal/notes.h"
#include "report/status/fencing_words.h"

namespace systole::web {
namespace {

constexpr unsigned kJournalEntries = 10'000;  // As many as the daemon lists.
constexpr std::size_t kListedObjects = 50, kNamedObjects = 3;
constexpr std::string_view kCreated = "created", kChanged = "changed", kDeleted = "deleted";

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

struct PathEnd {
  std::string object;  // The innermost on the path.
  bool whole = false;  // The path ends at it.
};

// Of a path such as /cib/configuration/resources/group[@id='g']/primitive[@id='p']/operations.
PathEnd end_of_path(std::string_view path) {
  PathEnd end;
  while (!path.empty()) {
    const std::string_view step = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(step.size() + 1, path.size()));
    const std::size_t open = step.find('\''), close = step.rfind('\'');
    std::string name = object_name(step.substr(0, step.find('[')),
                                   open == close ? "" : step.substr(open + 1, close - open - 1));
    end.whole = !name.empty();
    if (end.whole) end.object = std::move(name);
  }
  return end;
}

// An object that is deleted in one place and created in another has changed.
void add_patched(std::vector<PatchedObject>& objects, std::string name, std::string_view verb) {
  const auto known = std::ranges::find(objects, name, &PatchedObject::name);
  if (known == objects.end()) {
    objects.push_back({std::move(name), verb});
  } else if (known->verb != verb) {
    known->verb = kChanged;
  }
}

void add_created(pugi::xml_node parent, std::vector<PatchedObject>& objects) {
  for (const pugi::xml_node element : parent.children()) {
    if (std::string name = object_name(element.name(), element.attribute("id").value()); !name.empty())
      add_patched(objects, std::move(name), kCreated);
    add_created(element, objects);
  }
}

bool is_kind(const std::string& object, std::initializer_list<std::string_view> kinds) {
  return std::ranges::count(kinds, std::string_view(object).substr(0, object.find(':'))) > 0;
}

std::string change_text(const std::string& user, const std::string& note,
                        const std::vector<PatchedObject>& objects) {
  if (objects.empty()) return note.empty() ? user + " changed the configuration" : "Configuration: " + note;
  std::vector<std::string> clauses;
  for (const std::string_view verb : {kCreated, kChanged, kDeleted}) {
    std::vector<std::string_view> names;
    for (const PatchedObject& object : objects)
      if (object.verb == verb) names.emplace_back(object.name);
    const std::size_t named = std::min(names.size(), kNamedObjects);
    if (named > 0)
      clauses.push_back(
          fmt::format("{} {}{}", verb, fmt::join(std::span(names).first(named), ", "),
                      names.size() > named ? fmt::format(" and {} more", names.size() - named) : ""));
  }
  return fmt::format("{} {}", user, fmt::join(clauses, "; "));
}

// Without the status; empty if the user may read none of it.
Result<cib::Document> readable_configuration(cli::Session& cluster) {
  const auto xml = cluster.cib({.section = "configuration"});
  if (xml) return cib::Document::parse("<cib>" + *xml + "</cib>");
  if (xml.error().code == Errc::kDenied || xml.error().code == Errc::kNotFound) return cib::Document::empty();
  return fail(xml.error());
}

const char* fencing_state(const cli::FenceEvent& event) {
  return event.succeeded ? "succeeded" : event.called_off ? "cancelled" : "failed";
}

class Timeline {
 public:
  Timeline(cli::Session& cluster, const TimelineQuery& query, const cib::Document& configuration)
      : cluster_(cluster), query_(query), mask_(configuration) {
    for (const pugi::xml_node node : configuration.section("nodes").children("node"))
      node_names_[object_name("node", node.attribute("id").value())] =
          object_name("node", node.attribute("uname").value());
  }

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
          !event.instead_of.empty() ? cli::event_headline(event)
                                    : fmt::format("Fencing ({}) of {} {}", event.action, event.target,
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
    std::vector<PatchedObject> patched = patched_objects(version.patch);
    std::vector<std::string> objects;
    for (PatchedObject& object : patched) {
      if (const auto node = node_names_.find(object.name); node != node_names_.end())
        object.name = node->second;
      if (objects.size() < kListedObjects) objects.push_back(object.name);
    }
    const std::string user = cib::Author::parse(version.author).user;
    add("change", version.when * 1000, change_text(user, cib::note_for_display(version.note), patched),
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
  NamedValues node_names_;         // "node:n2" for "node:2".
  std::set<std::string> members_;  // The resource asked for, and those in it.
  std::vector<Event> events_;
  std::vector<std::string> notes_;
};

}  // namespace

std::vector<PatchedObject> patched_objects(const std::string& patch) {
  pugi::xml_document diff;
  diff.load_buffer(patch.data(), patch.size());
  std::vector<PatchedObject> objects;
  bool frees_members = false;
  for (const pugi::xml_node change : diff.child("diff").children("change")) {
    const std::string_view path = change.attribute("path").value();
    const std::string_view operation = change.attribute("operation").value();
    if (!path.starts_with("/cib/configuration")) continue;
    const PathEnd end = end_of_path(path);
    const bool deletes = operation == "delete" && end.whole;
    frees_members |= deletes && is_kind(end.object, {"group", "clone", "ms", "bundle"});
    if (!end.object.empty()) add_patched(objects, end.object, deletes ? kDeleted : kChanged);
    if (operation == "create") add_created(change, objects);
  }
  // A patch does not list the members of a container that it deletes, so these may have been among them.
  for (PatchedObject& object : objects)
    if (frees_members && object.verb == kCreated && is_kind(object.name, {"primitive", "group"}))
      object.verb = kChanged;
  return objects;
}

Result<Mask> read_mask(cli::Session& cluster) {
  return readable_configuration(cluster).map([](const cib::Document& cib) { return Mask(cib); });
}

Result<Json> timeline(cli::Session& cluster, const TimelineQuery& query) {
  return readable_configuration(cluster).and_then(
      [&](const cib::Document& configuration) { return Timeline(cluster, query, configuration).read(); });
}

}  // namespace systole::web
