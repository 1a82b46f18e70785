// One node attribute or cluster property, by its place and its name. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

namespace systole::pengine {

inline constexpr std::string_view kPromotionScore = "master-";  // The resource's id follows.

struct NamedValue {
  enum class Place : std::uint8_t { kTransient, kPermanent, kUtilization, kProperty };
  Place place = Place::kTransient;
  std::string node;  // Empty for a property.
  std::string name;

  auto operator<=>(const NamedValue&) const = default;
  bool in_configuration() const { return place != Place::kTransient; }
  // Its key in the record of agents' state.
  std::string key() const {
    if (place == Place::kProperty) return "property/" + name;
    return "node/" + node + (place == Place::kUtilization ? "/utilization/" : "/attribute/") + name;
  }
  std::string description() const {
    if (place == Place::kProperty) return "the property " + name;
    const char* kind = place == Place::kUtilization ? "the utilization "
                       : place == Place::kPermanent ? "the permanent attribute "
                                                    : "the attribute ";
    return kind + name + " of " + node;
  }
};

}  // namespace systole::pengine
