// What `crm cluster drill` keeps in the CIB: one private attribute of the member on which it runs. It keeps
// rolls and other drills out, and tells the availability record which failure is caused on purpose. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cib/document.h"

namespace systole::cib::drill {

inline constexpr const char* kAttribute = "systole-drill";

enum class Failure : std::uint8_t { kKill, kFence, kCut };
const char* name_of(Failure failure);  // "kill"
std::optional<Failure> failure_named(std::string_view name);

// How far one failure has got.
struct Report {
  enum class Stage : std::uint8_t { kBegan, kPassed, kFailed };
  std::uint64_t id = 0;  // It differs from that of the failure before.
  Failure failure = Failure::kKill;
  std::string node = {};      // On which the failure is caused.
  std::string resource = {};  // Of a kill.
  Stage stage = Stage::kBegan;
  std::string result = {};  // What was measured, or what went wrong.

  bool operator==(const Report&) const = default;
  std::string text() const;
  static std::optional<Report> from(std::string_view text);
};

struct Hold {
  std::string node;
  std::int64_t until = 0;  // Unix time.
  std::optional<Report> report = {};
};
// The value begins with the time, which is all that release 0.3.0 reads and writes.
std::string attribute_value(std::int64_t until, const std::optional<Report>& report);
// The hold that ends last, even if it has ended. No drill runs on a remote node, so its attribute is ignored.
std::optional<Hold> read(const Document& document);

}  // namespace systole::cib::drill
