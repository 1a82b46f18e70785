// Service: what the local API's requests mean. It answers every message of ipc/systole.proto from a Node, and
// sends events to those that subscribed. Runs on the main loop; knows no sockets.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/log.h"
#include "base/ports.h"
#include "controller/node.h"

namespace systole::ipc {
class Request;  // ipc/systole.pb.h
class Response;
class InputRequest;
class DirectorRequest;
class ExamineRequest;
class Memory;
class ResourceLogRequest;
class SecretRequest;
class TestAlertRequest;
class Availability;
class AvailabilityRequest;
class Status;
}  // namespace systole::ipc

namespace systole::controller {

class Service {
 public:
  using Connection = std::uint64_t;
  // What the daemon has beside the node. Each may be empty.
  struct Host {
    std::function<void(const ipc::InputRequest&, std::function<void(const ipc::Response&)>)> inputs;
    std::function<std::map<std::string, std::string>()> warnings;  // By what each is about.
    std::function<void(ipc::Status&)>
        recall;  // Adds the memory of services, and what the members have shared.
    std::function<ipc::Response()> host_reports;
    std::function<Result<ipc::Availability>(const ipc::AvailabilityRequest&)> availability;
    std::function<void(const std::string& resource, const std::string& node, const std::string& author)>
        cleaned;
    std::function<void(const ipc::DirectorRequest&, std::function<void(const ipc::Response&)>)> directors;
    std::function<void(const ipc::TestAlertRequest&, std::function<void(const ipc::Response&)>)> test_alert;
    std::function<void(std::function<void(const ipc::Response&)>)> host_health;
    std::function<void(const ipc::ResourceLogRequest&, std::function<void(const ipc::Response&)>)>
        resource_log;
    std::function<void(const ipc::ExamineRequest&, Duration timeout,
                       std::function<void(const ipc::Response&)>)>
        examine;
    std::function<void(ipc::Memory&)> examination;  // Adds all results of all members.
    // Sets or deletes this node's copy.
    std::function<void(const ipc::SecretRequest&, std::function<void(const Result<void>&)>)> change_secret;
  };
  // `send` may be called inside request() and later.
  Service(Ports ports, Logger log, Node& node, std::function<void(Connection, const ipc::Response&)> send,
          Host host = {});
  ~Service();  // Requests under way are answered no more.

  struct Caller {
    std::string user;           // As the kernel names the peer, or for whom an unrestricted peer acts.
    bool unrestricted = false;  // By ACLs. The others get what those allow while `enable-acl` is on.
    std::vector<std::string> groups = {};
    std::string login = {};  // As in cib::Author. It gives no rights.
  };
  // Every request is answered once: with what was asked, an error, or
  // kTimeout after its time.
  void request(Connection from, const Caller& caller, ipc::Request request);
  void closed(Connection connection);
  // The node has left: those who asked for it are told. Call before the program exits.
  void stopped();

  struct State;

 private:
  std::shared_ptr<State> state_;
};

}  // namespace systole::controller
