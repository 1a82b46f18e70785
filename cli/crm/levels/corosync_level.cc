// The corosync level: corosync.conf on this node and on the others, and the state of the membership.
#include <algorithm>

#include "base/text.h"
#include "cli/crm/bootstrap/conf_file.h"
#include "cli/crm/commands/links.h"
#include "cli/crm/commands/node_files.h"
#include "cli/crm/support/scratch.h"
#include "cli/crm/support/tools.h"
#include "cli/tool/output.h"
#include "membership/config/conf_tree.h"

namespace systole::crm {
namespace {

using bootstrap::ConfFile;

const std::string& conf_path(Shell& shell) { return shell.context().paths.conf; }

// Only a file with which the daemon would start is written.
bool write_conf(Shell& shell, const Result<std::string>& text) {
  const auto conf = text.and_then(membership::parse_corosync_conf);
  if (!conf) return shell.error(fmt::format("{} is unchanged: {}", conf_path(shell), conf.error().message));
  for (const auto& warning : conf->warnings) shell.warn("corosync.conf: " + warning);
  if (const auto written = cli::overwrite_file(conf_path(shell), *text, 0644); !written)
    return shell.error(written.error());
  shell.info("changed on this node; `corosync push` and `corosync reload` bring it into effect");
  return true;
}

bool run_conf_show(Shell& shell, const Invocation& call) {
  if (!call.args.empty()) return shell.usage(call);
  const auto text = cli::read_file(conf_path(shell));
  if (!text) return shell.error(text.error());
  shell.out(*text);
  return true;
}

bool run_conf_get(Shell& shell, const Invocation& call) {
  if (call.args.size() != 1) return shell.usage(call);
  const auto text = cli::read_file(conf_path(shell));
  if (!text) return shell.error(text.error());
  const membership::ConfTree tree(*text);
  if (!tree.syntax()) shell.warn(tree.syntax().error().message);
  const Words values = tree.values(call.args[0]);
  if (values.empty())
    return shell.error(fmt::format("{} is not set in {}; corosync-cmapctl shows the values in use",
                                   call.args[0], conf_path(shell)));
  shell.out(join(values, "\n") + '\n');
  return true;
}

Result<std::string> with_conf_value(std::string_view text, const std::string& path,
                                    const std::string& value) {
  const auto dot = path.rfind('.');
  if (dot == std::string::npos || dot + 1 == path.size() ||
      path.find_first_of(" \n:{}#") != std::string::npos)
    return fail(Errc::kInvalidArgument, "Invalid option path '{}'; write SECTION.OPTION, such as totem.token",
                path);
  if (value.empty() || value.find_first_of("\r\n{}") != std::string::npos)
    return fail(Errc::kInvalidArgument, "The value of {} must be one line without braces", path);
  membership::ConfTree tree(text);
  if (!tree.syntax()) return fail(tree.syntax().error());
  const std::size_t sections = tree.sections(path.substr(0, dot)).size();
  if (sections == 0)
    return fail(Errc::kNotFound, "There is no section {}; add it with `corosync edit`", path.substr(0, dot));
  if (sections > 1 || tree.options(path).size() > 1)
    return fail(Errc::kInvalidArgument, "Several places fit {}; change the one you mean with `corosync edit`",
                path);
  tree.set(path, value);
  if (tree.values(path) != Words{std::string(trimmed(value))})
    return fail(Errc::kInvalidArgument, "Part of the value of {} would be read as a comment or dropped",
                path);
  return tree.text();
}

bool run_conf_set(Shell& shell, const Invocation& call) {
  if (call.args.size() != 2) return shell.usage(call);
  return write_conf(shell, cli::read_file(conf_path(shell)).and_then([&](const std::string& text) {
    return with_conf_value(text, call.args[0], call.args[1]);
  }));
}

bool run_conf_edit(Shell& shell, const Invocation& call) {
  if (!call.args.empty()) return shell.usage(call);
  if (!shell.edit_text) return shell.error("edit needs a terminal or $EDITOR");
  const auto original = cli::read_file(conf_path(shell));
  for (auto text = original.and_then(shell.edit_text);; text = shell.edit_text(*text)) {
    if (!text) return shell.error(text.error());
    if (*text == *original || write_conf(shell, text)) return true;
    if (shell.interactive && !shell.options().force && shell.ask("Edit again")) continue;
    const std::string kept = conf_path(shell) + ".rejected";
    const auto written = cli::write_file(kept, *text);
    return shell.error(written ? "the edited text is kept in " + kept : written.error().message);
  }
}

bool run_add_node(Shell& shell, const Invocation& call) {
  if (call.args.empty() || call.args.size() > 2) return shell.usage(call);
  const std::string &address = call.args.front(), &name = call.args.back();
  const auto add = [&](const ConfFile& conf) -> Result<std::string> {
    if (!bootstrap::is_plain_name(name) || address.find_first_of(" \t\r\n{}#") != std::string::npos)
      return fail(Errc::kInvalidArgument, "expected an address, then the node's host name");
    std::uint32_t highest = 0;
    for (const auto& node : conf.config().nodes) {
      if (equal_ignoring_case(node.name, name))
        return fail(Errc::kExists, "it has a node {} already", node.name);
      highest = std::max(highest, raw(node.id));
    }
    Words addresses(bootstrap::first_link(conf.config().nodes.front()));
    addresses.push_back(address);
    return conf.with_node({NodeId{highest + 1}, name, addresses}).transform([](const ConfFile& changed) {
      return changed.text();
    });
  };
  return write_conf(shell, cli::read_file(conf_path(shell)).and_then(ConfFile::parse).and_then(add));
}

bool run_del_node(Shell& shell, const Invocation& call) {
  if (call.args.size() != 1) return shell.usage(call);
  const auto remove = [&](const ConfFile& conf) -> Result<std::string> {
    for (const auto& node : conf.config().nodes)
      if (equal_ignoring_case(node.name, call.args[0]) ||
          std::ranges::find(node.addresses, call.args[0]) != node.addresses.end())
        return conf.without_node(node.name).transform([](const ConfFile& changed) { return changed.text(); });
    return fail(Errc::kNotFound, "no node has the address or name {}", call.args[0]);
  };
  return write_conf(shell, cli::read_file(conf_path(shell)).and_then(ConfFile::parse).and_then(remove));
}

bool run_conf_push(Shell& shell, const Invocation& call) {
  return copy_to_nodes(shell, conf_path(shell), call.args);
}
bool run_conf_diff(Shell& shell, const Invocation& call) {
  return compare_on_nodes(shell, conf_path(shell), call.args);
}

bool run_conf_pull(Shell& shell, const Invocation& call) {
  if (call.args.size() != 1) return shell.usage(call);
  return write_conf(shell, read_from_node(shell, conf_path(shell), call.args[0]));
}

bool run_conf_reload(Shell& shell, const Invocation& call) {
  return find_command(cluster_level(), "reload").command->run(shell, call);
}

bool run_conf_log(Shell& shell, const Invocation& call) {
  if (!call.args.empty()) return shell.usage(call);
  const auto conf = cli::read_file(conf_path(shell)).and_then(membership::parse_corosync_conf);
  if (!conf) return shell.error(conf.error());
  const std::string& file = shell.context().paths.log.empty() ? conf->log_file : shell.context().paths.log;
  if (file.empty())
    return shell.error("corosync.conf names no log file; read the log with `journalctl -u systole`");
  const auto text = output_of(shell.context(), {"tail", "-c", "16M", "--", file});
  if (!text) return shell.error(text.error());
  shell.out(cli::printable_lines(*text));
  return true;
}

bool run_conf_status(Shell& shell, const Invocation& call) {
  const std::string what = call.args.empty() ? "ring" : join(call.args, " ");
  if (what == "ring") return run_tool(shell, "corosync-cfgtool", {"-s"});
  if (what == "quorum") return run_tool(shell, "corosync-quorumtool", {"-s"});
  if (what == "qnetd")
    return shell.error("`status qnetd` is not offered: run `systole-qnetd-tool -l` on the arbitrator");
  if (what != "qdevice") return shell.usage(call);
  const auto info = shell.context().cluster().and_then([](const auto& session) { return session->info(); });
  if (!info) return shell.error(info.error());
  if (info->device_votes == 0) return shell.error("This cluster has no quorum device");
  shell.out(
      fmt::format("Quorum {}\n  Votes:  {}\n  State:  {}\n", info->device_is_disk ? "disk" : "arbitrator",
                  info->device_votes,
                  info->device_casts ? "votes for this partition" : "does not vote for this partition"));
  if (!info->device_problem.empty())
    shell.out(fmt::format("  Reason: {}\n", cli::printable(info->device_problem)));
  return true;
}

constexpr Command kCorosyncCommands[] = {
    {.name = "show", .usage = "", .brief = "this node's corosync.conf", .help = "", .run = run_conf_show},
    {.name = "get",
     .usage = "<path>",
     .brief = "values in the file",
     .help = "  get totem.token\n  get nodelist.node.ring0_addr",
     .run = run_conf_get},
    {.name = "set",
     .usage = "<path> <value>",
     .brief = "change a value in the file",
     .help = "Its section must exist. A result that the daemon would refuse is not written.\n\n  set "
             "totem.token 5000",
     .run = run_conf_set},
    {.name = "edit",
     .usage = "",
     .brief = "change the file in an editor",
     .help = "A result that the daemon would refuse is not written.",
     .run = run_conf_edit},
    {.name = "add-node",
     .usage = "<address> [<name>]",
     .brief = "add a node to the file",
     .help = "With the next free node id and one address, on the cluster's first link; two_node and "
             "expected_votes are adjusted. `cluster "
             "join` does all that a new node needs.",
     .run = run_add_node,
     .other_names = "add_node"},
    {.name = "del-node",
     .usage = "{<address> | <name>}",
     .brief = "delete a node from the file",
     .help = "two_node and expected_votes are adjusted. `cluster remove` also stops the node and deletes it "
             "from the CIB.",
     .run = run_del_node,
     .args = {Arg::kNode},
     .other_names = "del_node"},
    {.name = "link",
     .usage = "show",
     .brief = "the addresses and options of each link in the file",
     .help =
         "To add, change or remove a link, use `edit`, `push` and `reload`. `status` tells which links work.",
     .run = run_link,
     .minor = true},
    {.name = "push",
     .usage = "[<node>...]",
     .brief = "copy the file to the other nodes",
     .help = "Over ssh as root.",
     .run = run_conf_push,
     .args = {Arg::kNode}},
    {.name = "pull",
     .usage = "<node>",
     .brief = "replace the file by another node's",
     .help = "Over ssh as root.",
     .run = run_conf_pull,
     .args = {Arg::kNode}},
    {.name = "diff",
     .usage = "[--checksum] [<node>...]",
     .brief = "compare the nodes' files",
     .help = "Over ssh as root. One node is compared with this one, several with the first. Checksums are "
             "SHA-256.\nExit code 1 if the content, mode, owner or group differs.",
     .run = run_conf_diff,
     .args = {Arg::kNode}},
    {.name = "reload",
     .usage = "",
     .brief = "read the file again on all members",
     .help = "The same as `cluster reload`.",
     .run = run_conf_reload},
    {.name = "status",
     .usage = "[ring | quorum | qdevice]",
     .brief = "links, votes or the quorum device",
     .help = "",
     .run = run_conf_status},
    {.name = "log",
     .usage = "",
     .brief = "the log file that corosync.conf names",
     .help = "Prints its last 16 MiB.",
     .run = run_conf_log},
};

constexpr Level kCorosyncLevel = {
    .name = "corosync",
    .brief = "corosync.conf, links and votes",
    .help =
        "The membership's configuration file. Change it on one node, `push` it to the others, then `reload`.",
    .commands = kCorosyncCommands,
    .minor = true};

}  // namespace

const Level& corosync_level() { return kCorosyncLevel; }

}  // namespace systole::crm
