// One import in progress: its input, the two texts that it writes, and its reports. Readers of all formats
// throw balancer::Refusal for a syntax error; import_files() turns that into an Error.
#pragma once

#include <algorithm>
#include <set>

#include "balancer/config/values.h"
#include "importers/import.h"
#include "importers/output/corosync_conf.h"
#include "importers/output/crm_text.h"

namespace systole::importers {

using balancer::at;
using balancer::refuse;
using balancer::shown;

class Translation {
 public:
  Translation(const Request& request, const balancer::System& system) : request_(request), system_(system) {}

  const Request& request() const { return request_; }
  const balancer::System& system() const { return system_; }
  CrmText& crm() { return crm_; }
  Membership& membership() { return membership_; }
  const std::vector<Node>& nodes() const { return membership_.nodes; }

  std::string read(const std::string& path) const;
  std::string absolute(const std::string& path) const;
  // Sets the nodes that the files name. --nodes gives them addresses, or adds others.
  void set_nodes(std::vector<Node> found);

  // For files without a fencing device. Returns false if the cluster has fencing, which then stays on.
  bool switch_fencing_off(const std::string& place);

  void set_healthy_value(const std::string& attribute, const std::string& value) {
    healthy_attributes_[attribute] = value;
  }

  template <typename... Args>
  void error(const std::string& place, fmt::format_string<Args...> format, Args&&... args) {
    report({Report::Kind::kError, place, fmt::format(format, std::forward<Args>(args)...)});
  }
  template <typename... Args>
  void warn(const std::string& place, fmt::format_string<Args...> format, Args&&... args) {
    report({Report::Kind::kWarning, place, fmt::format(format, std::forward<Args>(args)...)});
  }
  template <typename... Args>
  void note(const std::string& place, fmt::format_string<Args...> format, Args&&... args) {
    report({Report::Kind::kNote, place, fmt::format(format, std::forward<Args>(args)...)});
  }
  // Reports a message of balancer/config, which starts with its place.
  void relay(Report::Kind kind, const std::string& message);
  // For a refusal that they may explain. Each is on a new line.
  std::string first_warnings() const;

  Imported finish();

 private:
  void report(Report item);
  std::vector<Report> reports_by_line() const;

  const Request& request_;
  const balancer::System& system_;
  CrmText crm_;
  Membership membership_;
  std::set<Report> reports_;
  std::map<std::string, std::string> healthy_attributes_;
  bool needs_present_fencing_ = false;
};

bool is_host_name(std::string_view text);
const Node* find_node(const std::vector<Node>& nodes, std::string_view name);  // In any letter case.
// With ASCII spaces for no-break spaces and their like, and without zero-width characters.
std::string plain_value(std::string_view value);
std::string directory_of(const std::string& path);  // With the final slash; empty if there is none.
std::string base_name(const std::string& path);

}  // namespace systole::importers
