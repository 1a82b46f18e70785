#include "importers/keepalived/keepalived.h"

#include "balancer/config/front_ends.h"
#include "base/directories.h"
#include "importers/keepalived/ring.h"
#include "importers/keepalived/routers.h"
#include "importers/keepalived/script_audit.h"
#include "importers/offline_system.h"

namespace systole::importers {
namespace {

constexpr const char* kMailAgent = SYSTOLE_ALERTS_DIR "/alert_mail";

struct NodeFile {
  std::string path, host;
};

// Blanks outside of quotes are plain already. The director reads virtual servers from the file itself, so
// there a replacement would not help.
void check_pasted_blanks(Translation& translation, Statement& statement, bool replace) {
  for (std::string& word : statement.words) {
    std::string plain = plain_value(word);
    if (plain == word) continue;
    translation.warn(statement.place, "a quoted value has a no-break or zero-width space; {}",
                     replace ? "it is imported with plain spaces" : "correct it in the file");
    if (replace) word = std::move(plain);
  }
  for (Statement& inner : statement.block) check_pasted_blanks(translation, inner, replace);
}

balancer::StatementTree tree_of(Translation& translation, const NodeFile& file) {
  auto tree = parse_keepalived_tree(file.path, translation.read(file.path),
                                    OfflineSystem(translation.system(), file.host));
  if (!tree) throw balancer::Refusal{tree.error().message, true};
  for (Statement& section : tree->root.block)
    check_pasted_blanks(translation, section, !section.words[0].starts_with("virtual_server"));
  return std::move(*tree);
}

// A single file with @HOST lines describes every node, and names them if --nodes does not.
std::vector<NodeFile> assign_files(Translation& translation, std::vector<Node>& nodes) {
  const std::vector<std::string>& paths = translation.request().files;
  const auto conditions = tree_of(translation, {paths[0], ""}).conditions;
  const bool shared = paths.size() == 1 && !conditions.empty();
  if (shared && nodes.empty() && conditions.size() > 1) {
    for (const auto& [id, place] : conditions) {
      if (is_host_name(id) && find_node(nodes, id) == nullptr) nodes.push_back({id});
    }
  }
  if (paths.size() > 1 && !nodes.empty() && nodes.size() != paths.size()) {
    refuse("{} files and {} nodes are named; give one file, or one for each node in the same order",
           paths.size(), nodes.size());
  }
  std::vector<NodeFile> files(shared ? std::max<std::size_t>(nodes.size(), 1) : paths.size());
  for (std::size_t i = 0; i < files.size(); ++i)
    files[i] = {paths[shared ? 0 : i], i < nodes.size() ? nodes[i].name : ""};
  for (const auto& condition : conditions) {
    const auto is_named = [&](const Node& node) {
      return node.name.substr(0, node.name.find('.')) == condition.first;
    };
    if (std::ranges::none_of(nodes, is_named)) {
      translation.warn(condition.second,
                       "{} is not among the nodes, so the lines for it may be left out; use --nodes",
                       shown(condition.first));
    }
  }
  return files;
}

// Returns whether the file has any.
bool check_virtual_servers(Translation& translation, const NodeFile& file, const Statement& root) {
  if (Block(root).all("virtual_server").empty()) {
    for (const Statement* unused : Block(root).all("virtual_server_group SSL"))
      translation.note(unused->place, "no virtual_server uses {}, so it is left out", unused->words[0]);
    return false;
  }
  for (const Statement* service : Block(root).all("virtual_server")) audit_service(translation, *service);
  std::set<std::string> elsewhere;  // What read_vrrp() reports on.
  for (const Statement& statement : root.block) {
    if (!statement.words[0].starts_with("virtual_server") && statement.words[0] != "SSL") {
      elsewhere.insert(statement.place);
      for (const Statement& inner : statement.block) elsewhere.insert(inner.place);
    }
  }
  try {
    const auto loaded = read_keepalived(file.path, translation.read(file.path),
                                        OfflineSystem(translation.system(), file.host));
    for (const std::string& warning : loaded.warnings) {
      if (!elsewhere.contains(warning.substr(0, warning.find(": "))))
        translation.relay(Report::Kind::kWarning, warning);
    }
    for (const auto& [difference, place] : loaded.differences)
      translation.relay(Report::Kind::kNote, fmt::format("{}: {}", place, difference));
  } catch (const balancer::Refusal& refusal) {
    translation.relay(Report::Kind::kError,
                      refusal.message +
                          ". The director cannot start with this file, and no address starts "
                          "without the director");
  }
  return true;
}

// What the director reads of a file, without the places.
void add_director_words(const Statement& statement, bool inside, std::vector<std::string>& words) {
  for (const Statement& inner : statement.block) {
    const bool counts =
        inside || inner.words[0].starts_with("virtual_server") || inner.words[0] == "lvs_sync_daemon";
    if (counts) words.insert(words.end(), inner.words.begin(), inner.words.end());
    add_director_words(inner, counts, words);
  }
}

// One node's director.
struct DirectorFile {
  std::string path, sync_interface;
  std::vector<std::string> words;
};

// All nodes read the first file's path, because the others are usually copies that only this host has.
// Nothing: a node has no virtual servers.
std::string add_director(Translation& translation, const std::vector<std::optional<DirectorFile>>& files) {
  const DirectorFile& first =
      **std::ranges::find_if(files, [](const auto& file) { return file.has_value(); });
  NodeVersions versions(files.size());
  const std::string path = translation.absolute(first.path);
  translation.note(first.path, "the director reads the virtual servers from {}; keep that file on every node",
                   shown(path));
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (!files[i]) continue;
    if (files[i]->words != first.words) {
      translation.warn(
          files[i]->path,
          "the virtual servers differ from those of {}; on its own node, this file must be at {}", first.path,
          shown(path));
    }
    versions[i] = {
        "director",
        files[i]->path,
        {"ocf:systole:ldirectord", {{"configfile", path}, {"sync_interface", files[i]->sync_interface}}}};
  }
  const NamedPrimitive director = join_versions(translation, versions);
  return translation.crm().add_clone(translation.crm().add_primitive(director.name, director.primitive));
}

void add_mail_alert(Translation& translation, const VrrpConfig& config) {
  const auto sender = std::ranges::find(config.routers, true, &Router::mails);
  if (sender == config.routers.end()) return;
  if (config.mail_recipients.empty())
    return translation.warn(sender->place, "smtp_alert is not imported: notification_email lists nobody");
  translation.crm().add_alert("mail", kMailAgent, config.mail_settings, config.mail_recipients);
  translation.note(sender->place,
                   "smtp_alert becomes an alert that mails each start, stop and failure of a resource");
}

void set_membership(Translation& translation, const std::vector<VrrpConfig>& configs) {
  Membership& membership = translation.membership();
  membership.cluster_name = "keepalived";
  membership.two_node = membership.starts_alone = true;
  std::vector<VrrpTimers> timers;
  for (const VrrpConfig& config : configs)
    timers.insert(timers.end(), config.timers.begin(), config.timers.end());
  set_ring_timers(translation, std::move(timers), configs.size() > 1);
  const std::string& path = translation.request().files[0];
  if (translation.switch_fencing_off(path))
    translation.note(
        path,
        "fencing is off, as with keepalived. Unlike with keepalived, a holder that hangs keeps its addresses "
        "until its kernel stops answering, because the backup cannot tell it from a blocked ring. To take "
        "over from such a holder, add fencing, or set conflict_check=0 on the addresses and accept two "
        "holders");
  if (!configs[0].routers.empty())
    translation.note(
        path,
        "tracked processes and files are checked every second, and links with a weight every 2 s; "
        "keepalived notices their changes at once");
  if (translation.nodes().size() > 2)
    translation.warn(path, "unlike with VRRP, the addresses are served only while most of the nodes are up");
}

}  // namespace

