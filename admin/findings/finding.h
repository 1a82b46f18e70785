// Finding: one thing that was looked at, with the cause and the remedy if it is not well. Health, a commit's
// warnings, the import, the console and the metrics all report these.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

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
    kStopWaiting
  };
  Kind kind = Kind::kCleanup;
  std::string object = {};  // A resource or a dropped change; may be empty.
  std::string node = {};
};

struct Finding {
  enum class Grade { kGood, kNote, kWrong };  // kNote: works, but a person should know.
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
    kTooManyFailures
  };

  Grade grade = Grade::kGood;
  std::string area;  // "ring", "quorum", "fencing", "resource" and so on.
  std::string text;
  std::string remedy;  // Empty when all is well.
  Kind kind = Kind::kOther;
  std::string object = {};  // The node, resource or constraint; may be empty.
  std::vector<Fix> fixes = {};

  std::string sentence() const { return remedy.empty() ? text : text + ". Remedy: " + remedy; }
  const char* grade_name() const {
    return grade == Grade::kGood ? "ok" : grade == Grade::kNote ? "note" : "wrong";
  }
  const char* kind_name() const {
    static constexpr const char* kNames[] = {"other",
                                             "unfenceable",
                                             "not-running",
                                             "no-primary",
                                             "blocked",
                                             "degraded",
                                             "missing-agent",
                                             "missing-secret",
                                             "dropped-change",
                                             "not-survived",
                                             "unmanaged",
                                             "standby",
                                             "move-constraint",
                                             "missing-colocation",
                                             "unsupported",
                                             "hidden",
                                             "unclean",
                                             "idle-constraint",
                                             "lone-real-server",
                                             "conf-not-loaded",
                                             "too-many-failures"};
    return kNames[static_cast<std::size_t>(kind)];
  }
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
