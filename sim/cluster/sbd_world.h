// SbdWorld: the shared disks of SBD, each host's path to them, and each host's hardware watchdog.
#pragma once

#include <deque>
#include <map>
#include <memory>

#include "sim/world/world.h"
#include "stonith/sbd/guard.h"

namespace systole::sim {

struct SbdShape {
  unsigned disks = 0;  // 0: the cluster has none.
  stonith::sbd::Timeouts timeouts{Seconds(5), Seconds(20)};
  Seconds pretimeout{};  // Each host's watchdog has it when it is armed.
};

class SbdWorld {
 public:
  enum class Path : std::uint8_t { kWorks, kFails, kHangs, kReadOnly };
  // What one daemon has of it. It is destroyed when the daemon ends.
  struct Attachment {
    std::vector<std::unique_ptr<stonith::sbd::Disk>> owned;
    std::unique_ptr<stonith::sbd::Resetter> resetter;
    std::vector<stonith::sbd::Disk*> disks;
  };

  // `reset` is called as an event of the world. It has to call on_power_lost().
  SbdWorld(World& world, SbdShape shape, std::function<void(const std::string& node)> reset);

  Attachment attach(Host& host);
  void on_power_lost(const std::string& node);
  void set_path(const std::string& node, std::size_t disk, Path path);
  void set_paths(const std::string& node, Path path);  // To all disks.

  Bytes& content(std::size_t disk) { return contents_.at(disk); }
  stonith::sbd::Sight sight(std::size_t disk, const std::string& node) const;
  bool is_armed(const std::string& node) const;
  Duration latency = Milliseconds(20);  // Of a request, at most.
  double ends_at_once = 1;              // The probability that a node resets itself when it tries to.

 private:
  class SimDisk;
  class SimResetter;
  struct Request {
    Timers* timers;  // Of the daemon that has asked.
    std::uint64_t offset;
    std::size_t size;  // To read; 0: `content` is written.
    Bytes content;
    std::function<void(Result<Bytes>)> done;
    std::optional<Bytes> read_early{};  // A request may hang on its way back.
  };
  struct Link {
    Path path = Path::kWorks;
    std::deque<Request> requests;
    bool serving = false;
  };
  struct Dog {
    std::optional<Time> expires;
    Duration survival{};
    bool open = false;
  };

  void submit(const std::string& node, std::size_t disk, Request request);
  void serve(const std::string& node, std::size_t disk);
  Bytes carry_out(std::size_t disk, const Request& request);
  void feed(const std::string& node);

  World& world_;
  stonith::sbd::Header header_;
  Seconds pretimeout_;
  std::function<void(const std::string&)> reset_;
  std::vector<Bytes> contents_;
  std::map<std::pair<std::string, std::size_t>, Link> links_;
  std::map<std::string, Dog> dogs_;
};

}  // namespace systole::sim
