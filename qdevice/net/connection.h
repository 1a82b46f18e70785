// Connection: the port by which a node talks with its arbitrator: one stream of messages, opened as often as
// it is wanted.
#pragma once

#include <functional>
#include <string>

namespace google::protobuf {
class MessageLite;
}

namespace systole::qdevice {

class Connection {
 public:
  struct Handler {
    std::function<void()> opened;  // The arbitrator is there, and is who it should be.
    std::function<void(const std::string& message)> received;
    std::function<void(const std::string& why)> closed;  // By the other end, or never opened. The last call.
  };
  virtual ~Connection() = default;  // Closes; no callback after it.
  // Opens it anew; no callback any more of what was there. Callbacks never come inside a call.
  virtual void open(Handler handler) = 0;
  virtual void send(const google::protobuf::MessageLite& message) = 0;  // When opened; else it is dropped.
  virtual void close() = 0;                                             // No callback after it.
  virtual bool encrypted() const = 0;
};

}  // namespace systole::qdevice
