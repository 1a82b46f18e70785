#include "stonith/sbd/delivery.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "stonith/sbd/look.h"

namespace systole::stonith::sbd {
namespace {

class Courier : public std::enable_shared_from_this<Courier> {
 public:
  Courier(Timers& timers, Delivery delivery, std::function<void(Result<Seconds>)> done)
      : timers_(timers),
        delivery_(std::move(delivery)),
        done_(std::move(done)),
        disks_(delivery_.disks.size()) {}

  void begin() {
    timer_ = timers_.after(delivery_.patience, [self = shared_from_this()] { self->give_up(); });
    for (std::size_t disk = 0; disk < disks_.size(); ++disk) find(disk);
  }

 private:
  enum class Step : std::uint8_t { kNone, kFound, kWritten, kReadBack };
  struct Progress {
    Step reached = Step::kNone;
    bool busy = false;
    Sight sight{};
    std::string error{};
  };

  void find(std::size_t disk) {
    disks_[disk].busy = true;
    look(*delivery_.disks[disk], delivery_.target, {},
         [self = shared_from_this(), disk](const Result<Sight>& sight) {
           if (sight) self->disks_[disk].sight = *sight;
           self->ended(disk, Step::kFound, sight.and_then(std::bind_front(&Courier::check_slot, self)));
         });
  }

  void write(std::size_t disk, const Mail& mail) {
    Progress& progress = disks_[disk];
    progress.busy = true;
    const Header& header = progress.sight.header;
    delivery_.disks[disk]->write(header.mail_at(progress.sight.slot.value_or(0)), encode_mail(header, mail),
                                 [self = shared_from_this(), disk](const Result<void>& written) {
                                   self->ended(disk, Step::kWritten, written);
                                 });
  }

  void read_back(std::size_t disk) {
    disks_[disk].busy = true;
    look(*delivery_.disks[disk], delivery_.target, disks_[disk].sight.slot,
         [self = shared_from_this(), disk](const Result<Sight>& sight) {
           Result<void> found = sight.and_then(std::bind_front(&Courier::check_slot, self));
           if (found && !is_order(sight->mail.message))
             found = fail(Errc::kConflict, "the message was gone when it was read back");
           if (found) self->disks_[disk].sight = *sight;
           self->ended(disk, Step::kReadBack, found);
         });
  }

  Result<void> check_slot(const Sight& sight) const {
    if (delivery_.target.empty() || sight.can_be_fenced()) return {};
    if (!sight.slot) return fail(Errc::kNotFound, "{} has no slot on it", delivery_.target);
    return fail(Errc::kConflict,
                "the daemon of {} has stopped while services ran there, so nothing reads its slot",
                delivery_.target);
  }

  void ended(std::size_t disk, Step step, const Result<void>& result) {
    Progress& progress = disks_[disk];
    progress.busy = false;
    if (result) progress.reached = step;
    if (!result) progress.error = result.error().message;
    if (done_) go_on();
  }

  void go_on() {
    if (delivery_.wanted && !delivery_.wanted()) return finish(fail(Errc::kCancelled, "it was cancelled"));
    if (suffice(delivery_.mail ? Step::kReadBack : Step::kFound)) return finish(longest_msgwait());
    if (suffice(Step::kFound) && longest_msgwait() > delivery_.longest_msgwait) {
      return finish(fail(Errc::kInvalidConfig,
                         "the disks' msgwait of {} s does not fit into the device's timeout; raise "
                         "stonith-timeout",
                         longest_msgwait().count()));
    }
    // A target may clear a disk that has appeared late. If the read-back still finds the message, the writes
    // that it counts with have ended before that, and the target sees one of them during the disk's
    // probation. So a write that ends after the read-back has begun does not count.
    if (!reading_back_ && delivery_.mail && suffice(Step::kFound)) {
      reading_back_ = suffice(Step::kWritten);
      for (std::size_t disk = 0; disk < disks_.size(); ++disk) {
        const Progress& progress = disks_[disk];
        if (progress.busy || !progress.error.empty()) continue;
        if (progress.reached == Step::kFound) write(disk, *delivery_.mail);
        if (progress.reached == Step::kWritten && reading_back_) read_back(disk);
      }
    }
    if (std::ranges::none_of(disks_, &Progress::busy)) give_up();
  }

  // Whether enough disks have come so far. Two paths to one disk count once.
  bool suffice(Step step) const {
    std::set<std::string> distinct;
    std::size_t read_by_target = 0;
    for (std::size_t disk = 0; disk < disks_.size(); ++disk) {
      const std::string uuid = disks_[disk].sight.header.uuid_text();
      if (disks_[disk].reached < step) continue;
      if (!distinct.insert(uuid.empty() ? delivery_.disks[disk]->path() : uuid).second) continue;
      if (delivery_.targets_disks && std::ranges::count(*delivery_.targets_disks, uuid) != 0)
        ++read_by_target;
    }
    return is_majority(distinct.size(), disks_.size()) &&
           (!delivery_.targets_disks || is_majority(read_by_target, delivery_.targets_disks->size()));
  }

  Seconds longest_msgwait() const {
    Seconds longest{};
    for (const Progress& progress : disks_)
      if (progress.reached != Step::kNone) longest = std::max(longest, progress.sight.header.msgwait);
    return longest;
  }

  void give_up() {
    std::vector<std::string> reasons;
    for (std::size_t disk = 0; disk < disks_.size(); ++disk) {
      const Progress& progress = disks_[disk];
      if (progress.busy || !progress.error.empty())
        reasons.push_back(fmt::format("{}: {}", delivery_.disks[disk]->path(),
                                      progress.busy ? "it does not answer" : progress.error));
    }
    if (reasons.empty())
      reasons.emplace_back("the nodes' lists of disks differ, or name a disk twice; see crm cluster health");
    finish(fail(Errc::kIo, "no majority of the SBD disks {} ({})",
                delivery_.mail ? "has taken the message" : "can be used", fmt::join(reasons, "; ")));
  }

  void finish(Result<Seconds> result) {
    const auto keep = shared_from_this();
    timers_.cancel(timer_);
    if (const auto done = std::exchange(done_, nullptr)) done(std::move(result));
  }

  Timers& timers_;
  Delivery delivery_;
  std::function<void(Result<Seconds>)> done_;
  std::vector<Progress> disks_;
  bool reading_back_ = false;
  Timers::Id timer_ = 0;
};

}  // namespace

void deliver(Timers& timers, Delivery delivery, std::function<void(Result<Seconds>)> done) {
  std::make_shared<Courier>(timers, std::move(delivery), std::move(done))->begin();
}

}  // namespace systole::stonith::sbd
