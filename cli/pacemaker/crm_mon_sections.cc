// Which sections crm_mon shows.
#include <algorithm>

#include "base/text.h"
#include "cli/pacemaker/crm_mon.h"

namespace systole::cli {
namespace {

struct StatusSection {
  std::string_view name, part_of;
  bool StatusOptions::* shown;
  bool in_text;  // By default. XML and JSON have all.
};
constexpr StatusSection kStatusSections[] = {
    {"stack", "summary", &StatusOptions::stack, true},
    {"dc", "summary", &StatusOptions::dc, true},
    {"times", "summary", &StatusOptions::times, true},
    {"counts", "summary", &StatusOptions::counts, true},
    {"maint-mode", "summary", &StatusOptions::maintenance_notice, true},
    {"options", "", &StatusOptions::options, false},
    {"nodes", "", &StatusOptions::nodes, true},
    {"resources", "", &StatusOptions::resources, true},
    {"attributes", "", &StatusOptions::attributes, false},
    {"failcounts", "", &StatusOptions::failcounts, false},
    {"operations", "", &StatusOptions::operations, false},
    {"failures", "", &StatusOptions::failures, true},
    {"fencing-failed", "fencing", &StatusOptions::fencing_failed, true},
    {"fencing-pending", "fencing", &StatusOptions::fencing_pending, true},
    {"fencing-succeeded", "fencing", &StatusOptions::fencing_succeeded, true},
    {"tickets", "", &StatusOptions::tickets, false},
    {"bans", "", &StatusOptions::bans, false},
};

void choose_defaults(StatusOptions& o) {
  const bool text = o.format == StatusFormat::kText || o.format == StatusFormat::kHtml;
  for (const StatusSection& section : kStatusSections) o.*section.shown = section.in_text || !text;
}

Result<void> choose_section(StatusOptions& o, std::string_view name, bool on) {
  if (name == "default" && on) {
    choose_defaults(o);
    return {};
  }
  if (name.starts_with("bans:")) {
    o.ban_prefix = name.substr(name.find(':') + 1);
    name = "bans";
  }
  const bool all = name == "all" || name == "none";
  bool known = false;
  for (const StatusSection& section : kStatusSections) {
    if (!all && name != section.name && name != section.part_of) continue;
    known = true;
    o.*section.shown = name == "none" ? !on : on;
  }
  if (on && (name == "all" || name == "fencing" || name == "fencing-succeeded")) o.fence_history = 2;
  if (known) return {};
  std::string names;
  for (const StatusSection& section : kStatusSections) names += fmt::format(", {}", section.name);
  return fail(Errc::kInvalidArgument, "the sections are all, none, default, summary, fencing{}[:PREFIX]",
              names);
}

Result<void> choose_fence_history(StatusOptions& o, const std::string& given) {
  const auto level = given.empty() ? 2 : number_from<int>(given);
  if (!level || *level < 0 || *level > 3)
    return fail(Errc::kInvalidArgument, "--fence-history takes 0, 1, 2 or 3");
  o.fence_history = *level;
  o.fencing_failed = o.fencing_pending = o.fencing_succeeded = *level > 0;
  return {};
}

}  // namespace

Result<void> choose_sections(const Parsed& parsed, StatusOptions& options) {
  static const std::map<std::string, const char*> kIncludes{
      {"operations", "operations"}, {"timing-details", "operations"},       {"failcounts", "failcounts"},
      {"tickets", "tickets"},       {"show-node-attributes", "attributes"}, {"neg-locations", "bans"}};
  options.chosen = true;
  choose_defaults(options);
  options.ban_prefix = parsed.value("neg-locations");
  for (const auto& [key, value] : parsed.given) {
    Result<void> done;
    if (key == "fence-history") done = choose_fence_history(options, value);
    if (key == "hide-headers") done = choose_section(options, "summary", false);
    if (const auto found = kIncludes.find(key); found != kIncludes.end())
      done = choose_section(options, found->second, true);
    if (key == "include" || key == "exclude")
      for (const std::string& name : split(value, ","))
        done = done.and_then([&] { return choose_section(options, name, key == "include"); });
    if (!done) return done;
  }
  const StatusOptions& o = options;
  if (!o.fencing_failed && !o.fencing_pending && !o.fencing_succeeded) options.fence_history = 0;
  options.header = o.stack || o.dc || o.times || o.counts || o.options || o.maintenance_notice;
  return {};
}

}  // namespace systole::cli
