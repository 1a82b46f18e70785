// Finding: one thing that was looked at, with the cause and the remedy if it is not well. Health, a commit's
// warnings, the import, the console and the metrics all report these.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"

namespace systole::cli {

// A step of a remedy that a program can offer to take.
struct Fix {
  enum class Kind {
    kConfirmOff,
    kStart,
    kEdit,
    kCleanup,
    kRefresh,
    kOnline,
    kEndMaintenance,
    kManage,
    kClearMove,
    kReapply,
    kDismiss,
    kEnableFencing,
    kAddDevice,
    kAllowResources,
    kStopWaiting,
    kSetExpectedVotes,
    kStartWithout,
    kResumeRoll,
    kAbandonRoll,
    kExplain
  };
  Kind kind = Kind::kCleanup;
  std::string object = {};  // A resource or a dropped change; may be empty.
  std::string node = {};
  unsigned votes = 0;                   // Of kSetExpectedVotes.
  std::vector<std::string> nodes = {};  // Of kStartWithout.
};

struct Finding {
  enum class Grade { kGood, kNote, kWrong };  // kNote: works, but a person should know.
  // docs/reference/findings.md has each. No finding of health that is wrong has the kind kOther.
  enum class Kind {
    kOther,
    kUnfenceable,
    kNotRunning,
    kNoPrimary,
    kBlocked,
    kDegraded,
    kMissingAgent,
    kMissingSecret,
    kDroppedChange,
    kSetAside,
    kNotSurvived,
    kUnmanaged,
    kStandby,
    kMoveConstraint,
    kMissingColocation,
    kUnsupported,
    kHidden,
    kUnclean,
    kIdleConstraint,
    kLoneRealServer,
    kConfNotLoaded,
    kTooManyFailures,
    kNoTakeover,
    kWritesWait,
    kReplication,
    kArchive,
    kUpkeep,
    kPostgresqlOldAgent,
    kCrashLoop,
    kRanTwice,
    kUnmonitored,
    kCertificate,
    kKeptOff,
    kStuckAction,
    kWorkUndone,
    kRefusedCall,
    kLacksRights,
    kVrrpFault,
    kOutdatedImport,
    kNoMembership,
    kNoDc,
    kNotSynchronised,
    kSlowToken,
    kNodeAbsent,
    kNodeSick,
    kConfDiffers,
    kNoQuorum,
    kQuorumDevice,
    kNoDeviceVote,
    kLoopbackAddress,
    kLinkDown,
    kPoorLink,
    kClockDiffers,
    kFencingDisabled,
    kNoFencingDevice,
    kFencingFailed,
    kDeviceFailed,
    kMiswired,
    kSbd,
    kBadOption,
    kDiskFull,
    kBadFile,
    kRemoteKey,
    kOutdatedDaemon,
    kDaemonWarning,
    kHostUnchecked,
    kLockManager,
    kRoll,
    kRestart,
    kDrill,
    kBadUpdate,
    kStartHeld,
    kPowerOn,
    kNotReady,
    kFileDiffers,
    kEmptiesReplicas,
    kNoRoute,
    kUnknown,
    kBusy
  };
  // kHost: it is found on one host, and each host may have its own. kCluster: all members of a partition find
  // the same.
  enum class Scope { kCluster, kHost };

  Grade grade = Grade::kGood;
  std::string area;  // "ring", "quorum", "fencing", "resource" and so on.
  std::string text;
  std::string remedy;  // Empty when all is well.
  Kind kind = Kind::kOther;
  std::string object = {};  // The node, resource, constraint, link or file; may be empty.
  std::vector<Fix> fixes = {};
  std::optional<WallTime> since = {};  // When it began, if the cluster has recorded that.
  // For folding long lists: findings of one grade and kind with the same `cause` can be shown as one, and
  // `group` stands for their objects that are in it. Both may be empty.
  std::string cause = {};
  std::string group = {};
  // The identity() of the finding that alone explains this one. Empty: this one has a cause of its own.
  std::string follows = {};
  std::optional<Scope> own_scope = {};  // Where its area and kind would suggest the other.
  std::string node = {};                // Of Scope::kHost: that host.
  // Since a daemon has found it; nothing: it was found just now. `text` then begins with host_prefix().
  std::optional<Seconds> age = {};

  std::string host_prefix() const { return node.empty() || !age ? "" : "on " + node + ": "; }
  // "AREA/KIND/OBJECT". It stays the same while a problem lasts, whatever happens to the text. Findings that
  // share it are parts of one problem, such as a resource that is kept off two nodes.
  std::string identity() const;
  Scope scope() const;
  std::string sentence() const { return remedy.empty() ? text : text + ". Remedy: " + remedy; }
  const char* grade_name() const {
    return grade == Grade::kGood ? "ok" : grade == Grade::kNote ? "note" : "wrong";
  }
  const char* kind_name() const;
  static std::optional<Kind> kind_named(std::string_view name);
  const char* scope_name() const { return scope() == Scope::kHost ? "host" : "cluster"; }
};
using Findings = std::vector<Finding>;

inline bool has_finding(const Findings& findings, Finding::Kind kind, const std::string& object) {
  return std::ranges::any_of(findings,
                             [&](const Finding& each) { return each.kind == kind && each.object == object; });
}
inline void append(Findings& findings, const Findings& more) {
  findings.insert(findings.end(), more.begin(), more.end());
}

}  // namespace systole::cli
