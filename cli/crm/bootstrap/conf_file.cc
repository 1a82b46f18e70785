#include "cli/crm/bootstrap/conf_file.h"

#include <algorithm>
#include <cctype>

#include "base/text.h"
#include "membership/config/conf_text.h"

namespace systole::crm::bootstrap {
namespace {

// The lines of a file that the parser has accepted: each is a comment, `name {`, `}` or `key: value`.
class ConfLines {
 public:
  explicit ConfLines(std::string_view stored) {
    const std::string normalized = membership::normalized_conf(stored);
    std::string_view text = normalized;
    while (!text.empty()) {
      const auto end = std::min(text.find('\n'), text.size());
      lines_.emplace_back(text.substr(0, end));
      text.remove_prefix(std::min(end + 1, text.size()));
    }
  }

  std::string text() const { return fmt::format("{}\n", fmt::join(lines_, "\n")); }

  void append_to(const std::string& section, const std::string& line) {
    const std::vector<Item> all = items();
    const auto end = std::find_if(all.rbegin(), all.rend(), [&](const Item& item) {
      return item.section == section && item.key == "}";
    });
    if (end != all.rend())
      lines_.insert(at(end->line), line);
    else
      lines_.insert(lines_.end(), {"", section + " {", line, "}"});
  }

  void erase_option(const std::string& section, const std::string& key) {
    const std::vector<Item> all = items();
    for (auto item = all.rbegin(); item != all.rend(); ++item)
      if (item->section == section && item->key == key) lines_.erase(at(item->line));
  }

  void set_option(const std::string& section, const std::string& key, std::uint64_t value) {
    bool found = false;
    for (const Item& item : items()) {
      if (item.section != section || item.key != key) continue;
      std::string& line = lines_[item.line];
      line = fmt::format("{}: {}", line.substr(0, line.find(':')), value);
      found = true;
    }
    if (!found) append_to(section, fmt::format("    {}: {}", key, value));
  }

  // `first` counts from 1.
  void erase_node(std::size_t first) {
    for (const Item& item : items()) {
      if (item.line < first || item.section != "nodelist.node" || item.key != "}") continue;
      lines_.erase(at(first - 1), at(item.line + 1));
      return;
    }
  }

 private:
  struct Item {  // An option, or with the key "}" the end of a section.
    std::size_t line;
    std::string section, key;
  };

  std::vector<Item> items() const {
    std::vector<Item> all;
    std::vector<std::string> path;
    for (std::size_t number = 0; number < lines_.size(); ++number) {
      const std::string statement = membership::conf_statement(lines_[number]);
      const std::string_view line = statement;
      if (line.empty()) continue;
      if (line.back() == '{') {
        path.emplace_back(trimmed(line.substr(0, line.size() - 1)));
        continue;
      }
      all.push_back({number, fmt::format("{}", fmt::join(path, ".")),
                     std::string(trimmed(line.substr(0, line.find(':'))))});
      if (line == "}") path.pop_back();
    }
    return all;
  }

  std::vector<std::string>::iterator at(std::size_t line) {
    return lines_.begin() + static_cast<std::ptrdiff_t>(line);
  }

