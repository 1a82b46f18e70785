// crm_ticket: tickets of multi-site clusters, kept in the status section.
#include <algorithm>
#include <map>
#include <optional>

#include "admin/session/document_session.h"
#include "cli/tool/exit_codes.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

using T = Option::Takes;

Manual crm_ticket_manual() {
  return {"tickets: which site may run what",
          "[-t TICKET] COMMAND [options]",
          {{"Commands",
            {{"info", 'l', T::kNothing, "", "List tickets"},
             {"details", 'L', T::kNothing, "", "List tickets with all attributes"},
             {"raw", 'w', T::kNothing, "", "List names"},
             {"query-xml", 'q', T::kNothing, "", "Print as XML"},
             {"constraints", 'c', T::kNothing, "", "Constraints that need it"},
             {"grant", 'g', T::kNothing, "", "Grant it to this site (--force)"},
             {"revoke", 'r', T::kNothing, "", "Revoke it from this site (--force)"},
             {"standby", 's', T::kNothing, "", "Tell this site not to act on it"},
             {"activate", 'a', T::kNothing, "", "Tell this site to act on it again"},
             {"get-attr", 'G', T::kValue, "NAME", "Print an attribute"},
             {"set-attr", 'S', T::kValue, "NAME", "Set an attribute to --attr-value; may be repeated"},
             {"delete-attr", 'D', T::kValue, "NAME", "Delete an attribute"},
             {"cleanup", 'C', T::kNothing, "", "Delete all of a ticket's state"}}},
           {"Options",
            {{"ticket", 't', T::kValue, "TICKET", "The ticket"},
             {"attr-value", 'v', T::kValue, "VALUE", "With --set-attr"},
             {"default", 'd', T::kValue, "VALUE", "With --get-attr: the value when there is none"},
             {"force", 'f', T::kNothing, "", "Needed for whatever changes whether it is granted"},
             {"set-name", 'n', T::kValue, "ID", "No effect, as in Pacemaker: tickets have no sets"},
             {"nvpair", 'i', T::kValue, "ID", "No effect, as in Pacemaker: tickets have no sets"}}},
           output_options()},
          "  crm_ticket --info\n  crm_ticket -t ticketA --grant --force\n"};
}

// Attributes to set, and to delete (no value). kInvalidArgument: a name without value, or one that cannot be.
using Changes = std::map<std::string, std::optional<std::string>>;

Result<Changes> wanted_changes(const Parsed& parsed) {
  Changes changes;
  std::optional<std::string> name, value;
  for (const auto& [key, text] : parsed.given) {
    if (key == "grant" || key == "revoke") changes["granted"] = key == "grant" ? "true" : "false";
    if (key == "standby" || key == "activate") changes["standby"] = key == "standby" ? "true" : "false";
    if (key == "delete-attr") changes[text] = std::nullopt;
    if (key == "set-attr") name = text;
    if (key == "attr-value") value = text;
    if (!name || !value) continue;
    changes[*name] = *value;
    name = value = std::nullopt;
  }
  if (name) return fail(Errc::kInvalidArgument, "--set-attr {} needs an --attr-value", *name);
  if (value) return fail(Errc::kInvalidArgument, "--attr-value {} needs a --set-attr", *value);
  for (const auto& entry : changes)
    if (entry.first.empty() || entry.first == "id" || xml_id(entry.first) != entry.first)
      return fail(Errc::kInvalidArgument, "\"{}\" cannot be an attribute's name", entry.first);
  return changes;
}

class Tickets {
 public:
  Tickets(Context& context, const Parsed& parsed, Answer& answer, Session& session)
      : context_(context),
        parsed_(parsed),
        answer_(answer),
        session_(session),
        ticket_(parsed.value("ticket")) {}

