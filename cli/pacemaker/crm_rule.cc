// crm_rule: whether a rule's date expression is in effect. pcs asks it which constraints have expired.
#include "admin/language/input_text.h"
#include "admin/session/document_session.h"
#include "base/unix_time.h"
#include "cib/rules/rules.h"
#include "cli/tool/dates.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"

namespace systole::cli {
namespace {

Manual crm_rule_manual() {
  using Takes = Option::Takes;
  return {"check whether rules are in effect",
          "--check --rule ID [options]",
          {{"Options",
            {{"check", 'c', Takes::kNothing, "", "Check the rules"},
             {"rule", 'r', Takes::kValue, "ID", "A rule with one date expression; may be repeated"},
             {"date", 'd', Takes::kValue, "DATE", "At this time (ISO 8601) instead of now"},
             {"xml-text", 'X', Takes::kValue, "XML", "In this CIB (\"-\": standard input)"}}},
           output_options()},
          "  crm_rule --check --rule cli-prefer-rule-WebIP\n",
          "Of the last rule that is not in effect: 105 not found, 110 expired, 111 not yet in effect, 113 "
          "outside its date_spec, 3 cannot be evaluated. 0 if all are in effect."};
}

struct RuleVerdict {
  int code = 0;
  const char* text = "";
};
constexpr RuleVerdict kInEffect{0, "is still in effect"}, kExpired{110, "is expired"},
    kNotYet{111, "has not yet taken effect"}, kUnsatisfied{113, "does not satisfy conditions"};

RuleVerdict judge_date(const cib::rules::Rule& date, const LocalTime& local, std::int64_t now) {
  cib::rules::RuleInput input;
  input.now = local;
  if (cib::rules::evaluate(date, input)) return kInEffect;
  if (date.operation == "date_spec") return kUnsatisfied;
  const auto start = cib::rules::parse_date(date.start, local.utc_offset);
  return date.operation != "lt" && start && *start >= now ? kNotYet : kExpired;
}

RuleVerdict judge_rule(const cib::Document& document, const std::string& id, WallTime when) {
  const std::string path = fmt::format("configuration//rule[@id={}]", xpath_literal(id));
  const pugi::xml_node rule = document.root().select_node(path.c_str()).node();
  if (!rule) return {105, "was not found"};
  const pugi::xpath_node_set dates = rule.select_nodes(".//date_expression");
  if (dates.size() != 1) return {3, "cannot be evaluated: it does not have exactly one date expression"};
  const pugi::xml_node date = dates.first().node(), spec = date.child("date_spec");
  if (spec && (!spec.attribute("years") || spec.attribute("moon")))
    return {3, "cannot be evaluated: its date_spec recurs"};
  pugi::xml_document alone;
  add(alone, "rule").append_copy(date);
  const auto parsed = cib::rules::parse_rule(alone.document_element());
  if (parsed.children.empty()) return {3, "cannot be evaluated: its date expression is not valid"};
  return judge_date(parsed.children.front(), local_time(when), epoch_seconds(when));
}

Result<WallTime> rule_date(const Context& context, const Parsed& parsed) {
  if (!parsed.has("date")) return context.now();
  const auto seconds = parse_local_date(parsed.value("date"), context.now());
  if (!seconds)
    return fail(Errc::kInvalidArgument, "--date: \"{}\" is not a date; use for example 2030-01-31",
                parsed.value("date"));
  if (const auto moment = from_epoch_seconds(*seconds)) return *moment;
  return fail(Errc::kInvalidArgument, "--date: \"{}\" is outside the years {} to {}", parsed.value("date"),
              kFirstWallYear, kLastWallYear);
}

}  // namespace

int run_crm_rule(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, crm_rule_manual(), parsed)) return *done;
  const bool xml = wants_xml(parsed);
  if (!parsed.has("check") || !parsed.has("rule"))
    return report(context, {Errc::kInvalidArgument, "needs --check and --rule"}, xml);
  const auto when = rule_date(context, parsed);
  if (!when) return report(context, when.error(), xml);
  const auto input = parsed.value("xml-text") == "-" ? context.console->input().and_then(decode_xml)
                                                     : input_document(context, parsed);
  const auto document = input.and_then([](const std::string& text) { return cib::Document::parse(text); });
  if (!document) return report(context, document.error(), xml);
  XmlResult result(context);
  int code = 0;
  for (const std::string& id : parsed.values("rule")) {
    const RuleVerdict verdict = judge_rule(*document, id, *when);
    if (verdict.code != 0) code = verdict.code;
    const pugi::xml_node checked = add(result.root(), "rule-check");
    set(checked, "rule-id", id);
    set(checked, "rc", verdict.code);
    if (!xml) context.console->out(fmt::format("Rule {} {}\n", printable(id), verdict.text));
  }
  if (xml) context.console->out(result.finish(code));
  return code;
}

}  // namespace systole::cli
