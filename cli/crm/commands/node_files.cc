#include "cli/crm/commands/node_files.h"

#include <algorithm>
#include <csignal>
#include <filesystem>

#include "base/sha256.h"
#include "base/text.h"
#include "cib/document/nearest.h"
#include "cli/crm/bootstrap/conf_file.h"
#include "cli/crm/bootstrap/local_host.h"
#include "cli/crm/bootstrap/ssh.h"
#include "cli/crm/support/scratch.h"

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
  return std::filesystem::absolute(file, ignored).lexically_normal().string();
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
  const auto content = cli::read_file(file, 1U << 20);
  if (!content) return shell.error(content.error());
  std::error_code ignored;
  const auto mode = static_cast<unsigned>(std::filesystem::status(file, ignored).permissions() &
                                          std::filesystem::perms::all);
  bool good = true;
  for (const auto& host : *hosts) {
    if (host.local) continue;
    if (const auto written = connect_to(shell, host)->write(file, *content, mode); written)
      shell.info(fmt::format("{} copied to {}", file, host.name));
    else
      good = shell.error(written.error());
  }
  return good;
}

bool compare_on_nodes(Shell& shell, const std::string& file, Words words) {
  const bool checksums = std::erase(words, "--checksum") > 0;
  auto hosts = cluster_hosts(shell, words);
  if (!hosts) return shell.error(hosts.error());
  if (words.size() == 1 && !hosts->front().local) hosts->insert(hosts->begin(), {cli::host_name(), {}, true});
  std::optional<std::pair<std::string, std::string>> first;
  bool good = true;
  for (const auto& host : *hosts) {
    const auto content = read_on(shell, host, file);
    Result<std::string> shown = content;
    if (content && !first) first.emplace(host.name, *content);
    if (content && checksums)
      shown = fmt::format("{}: {}\n", host.name, sha256_hex(*content));
    else if (content)
      shown = text_difference(shell.context(), first->first, first->second, host.name, *content);
    if (shown)
      shell.out(*shown);
    else
      good = shell.error(shown.error());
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
