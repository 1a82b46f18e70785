#include "agents/ocf.h"

#include <cstdio>
#include <cstdlib>
#include "base/text.h"

namespace systole::agents {
namespace {

void line(std::string_view prefix, std::string_view text) {
  const std::string whole = fmt::format("{}{}\n", prefix, text);
  std::fwrite(whole.data(), 1, whole.size(), stderr);
}

}  // namespace

std::string parameter(const char* name, std::string_view otherwise) {
  const char* value = std::getenv(fmt::format("OCF_RESKEY_{}", name).c_str());
  return value != nullptr && *value != '\0' ? std::string(value) : std::string(otherwise);
}

bool boolean_parameter(const char* name, bool otherwise) {
  const std::string value = lower_case(parameter(name));
  if (value.empty()) return otherwise;
  return value == "yes" || value == "true" || value == "1" || value == "on" || value == "y" || value == "t" ||
         value == "ja";
}

unsigned number_parameter(const char* name, unsigned otherwise, unsigned most) {
  const auto number = number_from<unsigned>(parameter(name));
  return number && *number <= most ? *number : otherwise;
}

Result<void> check_boolean_parameter(const char* name) {
  if (boolean_parameter(name, true)) return {};
  const std::string value = lower_case(parameter(name));
  for (const char* word : {"no", "false", "0", "off", "n", "f", "nein"})
    if (value == word) return {};
  return fail(Errc::kInvalidArgument, "the parameter {}: '{}' is neither true nor false", name,
              parameter(name));
}

Result<void> check_number_parameter(const char* name, unsigned most) {
  const std::string value = parameter(name, "0");
  if (const auto number = number_from<unsigned>(value); number && *number <= most) return {};
  return fail(Errc::kInvalidArgument, "the parameter {}: '{}' is not a number from 0 to {}", name, value,
              most);
}

// The name comes first: once its clone is deleted, an instance is stopped without the clone's meta
// attributes.
std::optional<unsigned> unique_instance() {
  const char* variable = std::getenv("OCF_RESOURCE_INSTANCE");
  const std::string_view name = variable != nullptr ? variable : "";
  if (const std::size_t colon = name.rfind(':'); colon != std::string_view::npos)
    return number_from<unsigned>(name.substr(colon + 1));
  if (!boolean_parameter("CRM_meta_globally_unique", false)) return std::nullopt;
  return number_from<unsigned>(parameter("CRM_meta_clone"));
}

std::string state_directory() {
  const char* directory = std::getenv("HA_RSCTMP");
  return directory != nullptr && *directory != '\0' ? directory : "/run/resource-agents";
}

void say(std::string_view text) { line("", text); }
void exit_reason(std::string_view text) { line("ocf-exit-reason:", text); }

}  // namespace systole::agents
