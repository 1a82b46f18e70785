// DeviceRunner: runs single actions of fencing devices on this node. As many at a time as a device bears
// (pcmk_action_limit); an action that cuts or gives power does not wait behind a check of the device, which
// is set aside and run again. An answer that comes after its time never counts; the time begins when the
// agent is run, except for a query.
//
// Devices lock an account after a few failed logins, and then cannot fence. So after one of our plugins has
// reported a refused login, only a fencing and a person's question reach that device for kLoginPause, unless
// its parameters change. All else gets the refusal as its answer. But a BMC that restarts may refuse the
// right password. So the first pause is short if the same parameters have worked, and restore() has a few
// more logins. The members tell each other of refusals, because the device counts the logins of all.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "base/fence_plugin.h"
#include "base/lifetime.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/ports.h"
#include "lrmd/metadata.h"
#include "lrmd/secrets/secret_processes.h"
#include "stonith/devices/agent.h"
#include "stonith/messages.h"
#include "stonith/sbd/ports.h"

namespace systole::stonith {

class DeviceRunner {
 public:
  struct Answer {
    enum class Kind { kExited, kTimedOut, kFailed } kind = Kind::kFailed;
    int code = 0;        // Exit status, when kExited.
    std::string output;  // Standard output.
    std::string words;   // For a person, what went wrong: "ended with 1: no route to host".
    bool cut = false;    // The agent printed more than was kept.
    bool login_refused = false;  // Only our own plugins tell that.
    bool succeeded() const { return kind == Kind::kExited && code == 0; }
  };
  using Done = std::function<void(const Answer&)>;
  using Id = std::uint64_t;

  static constexpr std::chrono::hours kLoginPause{1};
  static constexpr std::chrono::minutes kFirstLoginPause{2};
  // One call of restore() lets a plugin repeat a refused command for so long.
  static constexpr Seconds kRestoreTry{20};

  DeviceRunner(Ports ports, Logger log, Paths paths, std::string node_name);
  ~DeviceRunner();

  void inherit(std::function<lrmd::Environment()> source) { inherited_ = std::move(source); }  // As Fencer's.
  void set_sbd(sbd::Sender* sender) { sbd_ = sender; }

  // `done` is called once, not from inside; never after cancel().
  Id run(const Device& device, const std::string& action, const std::string& target, Milliseconds timeout,
         Done done, const FenceTurns& turns = {});
  // The same for a question that must be answered soon: `timeout` includes the time it waits.
  Id query(const Device& device, const std::string& action, const std::string& target, Milliseconds timeout,
           Done done, bool by_person = false);
  // The same for what gives a node its power back after a fencing. It is set aside for any other fencing.
  Id restore(const Device& device, const std::string& action, const std::string& target, Milliseconds timeout,
             Done done);
  Id refuse(std::string why, Done done);      // Fails in the same way, without running anything.
  void cancel(Id id);                         // Ends its agent if it runs.
  bool has(const std::string& action) const;  // Running or waiting.

  void metadata(const std::string& type, std::function<void(Result<std::string>)> done);
  // Never fails: see AgentFacts::known.
  void facts(const Device& device, std::function<void(const AgentFacts&)> done);
  const AgentFacts& known_facts(const Device& device) const;  // As far as they are here already.

  // Whether the device has left a question for the power state unanswered for much longer than its last
  // answer took. It says so only once, until the device has answered again.
  bool take_silence(const std::string& device);

  void tell_logins(std::function<void(Login)> tell) { tell_login_ = std::move(tell); }
  // It counts only if this node has the same parameters for the device.
  void note_foreign_login(const Device& device, const Login& login, const std::string& member);

  // As Fencer has them.
  void allow_login(const std::string& device) { refusals_.erase(device); }
  void set_miswired(std::set<std::pair<std::string, std::string>> pairs) { miswired_ = std::move(pairs); }
  bool is_miswired(const std::string& node, const std::string& device) const {
    return miswired_.contains({node, device});
  }

 private:
  enum class Rank { kCheck, kQuery, kRestore, kAction };  // A higher one sets a lower one aside.
  struct Job {
    Id id = 0;
    Device device;
    std::string action, target;
    Done done;
    Rank rank = Rank::kAction;
    bool by_person = false;
    bool set_aside = false;
    Processes::Id process = 0;
    Timers::Id timer = 0, kill_timer = 0;
    Milliseconds timeout{};
    Time started{};
    FenceTurns turns{};
  };
  struct Pace {
    Duration answered{},
        unanswered{};  // The last reading of the power state, and the longest failed one since.
  };
  struct Refusal {
    std::map<std::string, std::string> parameters;
    Time at;
    std::string words;
    unsigned restores = 0, others = 0;  // The refused calls of restore(), and all other ones.
  };
  struct Acceptance {
    std::map<std::string, std::string> parameters;
    bool by_check = false;
  };
  using JobPtr = std::shared_ptr<Job>;
  struct Lane {
    std::deque<JobPtr> waiting;
    std::vector<JobPtr> running;
  };

  Id submit(Rank rank, const Device& device, const std::string& action, const std::string& target,
            Milliseconds timeout, Done done, bool by_person = false, const FenceTurns& turns = {});
  static void enqueue(Lane& lane, const JobPtr& job);
  void give_time(const JobPtr& job, Milliseconds time);
  void end_agent(const JobPtr& job);
  void next(const std::string& device);
  bool make_room(Lane& lane, const Job& job);
  void start(Lane& lane, const JobPtr& job);
  Duration login_pause(const Job& job, const Refusal& refusal);
  void start_sbd(const JobPtr& job);
  std::optional<Answer> standing_refusal(const Job& job);
  void note_login(const Job& job, const Answer& answer);
  void note_pace(const Job& job, bool answered);
  void ended(const JobPtr& job, const ProcessResult& result);
  void hide_secrets(const Device& device, ProcessResult& result) const;
  void answer(const JobPtr& job, const Answer& answer);
  void answer_later(const JobPtr& job, Answer answer);

  Ports ports_;
  Logger log_;
  Paths paths_;
  std::string node_name_;
  lrmd::SecretProcesses agents_;
  sbd::Sender* sbd_ = nullptr;
  std::function<void(Login)> tell_login_ = [](const Login&) {};
  std::function<lrmd::Environment()> inherited_ = [] { return lrmd::Environment(); };
  // By AgentProgram::plugin: a cache holds one answer for each program, and the adapter has many.
  std::map<std::string, lrmd::MetadataCache> metadata_;
  std::map<std::string, AgentFacts> facts_;  // By type.
  std::map<std::string, Lane> lanes_;        // By device.
  std::map<std::string, Pace> paces_;        // By device.
  std::map<std::string, std::map<std::string, Refusal>> refusals_;        // By device, then by login_place().
  std::map<std::string, std::map<std::string, Acceptance>> acceptances_;  // Likewise.
  std::map<Id, JobPtr> jobs_;
  std::set<std::pair<std::string, std::string>> miswired_;
  Id last_ = 0;
  Lifetime alive_;
};

}  // namespace systole::stonith