void translate_keepalived(Translation& translation) {
  std::vector<Node> nodes = translation.request().nodes;
  const std::vector<NodeFile> files = assign_files(translation, nodes);
  std::vector<VrrpConfig> configs;
  std::vector<std::optional<DirectorFile>> directors;
  for (const NodeFile& file : files) {
    const balancer::StatementTree tree = tree_of(translation, file);
    for (const std::string& warning : tree.warnings) translation.relay(Report::Kind::kWarning, warning);
    configs.push_back(read_vrrp(translation, tree.root));
    std::optional<DirectorFile>& director = directors.emplace_back();
    if (!check_virtual_servers(translation, file, tree.root)) continue;
    director = {file.path, configs.back().sync_interface};
    add_director_words(tree.root, false, director->words);
  }
  const bool balances = std::ranges::any_of(directors, [](const auto& own) { return own.has_value(); });
  if (!balances &&
      std::ranges::all_of(configs, [](const VrrpConfig& config) { return config.routers.empty(); }))
    refuse("{}: there is no vrrp_instance and no virtual_server; is this a keepalived.conf?{}", files[0].path,
           translation.first_warnings());
  for (std::size_t i = 0; balances && i < files.size(); ++i) {
    if (!directors[i])
      translation.warn(files[i].path, "there is no virtual_server here, but the director runs on every node");
  }
  const bool each_node = files.size() > 1 && !nodes.empty();
  const std::vector<Views> routers = join_views(configs);
  translation.set_nodes(std::move(nodes));
  place_ring(translation, routers);
  add_routers(translation, routers, each_node, balances ? add_director(translation, directors) : "");
  add_mail_alert(translation, configs[0]);
  set_membership(translation, configs);
}

}  // namespace systole::importers
