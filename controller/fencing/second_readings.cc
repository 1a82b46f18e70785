#include "controller/fencing/second_readings.h"

#include <algorithm>

namespace systole::controller {
namespace {

using SurveyReading = ipc::FenceCheck::Reading;

// Many hosts cannot reach their own BMC, and need not. So a member's reading of its own power is repeated
// only if it was refused within this time.
constexpr Milliseconds kQuickRefusal{2000};

// Calls `visit` with the target, the device and the reading, for each reading of one member.
template <typename Visit>
void for_each_reading(const ipc::FenceCheck& check, Visit visit) {
  for (const ipc::FenceCheck::Target& target : check.targets())
    for (const ipc::FenceCheck::Level& level : target.levels())
      for (const ipc::FenceCheck::Device& device : level.devices())
        for (const SurveyReading& reading : device.readings()) visit(target.node(), device.id(), reading);
}

struct SecondRound : std::enable_shared_from_this<SecondRound> {
  SecondRound(MemberPoll& members, const Clock& own_clock) : poll(members), clock(own_clock) {}

  // Has the first member from `index` on read again that needs to.
  void go_on(std::size_t index) {
    for (; index < answers.size(); ++index) {
      const std::string& member = answers[index].summary.node();
      const std::set<std::string> devices = devices_to_read_again(answers, member);
      // A caller that wants its answer soon has left no time for a second reading.
      if (devices.empty() || end - clock.now() < 2 * Milliseconds(request.fence().timeout_ms())) continue;
      ipc::Request again = request;
      again.mutable_fence()->set_only_member(member);
      again.mutable_fence()->mutable_only_devices()->Assign(devices.begin(), devices.end());
      return poll.ask(again, end - clock.now(),
                      [self = shared_from_this(), index](const Result<MemberPoll::Answers>& second) {
                        if (second) self->take(self->answers[index], *second);
                        self->go_on(index + 1);
                      });
    }
    done(answers);
  }

  static void take(MemberPoll::Answer& first, const MemberPoll::Answers& second) {
    for (const MemberPoll::Answer& each : second)
      if (each.summary.node() == first.summary.node())
        replace_failed_readings(*first.response.mutable_fence_check(), each.response.fence_check());
  }

  MemberPoll& poll;
  const Clock& clock;
  ipc::Request request;
  Time end;
  MemberPoll::Answers answers;
  std::function<void(const Result<MemberPoll::Answers>&)> done;
};

}  // namespace

std::set<std::string> devices_to_read_again(const MemberPoll::Answers& answers, const std::string& member) {
  std::set<std::string> failed, working;
  for (const MemberPoll::Answer& answer : answers) {
    const bool own = answer.summary.node() == member;
    for_each_reading(answer.response.fence_check(),
                     [&](const std::string& target, const std::string& device, const SurveyReading& reading) {
                       if (reading.state() != SurveyReading::FAILED)
                         working.insert(device);
                       else if (own && (target != member || Milliseconds(reading.took_ms()) < kQuickRefusal))
                         failed.insert(device);
                     });
  }
  // A device that nobody could read may have refused the password, and is spared further logins.
  std::erase_if(failed, [&](const std::string& device) { return !working.contains(device); });
  return failed;
}

void replace_failed_readings(ipc::FenceCheck& first, const ipc::FenceCheck& again) {
  std::map<std::pair<std::string, std::string>, SurveyReading> newer;
  for_each_reading(again, [&](const std::string& target, const std::string& device,
                              const SurveyReading& reading) { newer[{target, device}] = reading; });
  for (ipc::FenceCheck::Target& target : *first.mutable_targets()) {
    for (ipc::FenceCheck::Level& level : *target.mutable_levels()) {
      for (ipc::FenceCheck::Device& device : *level.mutable_devices()) {
        const auto found = newer.find({target.node(), device.id()});
        for (SurveyReading& reading : *device.mutable_readings())
          if (found != newer.end() && reading.state() == SurveyReading::FAILED) reading = found->second;
      }
    }
  }
}

void survey_devices(MemberPoll& poll, const Clock& clock, const ipc::Request& request, Duration time,
                    std::function<void(const Result<MemberPoll::Answers>&)> done) {
  const auto round = std::make_shared<SecondRound>(poll, clock);
  round->request = request;
  round->end = clock.now() + time;
  round->done = std::move(done);
  poll.ask(request, time, [round](const Result<MemberPoll::Answers>& answers) {
    if (!answers) return round->done(answers);
    round->answers = *answers;
    round->go_on(0);
  });
}

}  // namespace systole::controller
