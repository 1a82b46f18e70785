#include "cib/merge/majority_mark.h"

#include <fmt/format.h>

#include <array>
#include <tuple>

#include "base/text.h"

namespace systole::cib {
namespace {

constexpr const char* kEnoughWord = "enough";

std::string place_text(const MajorityMark::Place& place) {
  return fmt::format("{}.{}.{}", place.view.sequence, raw(place.view.representative), place.epoch);
}

// Removes it from the front of `text`, with the dot that follows.
std::optional<MajorityMark::Place> take_place(std::string_view& text) {
  std::array<std::uint64_t, 3> numbers{};
  for (std::uint64_t& number : numbers) {
    const auto read = take_number<std::uint64_t>(text);
    if (!read) return std::nullopt;
    number = *read;
    if (!text.empty()) text.remove_prefix(1);
  }
  return MajorityMark::Place{{numbers[0], NodeId{static_cast<std::uint32_t>(numbers[1])}}, numbers[2]};
}

}  // namespace

std::string MajorityMark::text() const { return place_text({view, epoch}) + backing_text(); }

std::string MajorityMark::backing_text() const {
  if (daemons == Daemons::kUncounted) return "";
  return "." + (daemons == Daemons::kFew ? place_text(backing) : kEnoughWord);
}

std::optional<MajorityMark> MajorityMark::parse(std::string_view text) {
  const auto place = take_place(text);
  if (!place) return std::nullopt;
  if (text == kEnoughWord) return MajorityMark{place->view, place->epoch, Daemons::kEnough};
  const auto earlier = take_place(text);
  return MajorityMark{place->view, place->epoch, earlier ? Daemons::kFew : Daemons::kUncounted,
                      earlier.value_or(Place{})};
}

std::strong_ordering MajorityMark::operator<=>(const MajorityMark& other) const {
  const auto rank = [](const MajorityMark& mark) {
    return std::tuple(mark.view, mark.backed(), mark.epoch, mark.daemons == Daemons::kUncounted,
                      mark.daemons);
  };
  return rank(*this) <=> rank(other);
}

}  // namespace systole::cib
