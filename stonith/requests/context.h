// What every part of the fencer is given, and the questions about requests that they all ask.
#pragma once

#include "stonith/messages.h"

namespace systole::stonith {

struct Context {
  Ports ports;
  Logger log;
  NodeLife self;
  std::string name;                   // Of this node.
  std::function<void(Message)> send;  // To every member, this one too, in the total order.
  std::function<void(const Request&)> switched_off{};  // Fencer::Effects::switched_off
  Time now() const { return ports.clock->now(); }
};

inline bool cuts(const std::string& action) { return action == "off" || action == "reboot"; }

// Does carrying out `one` also do what `other` asks?
inline bool covers(const Request& one, const Request& other) {
  if (one.target != other.target || one.life != other.life) return false;
  return one.action == other.action || (one.action == "off" && other.action == "reboot");
}

inline Task task_of(const Request& request, const std::string& executor) {
  return {request.target, request.action, executor, request.timeout};
}

}  // namespace systole::stonith
