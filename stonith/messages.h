// What fencers say to each other, in total order, and its byte form. Bounded: what is longer is cut when
// written and refused when read.
#pragma once

#include <compare>
#include <variant>

#include "stonith/fencer.h"

namespace systole::stonith {

// A request's name: the fencer's life that asked, and a number of its own.
struct RequestId {
  NodeLife origin;
  std::uint64_t number = 0;
  auto operator<=>(const RequestId&) const = default;
};

// The origin asks `executor` to carry the request out. Sent again after each view change while it is open,
// and with a greater attempt when the executor before has failed or left. It is good for the view that it was
// written in alone: the ring may carry it into the next one, where the origin has judged anew since.
struct Order {
  RequestId id;
  RingId view;
  std::uint32_t attempt = 1;
  NodeId executor{};
  Milliseconds budget{0};  // For this attempt.
  Request request;
  std::vector<std::string> already_failed;  // Reasons, of attempts before; for the outcome.
  // So many successes of this view its origin had heard of. One that came since may have done it already.
  std::uint32_t successes = 0;
};
// The executor could not. The origin looks for another.
struct Failed {
  RequestId id;
  std::uint32_t attempt = 0;
  std::string reason;
};
// The end of a request. The first one in the order counts.
struct Ended {
  RequestId id;
  Outcome outcome;
};
// An administrator says that the node is off.
struct Confirmed {
  RequestId id;
  Outcome outcome;
};
struct HistoryPage {
  std::vector<Ended> entries;
};
// What Failed, Ended and HistoryPage have no room for; it is sent before them. Older versions ignore it.
struct Details {
  struct Entry {
    RequestId id;
    std::vector<Attempt> attempts;  // Added to those that are known.
    bool called_off = false;
    bool never_ordered = false;  // No device has heard of the request.
  };
  std::vector<Entry> entries;  // Those that do not fit into 60 KiB are left out.
};
// A request waits, for at most `time` from now. It is only shown, and older versions ignore it.
// Wait::kNone: it is withdrawn.
struct Waiting {
  RequestId id;
  RingId view;
  Request request;
  Wait wait = Wait::kNone;
  Milliseconds time{0};
};
// From the order to a level's devices until the power was off.
struct Timing {
  WallTime completed{};
  std::string target;
  std::string devices;  // Outcome::device
  Milliseconds took{0};
  auto operator<=>(const Timing&) const = default;
};
// Older versions ignore it.
struct Timings {
  std::vector<Timing> entries;
};
// What Order, Waiting, Ended and Confirmed have no room for; it is sent before each.
struct Background {
  RequestId id;
  std::string origin;  // Request::origin
  FenceCause cause;
  FenceRequester requester;
  bool withdrawn = false;
  std::string first_level{};  // Request::first_level
  bool operator==(const Background&) const = default;
};
// A device has switched a node off for a reboot, and is to switch it on again.
struct Debt {
  // The last two say that it is open, and that the sender pays it, or would if no other member does.
  enum class State : std::uint8_t { kClosed, kOpen, kAtWork, kClaimed };
  RequestId id;  // Its own.
  std::string target{}, device{};
  std::string origin{};  // Request::origin
  NodeLife life{};       // Request::life
  Milliseconds timeout{0}, age{0};
  bool only_feed = false;  // The node cannot run while the device is off.
  State state = State::kOpen;
};
// See requests/owed_power.h. Older versions ignore it.
struct Debts {
  RingId view;
  std::vector<Debt> debts;
  std::vector<std::pair<std::string, Milliseconds>> kept_off;  // A node, and how long ago that was decided.
};
// A device has refused the sender's login, or has accepted it after a refusal. Older versions ignore it.
struct Login {
  std::string device;
  std::string place;             // The node, if the device stands for a BMC for each.
  std::uint64_t parameters = 0;  // A digest.
  bool refused = false;
  std::string words{};
};
// An extension of a newer version.
struct Unknown {};
using Message = std::variant<Order, Failed, Ended, Confirmed, HistoryPage, Details, Waiting, Timings,
                             Background, Debts, Login, Unknown>;

constexpr std::size_t kMostAttempts = 32;  // Of one outcome.

constexpr std::size_t kMostHistory = 500;
constexpr std::size_t kMostTimings = 100;
constexpr std::size_t kMostDebts = 256;

// The request that a message is about. Null for the kinds that have none, or several.
struct Subject {
  RequestId id;
  Request* request = nullptr;
  Outcome* outcome = nullptr;  // Of Ended and Confirmed.
};
Subject subject_of(Message& message);
std::optional<Background> background_of(const Subject& subject);  // Nothing if its cause is not known.

Bytes encode(const Message& message);
Result<Message> decode(ByteView bytes);  // kParse.

}  // namespace systole::stonith