  int run(const std::string& command) {
    const auto document = session_.document();
    if (!document) return answer_.fail(document.error());
    if (command == "info" || command == "details" || command == "raw" || command == "query-xml")
      return list(*document, command);
    if (command == "constraints") return constraints(*document);
    if (ticket_.empty()) return answer_.usage("needs --ticket");
    if (command == "get-attr") return get(*document);
    if (command == "cleanup") return clean_up(*document);
    return change(*document);
  }

 private:
  bool is_meant(std::string_view ticket) const { return ticket_.empty() || ticket_ == ticket; }

  int list(const cib::Document& document, const std::string& command) {
    const pugi::xml_node all = document.section("tickets");
    if (!ticket_.empty() && !find(document, ticket_))
      return answer_.fail(exit_status::kNoSuch, fmt::format("there is no ticket {}", ticket_));
    const bool stored = command == "query-xml";
    if (stored && all.first_child())
      answer_.text("State XML:\n\n" + xml_text(ticket_.empty() ? all : find(document, ticket_)));
    const pugi::xml_node tickets = add(answer_.root(), "tickets");
    for (const pugi::xml_node state : all.children("ticket_state")) {
      if (!is_meant(state.attribute("id").value())) continue;
      add_ticket(tickets, state, stored);
      if (command == "raw") answer_.text(printable(state.attribute("id").value()) + "\n");
      if (command == "info" || command == "details") answer_.text(line(state, command == "details"));
    }
    return answer_.finish();
  }

  static void add_ticket(pugi::xml_node parent, pugi::xml_node state, bool as_stored) {
    pugi::xml_node ticket = add(parent, "ticket");
    for (const pugi::xml_attribute each : state.attributes()) set(ticket, each.name(), each.value());
    if (as_stored) return;
    for (const char* name : {"status", "standby", "last-granted"}) ticket.remove_attribute(name);
    set(ticket, "status", is_true(state.attribute("granted").value()) ? "granted" : "revoked");
    set(ticket, "standby", is_true(state.attribute("standby").value()));
    if (const pugi::xml_attribute since = state.attribute("last-granted"))
      set(ticket, "last-granted", ctime_text(since.as_llong()));
  }

  static std::string line(pugi::xml_node state, bool details) {
    const bool granted = is_true(state.attribute("granted").value());
    const bool standby = is_true(state.attribute("standby").value());
    std::string text = fmt::format("{}\t{}{}", printable(state.attribute("id").value()),
                                   granted ? "granted" : "revoked", standby ? " [standby]" : "          ");
    std::vector<std::string> pairs;
    for (const pugi::xml_attribute a : state.attributes()) {
      const std::string_view name = a.name();
      if (name == "id" || (!details && name != "last-granted")) continue;
      const std::string value =
          name == "last-granted" ? "'" + ctime_text(a.as_llong()) + "'" : printable(a.value());
      pairs.push_back(fmt::format("{}={}", printable(name), value));
    }
    if (!pairs.empty()) text += details ? fmt::format(" ({})", fmt::join(pairs, ", ")) : " " + pairs.front();
    return text + "\n";
  }

  int constraints(const cib::Document& document) {
    answer_.text("Constraints XML:\n\n");
    const pugi::xml_node tickets = add(answer_.root(), "tickets"),
                         resources = add(answer_.root(), "resources");
    for (const pugi::xml_node c : document.section("constraints").children("rsc_ticket")) {
      if (!is_meant(c.attribute("ticket").value())) continue;
      answer_.text(xml_text(c));
      const pugi::xml_node ticket = add(tickets, "ticket");
      set(ticket, "id", c.attribute("ticket").value());
      add(ticket, "constraints").append_copy(c);
      const char* resource = c.attribute("rsc").value();
      if (*resource != '\0' && !resources.find_child_by_attribute("id", resource))
        set(add(resources, "resource"), "id", resource);
    }
    return answer_.finish();
  }

