#include "balancer/config/keepalived_block.h"

#include <algorithm>
#include <array>
#include <cmath>
#include "base/text.h"

namespace systole::balancer {
namespace {

struct Arity {
  std::size_t values;
  std::string_view keywords;      // Empty: any.
  std::string_view blocks = {};   // Empty: any.
  std::string_view options = {};  // One of them may end the statement.
};

// The first row that fits counts. A keyword without a row is not used, or its reader judges every word.
constexpr Arity kArities[] = {
    {2, "fwmark", "virtual_server_group"},
    {1, "", "virtual_server_group"},
    {1, "weight", "virtual_server real_server"},
    {1, "weight", "", "reverse noreverse no_reverse"},
    {1, "init_file", "", "overwrite"},
    {0, kCheckerKeywords},
    {0,
     "SSL dont_track_primary dynamic flag-1 flag-2 flag-3 full_command global_defs global_tracking group "
     "host init_fail mh-fallback mh-port nopreempt preempt sh-fallback sh-port sync_group_tracking_weight "
     "url use_vmac_addr virtual_routes vrrp_strict"},
    {1,  // Of the director.
     "alpha bind_if bind_port bindto certificate checker_log_all_failures connect_ip connect_port "
     "connect_timeout delay_before_retry delay_loop digest enable_sni file fwmark ha_suspend helo_name "
     "http_protocol hysteresis inhibit_on_failure ip_family key lb_algo log_all_failures lthreshold "
     "lvs_sched max_reply_length min_reply_length misc_dynamic misc_timeout name nb_get_retry "
     "notification_email_from omega ops password path persistence_engine persistence_granularity "
     "persistence_timeout protocol quorum regex regex_max_offset regex_min_offset regex_no_match retry "
     "rs_init_notifies smtp_alert smtp_alert_checker smtp_connect_timeout smtp_helo_name snmp_name "
     "sorry_server_inhibit track_file type uthreshold virtual_server_group virtualhost warmup"},
    {1,  // Of VRRP.
     "advert_int default_interface delay down_timer_adverts fall fork_delay garp_master_refresh "
     "garp_master_refresh_repeat interface interval lvs_sync_daemon_interface param_match preempt_delay "
     "priority quorum_max rise smtp_alert_vrrp state strict_mode terminate_delay timeout unicast_src_ip "
     "version virtual_router_id vmac_addr_prefix vmac_prefix vrrp_down_timer_adverts "
     "vrrp_garp_master_refresh vrrp_garp_master_refresh_repeat vrrp_instance vrrp_script vrrp_sync_group "
     "vrrp_track_file vrrp_track_process vrrp_version"},
    {2, "real_server script_user smtp_server sorry_server user virtual_server"},
    {3,
     "notify notify_backup notify_down notify_fault notify_master notify_stop notify_up quorum_down "
     "quorum_up"},
};

// The blocks that hold keywords, besides the checkers. Others list names, which may look like keywords.
constexpr std::string_view kKeywordSections =
    "SSL global_defs track_file virtual_server virtual_server_group vrrp_instance vrrp_script "
    "vrrp_sync_group vrrp_track_file vrrp_track_process";
constexpr std::string_view kInnerKeywordBlocks = "host real_server url";

// It does not quote the words, which may be the rest of a password.
void warn_of_surplus(const Statement& statement, std::string_view block, std::vector<std::string>& warnings) {
  constexpr std::array kAmounts{"no value", "one value", "at most two values", "at most three values"};
  const std::vector<std::string>& words = statement.words;
  const auto arity = std::ranges::find_if(kArities, [&](const Arity& row) {
    return (row.blocks.empty() || is_one_of(block, row.blocks)) &&
           (row.keywords.empty() || is_one_of(words[0], row.keywords));
  });
  if (arity == std::end(kArities)) return;
  const std::size_t used = arity->values + (is_one_of(words.back(), arity->options) ? 2U : 1U);
  if (words.size() <= used) return;
  const std::size_t surplus = words.size() - used;
  warnings.push_back(fmt::format("{}: {} takes {}, so {} extra {} ignored", statement.place, shown(words[0]),
                                 kAmounts.at(arity->values), surplus,
                                 surplus == 1 ? "word is" : "words are"));
}

void warn_of_surplus_below(const Statement& parent, std::vector<std::string>& warnings) {
  const std::string block = parent.words.empty() ? "" : parent.words[0];
  for (const Statement& child : parent.block) {
    warn_of_surplus(child, block, warnings);
    if (is_one_of(child.words[0], block.empty() ? kKeywordSections : kInnerKeywordBlocks) ||
        is_one_of(child.words[0], kCheckerKeywords))
      warn_of_surplus_below(child, warnings);
  }
}

}  // namespace

std::vector<std::string> surplus_warnings(const Statement& root) {
  std::vector<std::string> warnings;
  warn_of_surplus_below(root, warnings);
  return warnings;
}

std::vector<const Statement*> Block::all(std::string_view keywords) {
  const std::vector<std::string> names = split(keywords);
  known_.insert(names.begin(), names.end());
  std::vector<const Statement*> found;
  for (const Statement& child : statement_.block) {
    if (std::find(names.begin(), names.end(), child.words[0]) != names.end()) found.push_back(&child);
  }
  return found;
}

const Statement* Block::last(std::string_view keywords) {
  const auto found = all(keywords);
  return found.empty() ? nullptr : found.back();
}

const Statement* Block::inherited(std::string_view keywords) {
  const Statement* outer = outer_ != nullptr ? outer_->inherited(keywords) : nullptr;
  const Statement* own = last(keywords);
  return own != nullptr ? own : outer;
}

std::vector<Mistake> Block::warn_of_rest(std::vector<std::string>& warnings) const {
  const std::vector<std::string_view> known(known_.begin(), known_.end());
  std::vector<Mistake> mistakes;
  for (const Statement& child : statement_.block) {
    if (known_.contains(child.words[0])) continue;
    const std::string advice = suggestion(child.words[0], known);
    warnings.push_back(fmt::format("{}: the keyword {} is not known here and is ignored{}{}", child.place,
                                   shown(child.words[0]), child.block.empty() ? "" : " with its block",
                                   advice));
    if (!advice.empty())
      mistakes.push_back(
          {child.place, fmt::format("the keyword {} is not known here{}", shown(child.words[0]), advice)});
  }
  return mistakes;
}

void Block::warn_of_rest(Loaded& loaded) const {
  for (Mistake& mistake : warn_of_rest(loaded.warnings)) loaded.mistakes.push_back(std::move(mistake));
}

const std::string& argument(const Statement& statement, std::size_t index) {
  if (index >= statement.words.size())
    refuse("a value is missing after {}; add it", shown(statement.words.back()));
  return statement.words[index];
}

std::string text_in(const Statement* statement, const std::string& otherwise) {
  return read_statement(statement, otherwise, [](const Statement& found) { return argument(found); });
}

bool flag_in(const Statement* statement, bool otherwise) {
  return read_statement(statement, otherwise, [](const Statement& found) {
    return found.words.size() == 1 || read_boolean(found.words[1]);
  });
}

Milliseconds timer_in(const Statement* statement, Milliseconds otherwise) {
  return read_statement(statement, otherwise, [](const Statement& found) {
    const std::string& text = argument(found);
    const double seconds = number_from<double>(text).value_or(-1);
    if (text.find_first_of("eE") != std::string::npos || !(seconds >= 0 && seconds <= kLongestSeconds)) {
      refuse("invalid time {}; use seconds, such as 3 or 0.5", shown(text));
    }
    return Milliseconds(std::llround(seconds * 1000));
  });
}

}  // namespace systole::balancer
