// The node attribute that the agent vrrp-track publishes.
#pragma once

namespace systole::cib {

// Its value on a healthy node, where a tracked file holds 0. Must agree with agents/vrrp/vrrp-track.
constexpr const char* healthy_track_value(bool weighted_file) { return weighted_file ? "254" : "1"; }
// A tracked file may also raise the priority.
constexpr int least_good_track_value(bool weighted_file) { return weighted_file ? 254 : 1; }

}  // namespace systole::cib
