// The readings of `crm fencing check`. All members ask at once, which is quick, but a device that allows only
// one session then refuses most of them. So each member that has failed at a device which another one could
// read asks it again, alone.
#pragma once

#include "controller/fencing/member_poll.h"

namespace systole::controller {

// The devices that `member` should read again. Pure.
std::set<std::string> devices_to_read_again(const MemberPoll::Answers& answers, const std::string& member);
// Puts the readings of `again` in the place of the failed ones in `first`. Pure.
void replace_failed_readings(ipc::FenceCheck& first, const ipc::FenceCheck& again);

// Puts `request`, a CHECK, to all members. `done` is called within `time`.
void survey_devices(MemberPoll& poll, const Clock& clock, const ipc::Request& request, Duration time,
                    std::function<void(const Result<MemberPoll::Answers>&)> done);

}  // namespace systole::controller