  std::vector<std::string> lines_;
};

std::string node_section(const ConfiguredNode& node) {
  std::string text =
      fmt::format("    node {{\n        name: {}\n        nodeid: {}\n", node.name, raw(node.id));
  for (std::size_t link = 0; link < node.addresses.size(); ++link)
    if (!node.addresses[link].empty())
      text += fmt::format("        ring{}_addr: {}\n", link, node.addresses[link]);
  return text + "    }";
}

unsigned total_votes(const std::vector<ConfiguredNode>& nodes) {
  unsigned votes = 0;
  for (const ConfiguredNode& node : nodes) votes += node.votes;
  return votes;
}

// Adjusts the options that depend on the node list, which changes from that of `before` to `nodes`.
void follow_nodes(ConfLines& lines, const membership::ClusterConfig& before,
                  const std::vector<ConfiguredNode>& nodes, bool allow_two_node) {
  const membership::QuorumOptions& quorum = before.quorum;
  const unsigned old_votes = total_votes(before.nodes), votes = total_votes(nodes);
  unsigned expected = votes;
  if (quorum.expected_votes) {
    expected = std::max(*quorum.expected_votes + votes, old_votes + 1) - old_votes;
    lines.set_option("quorum", "expected_votes", expected);
  }
  const bool pair = nodes.size() == 2 && nodes[0].votes == 1 && nodes[1].votes == 1 && expected == 2;
  if (pair && allow_two_node && quorum.enabled && !quorum.device_votes && !quorum.auto_tie_breaker)
    lines.set_option("quorum", "two_node", 1);
  else
    lines.erase_option("quorum", "two_node");
  if (before.totem.config_version != 0)
    lines.set_option("totem", "config_version", before.totem.config_version + 1);
}

}  // namespace

Result<ConfFile> ConfFile::parse(std::string text) {
  auto config = membership::parse_corosync_conf(text);
  if (!config) return fail(config.error());
  // The daemon also runs with Corosync 1's member sections, without nodes, and with ids made of host names.
  if (config->discovery || config->find(NodeId{}) != nullptr ||
      membership::normalized_conf(text).find("nodelist") == std::string::npos) {
    return fail(Errc::kInvalidConfig,
                "This command needs a nodelist section in corosync.conf, with each node's nodeid or address");
  }
  return ConfFile(std::move(text), std::move(*config));
}

Result<ConfFile> ConfFile::create(const std::string& cluster, const ConfiguredNode& first, bool ipv6,
                                  membership::Provider provider, std::optional<Milliseconds> token) {
  // Corosync neither encrypts nor authenticates by default.
  const bool corosync = provider == membership::Provider::kCorosync;
  return parse(fmt::format(
      "# Keep this file identical on all nodes. After editing it, run: systole crm cluster reload\n"
      "totem {{\n    version: 2\n    cluster_name: {}\n    ip_version: {}\n{}{}}}\n\n"
      "nodelist {{\n{}\n}}\n\n"
      "quorum {{\n    provider: corosync_votequorum\n}}\n{}",
      cluster, ipv6 ? "ipv6-4" : "ipv4-6", token ? fmt::format("    token: {}\n", token->count()) : "",
      corosync ? "    crypto_cipher: aes256\n    crypto_hash: sha256\n" : "", node_section(first),
      corosync ? "\nsystole {\n    provider: corosync\n}\n" : ""));
}

bool ConfFile::is_sample() const {
  return std::ranges::all_of(config_.nodes, [](const ConfiguredNode& node) {
    return std::ranges::all_of(node.addresses, is_loopback);
  });
}

Result<ConfFile> ConfFile::with_node(const ConfiguredNode& node) const {
  if (config_.find(node.name) != nullptr) return *this;
  ConfLines lines(text_);
  lines.append_to("nodelist", node_section(node));
  std::vector<ConfiguredNode> nodes = config_.nodes;
  nodes.push_back(node);
  follow_nodes(lines, config_, nodes, true);
  return parse(lines.text());
}

Result<ConfFile> ConfFile::without_node(const std::string& name, bool allow_two_node) const {
  const ConfiguredNode* node = config_.find(name);
  if (node == nullptr) return *this;
  ConfLines lines(text_);
  lines.erase_node(node->line);
  std::vector<ConfiguredNode> nodes = config_.nodes;
  std::erase_if(nodes, [&](const ConfiguredNode& each) { return each.name == name; });
  follow_nodes(lines, config_, nodes, allow_two_node);
  return parse(lines.text());
}

bool is_loopback(std::string_view address) {
  return address.starts_with("127.") || address == "::1" || address == "localhost";
}

bool is_ipv6(std::string_view address) { return address.find(':') != std::string_view::npos; }

bool is_plain_name(std::string_view name) {
  const auto alphanumeric = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  return !name.empty() && name.size() <= 253 && alphanumeric(name.front()) &&
         std::ranges::all_of(name,
                             [&](char c) { return alphanumeric(c) || c == '.' || c == '-' || c == '_'; });
}

}  // namespace systole::crm::bootstrap
