// The fencing plugins of cluster-glue that are installed, found by their files. The program
// systole-fence-glue runs them. Source: cluster-glue's README.external and stonith(8).
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/directories.h"
#include "base/ports.h"

namespace systole::lrmd {

constexpr std::string_view kGlueExternal = "external/";
constexpr const char* kGluePlugins = SYSTOLE_GLUE_PLUGIN_DIR "/";

// "NAME" or "external/NAME", with nothing that leaves a directory or looks like an option.
inline bool is_glue_name(std::string_view type) {
  if (type.starts_with(kGlueExternal)) type.remove_prefix(kGlueExternal.size());
  constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
  return !type.empty() && type[0] != '.' && type[0] != '-' && type.find_first_not_of(kPlain) == type.npos;
}

// cluster-glue ignores a script that group or others may write.
inline bool is_glue_plugin(const std::string& type, Files& files) {
  if (!is_glue_name(type) || type == "external" || type == "rhcs") return false;
  if (!type.starts_with(kGlueExternal))
    return files.status(kGluePlugins + ("stonith2/" + type) + ".so").has_value();
  const auto script = files.status(kGluePlugins + type);
  return script && !script->directory && (script->mode & 0111U) != 0 && (script->mode & 0022U) == 0;
}

// Sorted.
inline std::vector<std::string> glue_plugins(Files& files) {
  const auto names_in = [&](const char* directory) {
    return files.list(std::string(kGluePlugins) + directory).value_or(std::vector<std::string>{});
  };
  std::vector<std::string> types;
  for (const std::string& name : names_in("stonith2"))
    if (name.ends_with(".so")) types.push_back(name.substr(0, name.size() - 3));
  for (const std::string& name : names_in("external")) types.push_back(std::string(kGlueExternal) + name);
  std::erase_if(types, [&](const std::string& type) { return !is_glue_plugin(type, files); });
  std::sort(types.begin(), types.end());
  return types;
}

}  // namespace systole::lrmd
