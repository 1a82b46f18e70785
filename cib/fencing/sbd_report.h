// What each node says about its SBD disks in the CIB's status section, and the device type that writes to
// them (docs/design/sbd.md). Pure.
#pragma once

#include <optional>
#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"

namespace systole::cib::fencing {

constexpr std::string_view kSbdAgent = "sbd";  // Built in.
extern const std::string_view kSbdMetadata;
constexpr Seconds kSbdDeliveryTime{2};  // The device's timeout must exceed msgwait by this.
// These agents write to the same disks, and wait for msgwait whatever the membership does.
constexpr bool is_foreign_sbd_agent(std::string_view type) {
  return type == "fence_sbd" || type == "external/sbd";
}

struct SbdDisk {
  enum class State : std::uint8_t {
    kGood,
    kUnread,     // The first read has not ended.
    kFailed,     // See `problem`.
    kNoSlot,     // A fencer finds no slot of this node.
    kMessage,    // The slot has an order.
    kProbation,  // It works, and does not count yet.
  };
  std::string path;
  State state = State::kUnread;
  std::string problem{};
  std::string uuid{};  // These three are as last read.
  Seconds watchdog{}, msgwait{};
  bool operator==(const SbdDisk&) const = default;

  const char* state_name() const;
  std::string state_text() const;  // For a person.
};

struct SbdReport {
  enum class Reader : std::uint8_t { kNobody, kSystole, kSbd };  // Of the node's slots.
  // With Reader::kSystole: whether the node outlives the loss of its disks, or why not.
  enum class Survival : std::uint8_t { kSurvives, kShortTimeouts, kForeignDevice };
  Reader reader = Reader::kNobody;
  Survival survival = Survival::kSurvives;
  Seconds needed_msgwait{};  // With Reader::kSystole: the least that would do with the present timers.
  std::vector<SbdDisk> disks{};
  bool operator==(const SbdReport&) const = default;

  const char* reader_name() const;
};

// A private transient attribute. It is set where the daemon reads the slots, and elsewhere while the CIB has
// a device of the type kSbdAgent. Release 0.3.0 sets none.
constexpr const char* kSbdAttribute = "#sbd";

std::string sbd_report_text(const SbdReport& report);
std::optional<SbdReport> parse_sbd_report(std::string_view text);  // Nothing if it is damaged or newer.
std::optional<SbdReport> sbd_report_of(pugi::xml_node node_state);

}  // namespace systole::cib::fencing