  int get(const cib::Document& document) {
    const std::string name = parsed_.value("get-attr");
    const pugi::xml_attribute stored = find(document, ticket_).attribute(name.c_str());
    if (!stored && !parsed_.has("default"))
      return answer_.fail(exit_status::kNoSuch, fmt::format("ticket {} has no attribute {}", ticket_, name));
    const std::string value = stored ? stored.value() : parsed_.value("default");
    answer_.text(printable(value) + "\n");
    const pugi::xml_node ticket = add(add(answer_.root(), "tickets"), "ticket"),
                         attribute = add(ticket, "attribute");
    set(ticket, "id", ticket_);
    set(attribute, "name", name);
    set(attribute, "value", value);
    return answer_.finish();
  }

  // Granted or not is for whoever knows the other sites to say.
  int unforced(bool grant) {
    return answer_.fail(
        exit_code(Errc::kDenied),
        grant
            ? fmt::format("this command cannot tell whether ticket {} is granted elsewhere.\n"
                          "If it is, data may be lost when it is granted here too. To grant it nevertheless, "
                          "please specify --force",
                          ticket_)
            : fmt::format("taking ticket {} from this site can stop resources, and fence their nodes.\n"
                          "To revoke it nevertheless, please specify --force",
                          ticket_));
  }

  static pugi::xml_node find(const cib::Document& document, const std::string& ticket) {
    return document.section("tickets").find_child_by_attribute("ticket_state", "id", ticket.c_str());
  }

  int clean_up(const cib::Document& document) {
    const bool granted = find(document, ticket_).attribute("granted").as_bool();
    if (granted && !parsed_.has("force")) return unforced(false);
    cib::Op op;
    op.kind = cib::Op::Kind::kDelete;
    op.xpath = fmt::format("/cib/status/tickets/ticket_state[@id={}]", xpath_literal(ticket_));
    const auto done = session_.cib(std::move(op));
    return done ? answer_.finish() : answer_.fail(done.error());
  }

  // All that one call asks for in one operation: booth grants a ticket and writes its own attributes at once,
  // and a ticket that is gone for a moment would stop resources.
  int change(const cib::Document& document) {
    const auto wanted = wanted_changes(parsed_);
    if (!wanted) return answer_.fail(wanted.error());
    const bool removes =
        std::any_of(wanted->begin(), wanted->end(), [](const auto& entry) { return !entry.second; });
    std::map<std::string, std::string> attributes;
    if (removes)
      for (const pugi::xml_attribute a : find(document, ticket_).attributes())
        attributes[a.name()] = a.value();
    for (const auto& [name, value] : *wanted) {
      const bool grants = name == "granted" && value && is_true(*value);
      if (name == "granted" && !parsed_.has("force")) return unforced(grants);
      if (grants) attributes["last-granted"] = std::to_string(epoch_seconds(context_.now()));
      if (value)
        attributes[name] = *value;
      else
        attributes.erase(name);
    }
    attributes["id"] = ticket_;
    pugi::xml_document xml;
    pugi::xml_node state = add(xml, "ticket_state");
    for (const auto& [name, value] : attributes) set(state, name.c_str(), value);
    cib::Op op;
    op.kind = removes ? cib::Op::Kind::kReplace : cib::Op::Kind::kModify;
    op.section = "tickets";
    op.xml = cib::to_xml(state);
    op.allow_create = true;
    const auto done = session_.cib(std::move(op));
    return done ? answer_.finish() : answer_.fail(done.error());
  }

  Context& context_;
  const Parsed& parsed_;
  Answer& answer_;
  Session& session_;
  std::string ticket_;
};

}  // namespace

int run_crm_ticket(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, crm_ticket_manual(), parsed)) return *done;
  const std::string command =
      parsed.last_of({"info", "details", "raw", "query-xml", "constraints", "grant", "revoke", "standby",
                      "activate", "get-attr", "set-attr", "delete-attr", "cleanup"});
  Answer answer(context, parsed);
  auto session = context.session();
  if (!session) return answer.fail(session.error());
  return Tickets(context, parsed, answer, **session).run(command.empty() ? "info" : command);
}

}  // namespace systole::cli
