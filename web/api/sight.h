// Sight: the cluster as one user may see it.
//
// The scheduler invents states and plans if it is given a part of a CIB. So everything is worked out on
// whole(), and what the user's ACLs hide is then taken out of the result.
#pragma once

#include <set>
#include "admin/findings/finding.h"
#include "admin/session/session.h"
#include "cib/acl/rights.h"
#include "pengine/analysis/cluster_status.h"
#include "web/http/route.h"

namespace systole::web {

class Sight {
 public:
  static constexpr const char* kHidden = "(hidden)";

  // `cluster` acts as `who`.
  static Result<Sight> read(cli::Session& cluster, const ipc::Identity& who, const Connect& connect,
                            bool ring = false);

  const cli::ClusterInfo& info() const { return info_; }
  const cib::Document& whole() const { return whole_; }
  const cib::Document& readable() const { return part_ ? *part_ : whole_; }

  bool restricted() const { return part_.has_value(); }
  bool sees_states() const { return sees_states_; }  // Otherwise nothing is predicted either.
  // The primitives whose definitions are readable, but not their states.
  const std::set<std::string>& unknown() const { return unknown_; }

  // Of a resource, an instance, a constraint, a rule or a ticket. The unknown ones count as hidden.
  bool hides(const std::string& id) const;
  // For a word of the user's: it is compared with names only, never with hidden values.
  bool is_hidden_name(std::string_view word) const;
  // Whether a sentence may tell of something hidden. It errs on the side of yes.
  bool is_revealing(std::string_view text) const;
  bool hides_vrrp_reasons() const;  // Why a node is in FAULT, in the words of a tracker's script.
  std::string told(std::string text) const { return is_revealing(text) ? kHidden : std::move(text); }

  pengine::ClusterStatus shown(pengine::ClusterStatus status) const;
  cli::Findings shown(cli::Findings findings) const;

  // For the checks that are given whole().
  cli::ClusterInfo unrestricted_info() const;

 private:
  Sight(cli::ClusterInfo info, cib::Document whole) : info_(std::move(info)), whole_(std::move(whole)) {}

  void restrict_to(const cib::acl::Permissions& permissions);
  void note_definition(const cib::acl::Rights& rights, pugi::xml_node element,
                       const std::set<std::string>& readable_ids);
  void note_states(const cib::acl::Rights& rights);
  void prune(std::vector<pengine::ResourceStatus>& resources) const;

  cli::ClusterInfo info_;
  cib::Document whole_;
  std::optional<cib::Document> part_;
  bool sees_states_ = true;
  std::set<std::string, std::less<>> visible_, hidden_;  // Names; none is in both.
  std::set<std::string> unknown_, hidden_texts_;
  std::size_t longest_hidden_ = 0;
};

}  // namespace systole::web
