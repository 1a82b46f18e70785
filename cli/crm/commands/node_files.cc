#include "cli/crm/commands/node_files.h"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <map>

#include "base/sha256.h"
#include "base/text.h"
#include "cib/document/nearest.h"
#include "cli/crm/bootstrap/conf_file.h"
#include "cli/crm/bootstrap/local_host.h"
#include "cli/crm/bootstrap/ssh.h"
#include "cli/crm/support/scratch.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

struct ClusterHost {
  std::string name, address;
  bool local = false;
};

// The named nodes of corosync.conf, or all.
Result<std::vector<ClusterHost>> cluster_hosts(Shell& shell, const Words& names) {
  const auto conf = cli::read_file(shell.context().paths.conf).and_then(bootstrap::ConfFile::parse);
  if (!conf) return fail(conf.error());
  const auto facts = bootstrap::make_local_host(shell.context())->facts();
  if (!facts) return fail(facts.error());
  std::vector<ClusterHost> all, named;
  Words known;
  for (const auto& node : conf->config().nodes) {
    const auto is_own = [&](const bootstrap::InterfaceAddress& own) {
      return std::ranges::find(node.addresses, own.address) != node.addresses.end();
    };
    all.push_back(
        {node.name, node.addresses.at(bootstrap::first_link(node)),
         equal_ignoring_case(node.name, facts->name) || std::ranges::any_of(facts->addresses, is_own)});
    known.push_back(node.name);
  }
  for (const auto& name : names) {
    const auto host = std::ranges::find_if(all, [&](const ClusterHost& each) {
      return equal_ignoring_case(each.name, name) || each.address == name;
    });
    if (host == all.end())
      return fail(Errc::kNotFound, "{} is not a node in {}{}", name, shell.context().paths.conf,
                  cib::did_you_mean(name, known));
    named.push_back(*host);
  }
  return names.empty() ? all : named;
}

std::unique_ptr<bootstrap::Host> connect_to(Shell& shell, const ClusterHost& host) {
  const auto local = bootstrap::make_local_host(shell.context());
  if (host.local) return bootstrap::make_local_host(shell.context());
  std::signal(SIGPIPE, SIG_IGN);  // A session that ends is an error of the next call.
  const bool resolves = !local->resolve(host.name).value_or(Words{}).empty();
  return bootstrap::host_over(
      bootstrap::ssh_exchange(resolves ? host.name : host.address, [] { return false; }));
}

Result<std::string> read_on(Shell& shell, const ClusterHost& host, const std::string& file) {
  auto content = connect_to(shell, host)->read(file);
  if (!content) return fail(content.error());
  if (!*content) return fail(Errc::kNotFound, "{} does not exist on {}", file, host.name);
  return std::move(**content);
}

std::string absolute_path(const std::string& file) {
  std::error_code ignored;
  std::string path = std::filesystem::absolute(file, ignored).lexically_normal().string();
  if (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return path;
}

using FileTree = std::map<std::string, TreeEntry>;  // By path, so a directory comes before its contents.

// With the contents of the files. Empty if the path does not exist there.
Result<FileTree> tree_on(bootstrap::Host& host, const std::string& path) {
  constexpr std::size_t kMostMebibytes = 64;
  auto entries = host.list(path);
  if (!entries) return fail(entries.error());
  FileTree tree;
  std::size_t size = 0;
  for (TreeEntry& entry : *entries) {
    if (entry.kind == TreeEntry::Kind::kFile) {
      auto fetched = host.fetch(entry);
      if (!fetched) return fail(fetched.error());
      entry = std::move(*fetched);
    }
    size += entry.content.size();
    if (size > kMostMebibytes << 20U)
      return fail(Errc::kInvalidArgument, "the files in {} have more than {} MiB", path, kMostMebibytes);
    tree.emplace(entry.path, entry);
  }
  return tree;
}

struct NodeTree {
  std::string node;
  FileTree tree;
};

// Prints how `other` differs from `model`, and returns whether they are equal.
bool show_differences(Shell& shell, const NodeTree& model, const NodeTree& other, bool with_contents) {
  bool equal = true;
  const auto differs = [&](const std::string& path, std::string_view here, std::string_view there) {
    shell.out(
        cli::printable(fmt::format("{} {} on {}, and {} on {}", path, here, model.node, there, other.node)) +
        '\n');
    equal = false;
  };
  const auto rights = [](const TreeEntry& entry) {
    return fmt::format("{}:{}", entry.owner, entry.group) +
           (entry.kind == TreeEntry::Kind::kLink ? "" : fmt::format(" {:04o}", entry.mode));
  };
  for (const auto& [path, mine] : model.tree) {
    const auto found = other.tree.find(path);
    if (found == other.tree.end() || found->second.kind != mine.kind) {
      differs(path, fmt::format("is {}", mine.kind_name()),
              found == other.tree.end() ? "missing" : found->second.kind_name());
      continue;
    }
    const TreeEntry& theirs = found->second;
    if (rights(mine) != rights(theirs)) differs(path, "has " + rights(mine), rights(theirs));
    if (mine.content == theirs.content) continue;
    equal = false;
    if (mine.kind == TreeEntry::Kind::kLink) {
      differs(path, "leads to " + mine.content, "to " + theirs.content);
    } else if (with_contents) {
      const std::string suffix = mine.role == TreeEntry::Role::kNamed ? "" : ":" + cli::printable(path);
      const auto shown = text_difference(shell.context(), model.node + suffix, mine.content,
                                         other.node + suffix, theirs.content);
      if (shown)
        shell.out(*shown);
      else
        shell.error(shown.error());
    }
  }
  for (const auto& [path, theirs] : other.tree)
    if (!model.tree.contains(path)) differs(path, "is missing", theirs.kind_name());
  return equal;
}

}  // namespace

