// The cib level: shadow configurations, to try changes out.
#include <algorithm>

#include "admin/changes/replacement.h"
#include "admin/session/host.h"
#include "cib/document/saved.h"
#include "cib/ops/ops.h"
#include "cli/crm/commands/dropped_commands.h"
#include "cli/crm/commit.h"
#include "cli/crm/consent.h"
#include "cli/crm/shell.h"

namespace systole::crm {
namespace {

std::string folder(Shell& shell) {
  auto& context = shell.context();
  return context.choice.shadow_dir.empty() ? context.paths.cib : context.choice.shadow_dir;
}

Result<std::string> path_of(Shell& shell, const std::string& name) {
  return cli::shadow_path(shell.context().choice, shell.context().paths, name);
}

// The cluster itself, whatever shadow is in use.
Result<std::unique_ptr<cli::Session>> cluster(Shell& shell) {
  return shell.context().open(shell.cluster_choice());
}

Words shadows(Shell& shell) {
  Words names;
  for (const auto& file : cli::list_folder(folder(shell)))
    if (file.starts_with("shadow.")) names.push_back(file.substr(7));
  return names;
}

enum class From { kCluster, kElsewhere };

bool write_shadow(Shell& shell, const std::string& name, const cib::Document& document, From from,
                  bool force) {
  auto path = path_of(shell, name);
  if (!path) return shell.error(path.error());
  if (cli::file_exists(*path) && !force)
    return shell.error(fmt::format(
        "{} shadow CIB already exists: `cib new {} force`, or `cib delete {}` first", name, name, name));
  const std::string text = document.serialize(true), base = cli::shadow_base_path(*path);
  auto written = from == From::kCluster ? cli::write_file(base, text) : cli::remove_file(base);
  if (written) written = cli::write_file(*path, text);
  return written ? true : shell.error(written.error());
}

// Changes not committed yet were made to what is left now.
bool may_leave(Shell& shell) {
  return !shell.changed() || shell.ask("Your edits have not been committed. Discard them") ||
         shell.error(
             "your edits have not been committed: keep them with `configure commit`, or discard them with "
             "`configure refresh`");
}

bool run_new(Shell& shell, const Invocation& call) {
  Words args = call.args;
  const bool force = std::erase(args, "force") + std::erase(args, "--force") > 0 || shell.options().force;
  const bool empty = std::erase(args, "empty") > 0, with_status = std::erase(args, "withstatus") > 0;
  if (args.empty())
    return shell.error("a temporary shadow is not offered: give it a name, and `cib delete` it later");
  if (args.size() != 1) return shell.usage(call);
  if (empty && !may_leave(shell)) return false;
  auto document = Result<cib::Document>(cib::Document::empty());
  if (!empty) {
    auto session = cluster(shell);
    if (!session) return shell.error(session.error());
    document = (*session)->document();
    if (!document) return shell.error(document.error());
    if (!with_status) {
      auto status = document->section("status");
      while (auto child = status.first_child()) status.remove_child(child);
    }
  }
  if (!write_shadow(shell, args[0], *document, empty ? From::kElsewhere : From::kCluster, force))
    return false;
  shell.info(fmt::format("cib.new: {} shadow CIB created", args[0]));
  // What is pending can be committed to the copy as to the cluster.
  shell.use_shadow(args[0], !empty);
  return true;
}

bool run_use(Shell& shell, const Invocation& call) {
  Words args = call.args;
  std::erase(args, "withstatus");  // A shadow's own status is always used.
  if (args.size() > 1) return shell.usage(call);
  const std::string name = args.empty() || args[0] == "live" ? "" : args[0];
  if (!name.empty()) {
    auto path = path_of(shell, name);
    if (!path) return shell.error(path.error());
    if (!cli::file_exists(*path))
      return shell.error(fmt::format("{}: no such shadow CIB; `cib list` shows them", name));
  }
  if (!may_leave(shell)) return false;
  shell.use_shadow(name);
  return true;
}

bool run_list(Shell& shell, const Invocation&) {
  for (const auto& name : shadows(shell)) shell.out(name + '\n');
  return true;
}

bool run_delete(Shell& shell, const Invocation& call) {
  if (call.args.empty()) return shell.usage(call);
  for (const auto& name : call.args) {
    if (name == shell.context().choice.shadow)
      return shell.error(fmt::format("{} shadow CIB is in use: `cib use live` first", name));
    auto path = path_of(shell, name);
    if (!path) return shell.error(path.error());
    if (!cli::file_exists(*path)) return shell.error(fmt::format("{}: no such shadow CIB", name));
    for (const auto& file : {cli::shadow_base_path(*path), *path})
      if (auto removed = cli::remove_file(file); !removed) return shell.error(removed.error());
    shell.info(fmt::format("cib.delete: {} shadow CIB deleted", name));
  }
  return true;
}

// The shadow named, or the one in use.
std::optional<std::string> shadow_argument(Shell& shell, const Invocation& call) {
  const std::string name = call.args.empty() ? shell.context().choice.shadow : call.args[0];
  if (name.empty()) return shell.error("no shadow CIB is in use: name one"), std::nullopt;
  return name;
}

Result<cib::Document> read_document(const std::string& path) {
  auto text = cli::read_file(path);
  if (!text) return fail(text.error());
  return cib::Document::parse(*text);
}

Result<cib::Document> read_shadow(Shell& shell, const std::string& name) {
  auto path = path_of(shell, name);
  if (!path) return fail(path.error());
  return read_document(*path);
}

// The person at the shell also answers for a commit through another one.
void ask_as(Shell& shell, Shell& other) {
  other.ask_line = shell.ask_line;
  other.last_command = shell.last_command;
  other.typed = shell.can_ask() && !shell.options().force;
  other.options().may_fence = shell.options().may_fence;
  other.options().may_lose_data = shell.options().may_lose_data;
  other.options().may_run_twice = shell.options().may_run_twice;
}

bool replace_in_cluster(Shell& shell, const cib::Document* base, const cib::Document& shadow) {
  auto session = cluster(shell);
  if (!session) return shell.error(session.error());
  cli::Context context = shell.context();
  context.choice = shell.cluster_choice();
  Shell live(context);
  ask_as(shell, live);
  if (const auto before = live.fresh_document()) {
    cib::Document after = before->clone();
    after.root().insert_copy_before(shadow.section("configuration"), after.section("configuration"));
    after.root().remove_child(after.section("configuration").next_sibling("configuration"));
    if (!consents(live, {.changed = &after}, &*before)) return false;
  }
  const auto kept = replace_configuration(**session, shadow, base);
  if (!kept) return shell.error(kept.error());
  for (const AgentsPart& part : *kept) shell.warn(part.sentence());
  return true;
}

// What was changed in the shadow, and nothing else.
bool merge_into_cluster(Shell& shell, cib::Document base, const cib::Document& shadow) {
  auto context = shell.context();
  context.choice = shell.cluster_choice();
  Shell cluster(context);
  ask_as(shell, cluster);
  WorkingCopy copy{std::move(base), shadow.clone()};
  // Forced: its values were judged when they went into the shadow, and -F here would replace, not merge.
  return !copy.changed() || commit_copy(cluster, copy, true, false);
}

bool run_commit(Shell& shell, const Invocation& call) {
  const auto name = shadow_argument(shell, call);
  if (!name) return false;
  auto shadow = read_shadow(shell, *name);
  if (!shadow) return shell.error(shadow.error());
  const std::string base_path = cli::shadow_base_path(*path_of(shell, *name));
  auto base = read_document(base_path);
  const bool merge = base && !shell.options().force;
  if (!(merge ? merge_into_cluster(shell, std::move(*base), *shadow)
              : replace_in_cluster(shell, base ? &*base : nullptr, *shadow)))
    return false;
  // The next commit brings what is changed from here on.
  if (auto kept = cli::write_file(base_path, shadow->serialize(true)); !kept)
    return shell.error(kept.error());
  shell.info(fmt::format("cib.commit: the cluster now has the changes of the shadow {}", *name));
  return true;
}

bool run_reset(Shell& shell, const Invocation& call) {
  const auto name = shadow_argument(shell, call);
  if (!name) return false;
  auto session = cluster(shell);
  if (!session) return shell.error(session.error());
  auto document = (*session)->document();
  if (!document) return shell.error(document.error());
  if (!write_shadow(shell, *name, *document, From::kCluster, true)) return false;
  shell.forget_working();
  shell.info(fmt::format("the shadow {} now has the same content as the cluster", *name));
  return true;
}

bool run_diff(Shell& shell, const Invocation& call) {
  const auto name = shadow_argument(shell, call);
  if (!name) return false;
  auto shadow = read_shadow(shell, *name);
  if (!shadow) return shell.error(shadow.error());
  auto session = cluster(shell);
  if (!session) return shell.error(session.error());
  auto live = (*session)->document();
  if (!live) return shell.error(live.error());
  auto wanted = live->clone();
  auto root = wanted.root();
  auto old = root.child("configuration");
  root.insert_copy_before(shadow->section("configuration"), old);
  root.remove_child(old);
  const std::string patch = cib::diff(*live, wanted, false);
  shell.out(patch.empty() ? std::string{} : patch_for_people(shell, patch) + '\n');
  return true;
}

// A file, or the name or number of one of this node's saved scheduler inputs.
std::string saved_cib_path(Shell& shell, const std::string& given) {
  if (cli::file_exists(given)) return given;
  const std::string& directory = shell.context().paths.pengine;
  for (const auto& file : cli::list_folder(directory))
    if (file == given || file == given + ".bz2" || file.ends_with(fmt::format("-{}.bz2", given)))
      return fmt::format("{}/{}", directory, file);
  return given;
}

bool run_import(Shell& shell, const Invocation& call) {
  if (call.args.empty() || call.args.size() > 2) return shell.usage(call);
  auto text = cli::read_file(saved_cib_path(shell, call.args[0]));
  if (!text) return shell.error(text.error());
  auto document = cib::parse_saved(std::move(*text));
  if (!document) return shell.error(document.error());
  std::string name = call.args.size() == 2 ? call.args[1] : call.args[0].substr(call.args[0].rfind('/') + 1);
  if (name.ends_with(".xml") || name.ends_with(".bz2")) name.resize(name.size() - 4);
  if (!may_leave(shell) || !write_shadow(shell, name, *document, From::kElsewhere, shell.options().force))
    return false;
  shell.info(fmt::format("cib.import: {} shadow CIB created from {}", name, call.args[0]));
  shell.use_shadow(name);
  return true;
}

constexpr Command kCommands[] = {
    {.name = "new",
     .usage = "<name> [force] [withstatus] [empty]",
     .brief = "create a shadow copy of the configuration",
     .help = "Makes the shadow and uses it: what follows changes the copy only.\n\n  cib new test\n  "
             "configure property "
             "maintenance-mode=true\n  cib commit test",
     .run = run_new},
    {.name = "use",
     .usage = "[<name> | live]",
     .brief = "work on a shadow, or on the cluster again",
     .help = "",
     .run = run_use,
     .args = {Arg::kShadow, Arg::kNone}},
    {.name = "commit",
     .usage = "[<name>]",
     .brief = "apply a shadow to the cluster",
     .help = "Brings what was changed in the shadow into the cluster; what others changed there meanwhile "
             "stays.\n"
             "With `crm -F`, and for a shadow that was imported or began empty, the whole configuration "
             "becomes the "
             "shadow's, but for the state that agents have written.",
     .run = run_commit,
     .args = {Arg::kShadow, Arg::kNone}},
    {.name = "reset",
     .usage = "[<name>]",
     .brief = "reset a shadow to the cluster's configuration",
     .help = "",
     .run = run_reset,
     .args = {Arg::kShadow, Arg::kNone}},
    {.name = "delete",
     .usage = "<name>...",
     .brief = "delete shadows",
     .help = "",
     .run = run_delete,
     .args = {Arg::kShadow}},
    {.name = "list", .usage = "", .brief = "names of the shadows", .help = "", .run = run_list},
    {.name = "diff",
     .usage = "[<name>]",
     .brief = "what a shadow would change",
     .help = "",
     .run = run_diff,
     .args = {Arg::kShadow, Arg::kNone}},
    {.name = "import",
     .usage = "{<file> | <number of a saved input>} [<name>]",
     .brief = "a shadow from a CIB in a file",
     .help = "",
     .run = run_import,
     .args = {Arg::kFile, Arg::kNone}},
};

constexpr Level kLevel = {
    .name = "cib",
    .brief = "copies of the configuration to try changes on",
    .help = "Shadow configurations. While one is in use, `configure` changes it and not the cluster.",
    .commands = kCommands};

}  // namespace

const Level& cib_level() { return kLevel; }

}  // namespace systole::crm
