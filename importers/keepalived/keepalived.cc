#include "importers/keepalived/keepalived.h"

#include "balancer/config/front_ends.h"
#include "base/directories.h"
#include "importers/keepalived/routers.h"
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

// The director's table, or nothing if the file has no virtual server.
std::optional<balancer::TableContents> check_virtual_servers(Translation& translation, const NodeFile& file,
                                                             const Statement& root) {
  if (Block(root).all("virtual_server").empty()) {
    for (const Statement* unused : Block(root).all("virtual_server_group SSL"))
      translation.note(unused->place, "no virtual_server uses {}, so it is left out", unused->words[0]);
    return std::nullopt;
  }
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
    return healthy_table(loaded.config);
  } catch (const balancer::Refusal& refusal) {
    translation.relay(Report::Kind::kError,
                      refusal.message +
                          ". The director cannot start with this file, and no address starts "
                          "without the director");
    return balancer::TableContents();
  }
}

std::string add_director(Translation& translation, const std::string& path, const VrrpConfig& config) {
  const std::string file = translation.absolute(path);
  translation.note(path, "the director reads the virtual servers from {}; keep that file on every node",
                   shown(file));
  const Primitive director("ocf:systole:ldirectord",
                           {{"configfile", file}, {"sync_interface", config.sync_interface}});
  return translation.crm().add_clone(translation.crm().add_primitive("director", director));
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
  translation.crm().set_property("stonith-enabled", "false");
  const std::string& path = translation.request().files[0];
  translation.note(
      path,
      "fencing is off, as with keepalived; a node does not take an address while another host "
      "answers for it, even if that host's daemon hangs, and takes it about 1 s after the answers end");
  if (!configs[0].routers.empty())
    translation.note(path,
                     "tracked links are checked every 2 s, and processes and files every second; keepalived "
                     "notices their changes at once");
  if (translation.nodes().size() > 2)
    translation.warn(path, "unlike with VRRP, the addresses are served only while most of the nodes are up");
}

}  // namespace

void translate_keepalived(Translation& translation) {
  std::vector<Node> nodes = translation.request().nodes;
  const std::vector<NodeFile> files = assign_files(translation, nodes);
  std::vector<VrrpConfig> configs;
  std::optional<balancer::TableContents> table;
  std::size_t director_file = 0;
  for (const NodeFile& file : files) {
    const balancer::StatementTree tree = tree_of(translation, file);
    for (const std::string& warning : tree.warnings) translation.relay(Report::Kind::kWarning, warning);
    auto own_table = check_virtual_servers(translation, file, tree.root);
    if (!table) {
      table = std::move(own_table);
      director_file = configs.size();
    } else if (own_table != table) {
      translation.warn(file.path, "the virtual servers differ from those of {}", files[director_file].path);
    }
    configs.push_back(read_vrrp(translation, tree.root));
  }
  if (!table && std::ranges::all_of(configs, [](const VrrpConfig& config) { return config.routers.empty(); }))
    refuse("{}: there is no vrrp_instance and no virtual_server; is this a keepalived.conf?{}", files[0].path,
           translation.first_warnings());
  const bool each_node = files.size() > 1 && !nodes.empty();
  const bool unicast = std::ranges::count(configs, "", &VrrpConfig::source_address) == 0;
  for (std::size_t i = 0; each_node && unicast && i < nodes.size(); ++i)
    nodes[i].addresses = {configs[i].source_address};
  translation.set_nodes(std::move(nodes));
  const std::string director =
      table ? add_director(translation, files[director_file].path, configs[director_file]) : "";
  add_routers(translation, configs, each_node, director);
  add_mail_alert(translation, configs[0]);
  set_membership(translation, configs);
}

}  // namespace systole::importers
