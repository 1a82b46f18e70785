// crm_ticket: tickets of multi-site clusters, kept in the status section.
#include <algorithm>
#include <map>
#include <optional>

#include "admin/session/document_session.h"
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
             {"set-name", 'n', T::kValue, "ID", nullptr},
             {"nvpair", 'i', T::kValue, "ID", nullptr},
             {"output-as", 0, T::kValue, "FORMAT", "text or xml"},
             {"output-to", 0, T::kValue, "FILE", "Write there"},
             {"quiet", 'Q', T::kNothing, "", "Less"},
             {"verbose", 'V', T::kNothing, "", "More"}}}},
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
  Tickets(Context& context, const Parsed& parsed, Session& session)
      : context_(context), parsed_(parsed), session_(session), ticket_(parsed.value("ticket")) {}

  int run(const std::string& command) {
    const auto document = session_.document();
    if (!document) return report(context_, document.error());
    if (command == "info" || command == "details" || command == "raw" || command == "query-xml")
      return list(*document, command);
    if (ticket_.empty()) {
      context_.console->err("crm_ticket: needs --ticket\n");
      return 64;
    }
    if (command == "constraints") return constraints(*document);
    if (command == "get-attr") return get(*document);
    if (command == "cleanup") return clean_up(*document);
    return change(*document);
  }

 private:
  int list(const cib::Document& document, const std::string& command) {
    std::string text;
    bool found = false;
    for (const pugi::xml_node state : document.section("status").child("tickets").children("ticket_state")) {
      if (!ticket_.empty() && ticket_ != state.attribute("id").value()) continue;
      found = true;
      text += command == "raw"         ? printable(state.attribute("id").value()) + "\n"
              : command == "query-xml" ? "State XML:\n\n" + xml_text(state) + "\n"
                                       : line(state, command == "details");
    }
    if (!found && !ticket_.empty())
      return report(context_, {Errc::kNotFound, fmt::format("there is no ticket {}", ticket_)});
    context_.console->out(text);
    return 0;
  }

  static std::string line(pugi::xml_node state, bool details) {
    const bool granted = std::string_view(state.attribute("granted").value()) == "true";
    const bool standby = std::string_view(state.attribute("standby").value()) == "true";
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
    if (!pairs.empty()) text += fmt::format(" ({})", fmt::join(pairs, ", "));
    return text + "\n";
  }

  int constraints(const cib::Document& document) {
    std::string text = "Constraints XML:\n\n";
    for (const pugi::xml_node c : document.section("constraints").children("rsc_ticket")) {
      if (ticket_ == c.attribute("ticket").value()) text += xml_text(c);
    }
    context_.console->out(text);
    return 0;
  }

  int get(const cib::Document& document) {
    const std::string name = parsed_.value("get-attr");
    for (const pugi::xml_node state : document.section("status").child("tickets").children("ticket_state")) {
      if (ticket_ != state.attribute("id").value()) continue;
      for (const pugi::xml_attribute a : state.attributes()) {
        if (name != a.name()) continue;
        context_.console->out(printable(a.value()) + "\n");
        return 0;
      }
    }
    if (parsed_.has("default")) {
      context_.console->out(printable(parsed_.value("default")) + "\n");
      return 0;
    }
    return report(context_, {Errc::kNotFound, fmt::format("ticket {} has no attribute {}", ticket_, name)});
  }

  // Granted or not is for whoever knows the other sites to say.
  int unforced(bool grant) {
    context_.console->err(fmt::format(
        fmt::runtime(
            grant
                ? "crm_ticket: this command cannot tell whether ticket {0} is granted elsewhere.\n"
                  "If it is, data may be lost when it is granted here too. To grant it nevertheless, "
                  "please specify --force\n"
                : "crm_ticket: taking ticket {0} from this site can stop resources, and fence their nodes.\n"
                  "To revoke it nevertheless, please specify --force\n"),
        printable(ticket_)));
    return 4;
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
    return done ? 0 : report(context_, done.error());
  }

  // All that one call asks for in one operation: booth grants a ticket and writes its own attributes at once,
  // and a ticket that is gone for a moment would stop resources.
  int change(const cib::Document& document) {
    const auto wanted = wanted_changes(parsed_);
    if (!wanted) return report(context_, wanted.error());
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
    return done ? 0 : report(context_, done.error());
  }

  Context& context_;
  const Parsed& parsed_;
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
  auto session = context.session();
  if (!session) return report(context, session.error());
  return Tickets(context, parsed, **session).run(command.empty() ? "info" : command);
}

}  // namespace systole::cli
