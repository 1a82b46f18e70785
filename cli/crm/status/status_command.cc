#include "cli/crm/status/status_command.h"

#include <algorithm>
#include <ranges>

#include "base/text.h"
#include "cib/document/nearest.h"
#include "cli/crm/shell.h"
#include "cli/crm/support/command_options.h"
#include "report/status/status.h"

namespace systole::crm {
namespace {

struct StatusWord {
  std::string_view name;
  void (*apply)(cli::StatusOptions&);
};

// crmsh's words and what crm_mon calls them.
constexpr StatusWord kStatusWords[] = {
    {"bynode", [](cli::StatusOptions& o) { o.by_node = true; }},
    {"inactive", [](cli::StatusOptions& o) { o.inactive = true; }},
    {"ops", [](cli::StatusOptions& o) { o.operations = true; }},
    {"timing", [](cli::StatusOptions& o) { o.operations = o.timing = true; }},
    {"failcounts", [](cli::StatusOptions& o) { o.failcounts = true; }},
    {"verbose", [](cli::StatusOptions& o) { o.detail = true; }},
    {"quiet", [](cli::StatusOptions& o) { o.header = false; }},
    {"xml", [](cli::StatusOptions& o) { o.format = cli::StatusFormat::kLegacyXml; }},
    {"html", [](cli::StatusOptions& o) { o.format = cli::StatusFormat::kHtml; }},
    {"json", [](cli::StatusOptions& o) { o.format = cli::StatusFormat::kJson; }},
    {"simple", [](cli::StatusOptions& o) { o.format = cli::StatusFormat::kSimple; }},
    {"tickets", [](cli::StatusOptions& o) { o.tickets = true; }},
    {"noheaders", [](cli::StatusOptions& o) { o.header = false; }},
    {"detail", [](cli::StatusOptions& o) { o.detail = true; }},
    {"brief", [](cli::StatusOptions& o) { o.brief = true; }},
    {"full",
     [](cli::StatusOptions& o) {
       o.by_node = o.inactive = o.operations = o.timing = o.failcounts = o.tickets = true;
     }},
};

// Of several options that begin with the word, the last one counts.
const StatusWord* abbreviated_status_word(std::string_view word) {
  for (const StatusWord& known : std::views::reverse(kStatusWords))
    if (known.name.starts_with(word)) return &known;
  return nullptr;
}

// Remote nodes and guests count, although the section `nodes` may lack them.
Words all_node_names(const cib::Document& document, LocalTime now) {
  return pengine::cluster_status(document, now).nodes | std::views::transform(&pengine::NodeStatus::name) |
         std::ranges::to<Words>();
}

Error unknown_status_word(const Configuration& configuration, Words known, const std::string& word) {
  for (const pugi::xml_node object : configuration.objects())
    if (const Kind* kind = kind_of(object); kind->resource || kind->keyword == "tag")
      known.push_back(object_id(object));
  known.append_range(status_option_words());
  return {Errc::kNotFound,
          fmt::format("resource, tag or node {} does not exist{}", word, cib::did_you_mean(word, known))};
}

Result<void> show_only(std::string& selected, const std::string& name) {
  if (!selected.empty())
    return fail(Errc::kInvalidArgument,
                "status takes one resource or tag, and one node, but not both {} and {}", selected, name);
  selected = name;
  return {};
}

// An option goes before a name, and a name before the abbreviation of an option.
Result<void> apply_status_word(const std::string& word, const cib::Document& document, LocalTime now,
                               cli::StatusOptions& options) {
  const StatusWord* option = std::ranges::find(kStatusWords, word, &StatusWord::name);
  if (option == std::end(kStatusWords)) {
    const Configuration configuration(document.root());
    if (configuration.find_resource(word) || configuration.find("tag:" + word))
      return show_only(options.only_resource, word);
    const Words nodes = all_node_names(document, now);
    for (const std::string& node : nodes)
      if (equal_ignoring_case(node, word)) return show_only(options.only_node, node);
    option = abbreviated_status_word(word);
    if (option == nullptr) return fail(unknown_status_word(configuration, nodes, word));
  }
  option->apply(options);
  return {};
}

Result<cli::StatusOptions> status_options(const cli::Parsed& parsed, const cib::Document& document,
                                          LocalTime now) {
  using enum cli::StatusFormat;
  const cli::StatusFormat asked = wants_json(parsed) ? kJson : kText;
  cli::StatusOptions options{.format = asked, .request = "crm status"};
  for (const std::string& word : parsed.operands)
    if (const auto applied = apply_status_word(word, document, now, options); !applied)
      return fail(applied.error());
  if (parsed.has(kOutputAs.key) && options.format != asked)
    return fail(Errc::kInvalidArgument, "--output-as does not go with the name of another format");
  if (options.format == kSimple && !(options.only_resource.empty() && options.only_node.empty()))
    return fail(Errc::kInvalidArgument, "status simple judges the whole cluster, so it takes no name");
  options.inactive |= parsed.operands.empty() || !options.only_resource.empty();
  return options;
}

}  // namespace

Words status_option_words() {
  Words words;
  for (const StatusWord& known : kStatusWords) words.emplace_back(known.name);
  return words;
}

bool run_cluster_status(Shell& shell, const Invocation& call) {
  const auto parsed = command_options(call, {kOutputAs});
  if (!parsed) return shell.error(parsed.error());
  const auto session = shell.session();
  if (!session) return shell.error(session.error());
  const auto document = (*session)->document();
  if (!document) return shell.error(document.error());
  cli::StatusInput input{.document = &*document, .now = shell.context().now()};
  auto options = status_options(*parsed, *document, local_time(input.now));
  if (!options) return shell.error(options.error());
  options->colour = shell.options().colour && shell.context().console->colour();
  if (shell.live()) {
    if (auto info = (*session)->info()) input.info = std::move(*info);
    if (auto events = (*session)->fence_history()) input.fencing = std::move(*events);
  }
  shell.out(cli::render_status(input, *options));
  return true;
}

}  // namespace systole::crm
