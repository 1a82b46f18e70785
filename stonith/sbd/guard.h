// Guard: the target's side of shared-disk fencing. It reads this node's slots, obeys their messages, and
// feeds the watchdog only while it has a lease. docs/design/sbd.md gives the rules and their reasons.
//
//   waiting ──▶ guarding ──▶ retiring ──▶ ended        Any phase but the last may lead to doomed.
//
// It is made before the node, which may join the cluster only when the watchdog is armed.
#pragma once

#include "stonith/sbd/boot_record.h"
#include "stonith/sbd/own_slots.h"

namespace systole::stonith::sbd {

class Guard {
 public:
  struct Parts {
    Ports ports;
    Logger log;
    std::string name;         // Of this node; at most kLongestName bytes.
    std::string record_path;  // Below /run.
    std::vector<Disk*> disks;
    Resetter* resetter = nullptr;
    bool has_services = false;  // An earlier daemon may have left some running.
    bool starts_clean = false;  // SBD_STARTMODE=clean: after a boot, a person has to clear an order.
    Milliseconds pause{};       // ring_pause(): the others may need so long to give this node up.
    // The timeout of a timer that a daemon which fenced by the watchdog alone may have left running.
    Seconds former_timeout{};
  };
  enum class Leaving : std::uint8_t {
    kIdle,          // No service is active.
    kServicesStay,  // Some are, and are meant to be.
    kUnsafe,        // Some may be, and the others will want to fence this node.
  };
  static constexpr Seconds kRetiringMost{10};
  static constexpr Milliseconds kLastChance{400};  // Before the watchdog expires.

  explicit Guard(Parts parts);
  ~Guard();
  Guard(const Guard&) = delete;
  Guard& operator=(const Guard&) = delete;

  // `join` is called at most once, on a later turn, when the watchdog is armed. False: the daemon ends
  // instead.
  void start(std::function<bool()> join);
  // A probe sent at `sent` has proved that no other partition is fencing this node.
  void on_contact(Time sent);
  void set_pause(Milliseconds pause) { parts_.pause = pause; }  // A reload may change the ring's timers.
  void obey(const Mail& order);
  // `give_up` is called just before the watchdog expires. If it calls leave(kIdle), there is no reset.
  void on_last_chance(std::function<void()> give_up) { give_up_ = std::move(give_up); }
  void leave(Leaving how);

  bool is_retiring() const { return phase_ == Phase::kRetiring; }
  bool is_doomed() const { return phase_ == Phase::kDoomed; }
  bool gave_up() const { return gave_up_; }  // It has left at its last chance.
  bool found_services() const { return parts_.has_services; }
  std::string why_waiting() const;
  std::optional<WatchdogTimes> hardware() const { return hardware_; }  // While armed.
  std::optional<Timeouts> timeouts() const { return slots_.timeouts(); }
  std::vector<cib::fencing::SbdDisk> report() const;

 private:
  enum class Phase : std::uint8_t { kWaiting, kGuarding, kRetiring, kDoomed, kEnded };
  enum class Trust : std::uint8_t {
    kUnseen,     // Not read without an order since the boot, so an order in it may be old.
    kWipedLate,  // The same, and it has been cleared while the node ran.
    kProbation,  // A new order may have been wiped from it.
    kCounts,
  };
  struct Standing {
    Trust trust = Trust::kCounts;
    std::optional<Time> read_at{};      // The start of the last read that found no order.
    std::optional<Time> clear_since{};  // In probation: the end of the first such read.
    bool released = false;              // While retiring: no fencer finds the slot, and it has no order.
    Mail mail{};                        // As last logged.
    std::optional<Time> wiped_at{};     // By wipes_as_member(). Time::max() while it writes.
  };

  void tick();
  void on_sight(std::size_t disk, Time began, const Sight& sight);
  bool wipes(std::size_t disk, const Sight& sight);
  bool wipes_as_member(std::size_t disk, const Sight& sight);
  void raise_trust(std::size_t disk, const Sight& sight);
  void set_name(std::size_t disk, const Sight& sight);
  std::size_t count(const std::function<bool(std::size_t)>& wanted) const;  // Of the disks that count.
  bool disks_give_lease(Milliseconds hardware) const;
  void step();
  void try_to_arm();
  Result<void> arm(Seconds timeout);
  void fit_pretimeout(Seconds msgwait);
  void feed();
  void warn_of_reset();
  void disarm();
  Result<void> store_record(bool armed);

  Parts parts_;
  OwnSlots slots_;
  std::vector<Standing> standings_;
  Phase phase_ = Phase::kWaiting;
  bool first_since_boot_ = false;
  bool inherited_timer_ = false;  // An earlier daemon has left the watchdog running.
  bool gave_up_ = false;
  std::optional<WatchdogTimes> hardware_;
  std::optional<Time> contact_;
  Time fed_at_{}, next_attempt_{}, retiring_until_{};
  Time former_timer_ends_{};         // Until then the device is not opened.
  Time fenced_until_{};              // A fencer may still be waiting for the order that was cleared.
  std::optional<Timeouts> refused_;  // The hardware's timeout was too long for these.
  std::string problem_;              // Why the watchdog could not be armed.
  std::function<bool()> join_;
  std::function<void()> give_up_;
  Timers::Id timer_ = 0, last_chance_ = 0;
  bool starving_ = false;
};

}  // namespace systole::stonith::sbd
