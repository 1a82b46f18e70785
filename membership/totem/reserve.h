// Reserve: keeps ring sequences stored ahead of their use, so that the ring does not wait for the disk: it
// writes again when half of what it keeps ahead is used. Who is asked to follow a ring that is far ahead,
// such as that of a node that begins a new life, knows so before it has to, and has it written meanwhile.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "membership/membership.h"
#include "membership/totem/life.h"

namespace systole::membership {

enum class Stored {
  kYes,   // No later life will use that sequence again.
  kSoon,  // It is being written.
  kNo,    // The disk refuses, or has not answered for long.
};

class Reserve {
 public:
  // Runs `work` where it holds up nobody, then `then` on the caller's loop.
  using Aside = std::function<void(std::function<void()> work, std::function<void()> then)>;
  static constexpr Seconds kPatience{60};        // With a disk that does not answer.
  static constexpr Milliseconds kTryAgain{900};  // After it has refused.
  static constexpr Seconds kTellAgain{60};

  // `answered` is called when a write is over. `aside` empty: writes hold up who asks, and kSoon is never
  // said.
  Reserve(RingState state, const Clock& clock, Logger log, Aside aside, std::function<void()> answered);
  ~Reserve() { alive_.end(); }
  Reserve(const Reserve&) = delete;
  Reserve& operator=(const Reserve&) = delete;

  Stored ask(std::uint64_t sequence);
  void set_lead(Lead lead);
  // The last write of this life: RingState::surpass(). A failure is logged. Nothing may be asked afterwards.
  void surpass(Incarnation other, std::function<void()> done);

 private:
  bool lacks() const;
  void write();
  void written(const RingState& state, const Result<void>& outcome);

  RingState state_;  // The disk has at least its sequences.
  const Clock& clock_;
  Logger log_;
  Aside aside_;
  std::function<void()> answered_;
  std::uint64_t wanted_;                            // The greatest sequence asked for.
  std::optional<Time> writing_since_, refused_at_;  // The latter until it takes one.
  std::optional<Time> told_at_;                     // That it is refused.
  Lead lead_ = Lead::kUsual;
  bool surpassed_ = false;  // A further write would bring the old incarnation back.
  Lifetime alive_;
};

}  // namespace systole::membership
