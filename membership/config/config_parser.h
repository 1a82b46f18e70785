// ConfigParser: what the sections and options of corosync.conf(5) mean. conf_tree.h reads their syntax,
// config_lines.cc walks through them, config_options.cc has what each option does, and config_checks.cc what
// must fit together.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "membership/config/conf_tree.h"
#include "membership/config/config.h"
#include "membership/config/config_device.h"

namespace systole::membership {

// Not a name.
bool is_numeric(std::string_view address);
// A numeric one that there can be, %scope aside.
bool is_address(std::string_view text);
// An IPv6 address as systems write it, and as senders are named, with its %scope: FD00:0::1 is fd00::1.
// Others as they are.
std::string canonical(std::string_view address);

class ConfigParser {
 public:
  Result<ClusterConfig> parse(std::string_view text);

 private:
  struct Line {
    unsigned number = 0;
    std::string_view key, value;
  };
  struct DraftNode {
    ConfiguredNode node;
    std::map<unsigned, std::string> addresses;
    unsigned line = 0;
    bool has_id = false;
  };
  struct DraftInterface {
    unsigned line = 0, group_line = 0;
    std::optional<unsigned> link;
    LinkOptions options;
    std::vector<std::pair<unsigned, std::string>> members;  // Line and memberaddr, as Corosync 1 has them.
  };

  static std::unexpected<Error> bad(const Line& line, const std::string& what);
  static Result<std::uint64_t> number(const Line& line, std::uint64_t least, std::uint64_t most);
  static Result<bool> flag(const Line& line);
  static Result<void> one_of(const Line& line, std::initializer_list<std::string_view> words);

  // config_lines.cc
  Result<void> read_entries(const ConfEntry& section, const std::string& path);
  Result<void> read_section(const ConfEntry& section, const std::string& path);
  Result<void> take(const Line& option);
  // config_options.cc
  Result<void> totem(const Line& line);
  std::optional<Result<void>> network(const Line& line);
  Result<void> interface(const Line& line);
  Result<void> member(const Line& line);
  Result<void> node(const Line& line);
  Result<void> quorum(const Line& line);
  Result<void> device(const Line& line, std::string_view section);
  Result<void> systole(const Line& line);
  Result<void> tie_breaker(const Line& line);
  Result<void> logging(const Line& line);
  void subsystem_logging(const Line& line);
  Result<void> end_node();
  Result<void> end_interface();
  // config_checks.cc
  Result<void> finish();
  Result<void> derive_id(DraftNode& draft) const;
  Result<void> list_members();
  Result<void> check_nodes();
  Result<void> check_discovery();
  void check_two_node();
  Result<void> check_totem();
  Result<void> check_links();
  Result<void> check_quorum();
  Result<void> check_device(unsigned votes, bool equal);
  void check_logging();

  template <typename T>
  Result<void> set_number(const Line& line, T& target, std::uint64_t least, std::uint64_t most) {
    const auto value = number(line, least, most);
    if (!value) return fail(value.error());
    target = static_cast<T>(*value);
    return {};
  }
  template <typename T>
  Result<void> set_ms(const Line& line, T& target, std::uint64_t least, std::uint64_t most) {
    const auto value = number(line, least, most);
    if (!value) return fail(value.error());
    target = Milliseconds(static_cast<std::int64_t>(*value));
    return {};
  }
  void warn(const Line& line, std::string_view what) {
    if (config_.warnings.size() < 100) {
      config_.warnings.push_back(fmt::format("line {}: {}", line.number, what));
    }
  }
  void unknown(const Line& line) {
    warn(line, fmt::format("option {} in section {} is not known and has no effect", shown(line.key),
                           shown(section_)));
  }
  void unused(const Line& line, std::string_view why) {
    warn(line, fmt::format("option {} has no effect: {}", shown(line.key), why));
  }

  ClusterConfig config_;
  std::string section_;  // The path of the one whose option is being read: "totem.interface".
  std::vector<DraftNode> nodes_;
  std::optional<DraftNode> node_;
  std::optional<DraftInterface> interface_;
  unsigned interfaces_ = 0;
  std::map<unsigned, DraftInterface> member_lists_;  // By link.
  std::map<unsigned, unsigned> group_lines_;         // By link: where it names a group.
  std::optional<bool> to_logfile_, to_stderr_, to_syslog_;
  std::string logfile_;
  bool ip_version_given_ = false, token_given_ = false;
  bool ids_from_addresses_ = true, transport_given_ = false;
  NodeId own_id_{};  // totem.nodeid
  unsigned own_id_line_ = 0, no_wait_line_ = 0;
  unsigned two_node_line_ = 0, tie_breaker_line_ = 0;
  std::optional<DeviceSection> device_;
  std::map<std::string, unsigned> device_lines_;  // By section: where it begins.
  unsigned last_line_ = 0;
};

}  // namespace systole::membership