Result<std::unique_ptr<bootstrap::Host>> host_of_node(Shell& shell, const std::string& node) {
  return cluster_hosts(shell, {node}).transform([&](const auto& hosts) {
    return connect_to(shell, hosts.front());
  });
}

bool copy_to_nodes(Shell& shell, const std::string& file, const Words& nodes) {
  const auto hosts = cluster_hosts(shell, nodes);
  if (!hosts) return shell.error(hosts.error());
  if (!nodes.empty() && std::ranges::all_of(*hosts, [](const auto& host) { return host.local; }))
    return shell.error("this command copies from this node; name another one");
  auto tree = tree_on(*bootstrap::make_local_host(shell.context()), file);
  if (!tree) return shell.error(tree.error());
  if (tree->empty()) return shell.error(file + " does not exist");
  std::erase_if(*tree, [&](const auto& each) {
    if (each.second.kind != TreeEntry::Kind::kSpecial) return false;
    shell.warn(
        cli::printable(fmt::format("{} is {}, and is not copied", each.first, each.second.kind_name())));
    return true;
  });
  if (tree->empty()) return false;
  const auto parents = list_parents(file);
  if (!parents) return shell.error(parents.error());
  for (const TreeEntry& parent : *parents) tree->emplace(parent.path, parent);
  bool good = true;
  for (const auto& host : *hosts) {
    if (host.local) continue;
    const auto there = connect_to(shell, host);
    Result<void> placed;
    for (auto each = tree->begin(); placed && each != tree->end(); ++each)
      placed = there->place(each->second);
    if (placed)
      shell.info(fmt::format("{} copied to {}", file, host.name));
    else
      good = shell.error(placed.error());
  }
  return good;
}

bool compare_on_nodes(Shell& shell, const std::string& file, Words words) {
  const bool checksums = std::erase(words, "--checksum") > 0;
  auto hosts = cluster_hosts(shell, words);
  if (!hosts) return shell.error(hosts.error());
  if (words.size() == 1 && !hosts->front().local) hosts->insert(hosts->begin(), {cli::host_name(), {}, true});
  std::optional<NodeTree> first;
  bool good = true;
  for (const auto& host : *hosts) {
    auto tree = tree_on(*connect_to(shell, host), file);
    if (!tree || tree->empty()) {
      good =
          shell.error(tree ? fmt::format("{} does not exist on {}", file, host.name) : tree.error().message);
      continue;
    }
    for (const auto& [path, entry] : *tree)
      if (checksums && entry.kind == TreeEntry::Kind::kFile)
        shell.out(fmt::format("{}: {}{}\n", host.name, sha256_hex(entry.content),
                              entry.role == TreeEntry::Role::kNamed ? "" : " " + cli::printable(path)));
    NodeTree found{host.name, std::move(*tree)};
    if (!first)
      first = std::move(found);
    else if (!show_differences(shell, *first, found, !checksums))
      good = false;
  }
  return good;
}

Result<std::string> read_from_node(Shell& shell, const std::string& file, const std::string& node) {
  // The local file may be missing or broken: that is when it is pulled.
  const auto hosts = cluster_hosts(shell, {node});
  if (!hosts && !bootstrap::is_plain_name(node)) return fail(hosts.error());
  return read_on(shell, hosts ? hosts->front() : ClusterHost{node, node, false}, file);
}

bool run_cluster_copy(Shell& shell, const Invocation& call) {
  if (call.args.empty()) return shell.usage(call);
  return copy_to_nodes(shell, absolute_path(call.args[0]), {call.args.begin() + 1, call.args.end()});
}

bool run_cluster_diff(Shell& shell, const Invocation& call) {
  if (call.args.empty()) return shell.usage(call);
  return compare_on_nodes(shell, absolute_path(call.args[0]), {call.args.begin() + 1, call.args.end()});
}

}  // namespace systole::crm
