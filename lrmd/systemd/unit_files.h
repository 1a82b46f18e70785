// Names and files of systemd units. Reads the unit directories only, so it needs no privileges and no D-Bus.
//
// Source: systemd.unit(5), "Unit File Load Path".
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/ports.h"

namespace systole::lrmd {

// The cluster's own unit.
inline constexpr std::string_view kClusterUnit = "systole.service";
inline constexpr std::string_view kRemoteNodeUnit =
    "systole-remote.service";  // In its place on a remote node.
inline bool is_own_unit(std::string_view unit) { return unit == kClusterUnit || unit == kRemoteNodeUnit; }

// Whether systemd is this host's init system (sd_booted(3)).
bool systemd_is_running(Files& files);

// The unit that a resource's type names: "nginx" is "nginx.service", "fstrim.timer" is itself.
std::string unit_name(std::string_view type);
// Whether systemd could load a unit of this name. A template without an instance ("getty@.service") cannot
// be.
bool is_unit_name(std::string_view unit);

// The file of the unit, or of its template. Error: kNotFound.
Result<std::string> find_unit_file(const std::string& unit, Files& files);
// Whether the unit has a file that was not generated from an init script.
bool has_native_unit(const std::string& unit, Files& files);

// The installed services (without their suffix), sockets, timers, paths and mounts. Sorted.
std::vector<std::string> installed_units(Files& files);

// Resource agent metadata with the unit's Description. Error: kNotFound.
Result<std::string> unit_metadata(const std::string& type, Files& files);

}  // namespace systole::lrmd
