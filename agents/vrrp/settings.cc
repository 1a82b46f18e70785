#include "agents/vrrp/settings.h"

#include "base/text.h"

namespace systole::agents::vrrp {
namespace {

constexpr double kShortestInterval = 0.01, kLongestInterval = 255;

bool is_attribute_name(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, [](char letter) {
    return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '-' || letter == '_' ||
           letter == '.';
  });
}

}  // namespace

std::string variable_in(const Environment& environment, std::string_view name) {
  for (const std::string& entry : environment)
    if (entry.size() > name.size() && entry.starts_with(name) && entry[name.size()] == '=')
      return entry.substr(name.size() + 1);
  return "";
}

Result<Settings> settings_in(const Environment& environment) {
  const auto given = [&](const char* name) {
    return variable_in(environment, "OCF_RESKEY_" + std::string(name));
  };
  const auto refuse = [&](const char* name, std::string_view wanted) {
    return fail(Errc::kInvalidConfig, "the parameter {}: '{}' is not {}", name, given(name), wanted);
  };
  Settings settings;
  settings.name = given("name");
  if (!is_attribute_name(settings.name)) return refuse("name", "made of letters, digits, '-', '_' and '.'");
  settings.interfaces = split(given("interfaces"));
  settings.fault_attributes = split(given("fault_attributes"));

  int version = 2;
  for (const auto& [name, value, least, most] :
       {std::tuple("priority", &settings.priority, 1, 255), std::tuple("version", &version, 2, 3),
        std::tuple("down_timer_adverts", &settings.missed_adverts, 1, 100)}) {
    if (!given(name).empty()) *value = number_from<int>(given(name)).value_or(0);
    if (*value < least || *value > most)
      return refuse(name, fmt::format("a number from {} to {}", least, most));
  }
  if (!given("advert_int").empty()) {
    const double seconds = number_from<double>(given("advert_int")).value_or(0);
    const bool fits = seconds >= kShortestInterval && seconds <= kLongestInterval;
    if (!fits) return refuse("advert_int", "a number of seconds from 0.01 to 255");
    settings.interval = std::chrono::round<Milliseconds>(std::chrono::duration<double>(seconds));
  }
  if (version == 3) settings.skew_unit = settings.interval;

  for (const std::string& entry : split(given("weight_attributes"))) {
    const std::size_t equals = entry.find('=');
    std::optional<int>& weight = settings.weights[entry.substr(0, equals)];
    if (equals == std::string::npos) continue;
    const auto number = number_from<std::int16_t>(std::string_view(entry).substr(equals + 1));
    if (!number || equals == 0) return refuse("weight_attributes", "a list of NAME or NAME=WEIGHT");
    weight = weight.value_or(0) + *number;
  }
  return settings;
}

}  // namespace systole::agents::vrrp
