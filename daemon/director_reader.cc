#include "daemon/director_reader.h"

#include <list>
#include <set>

#include "base/os/local_socket.h"
#include "ipc/systole.pb.h"

namespace systole::daemon {

struct DirectorReader::Reading {
  struct Open {
    Fd socket;
    ipc::DirectorStatus* entry;
  };
  ipc::Response response;
  std::list<Open> open;
  std::size_t bytes = 0;
  Time deadline;
  Done done;
};

void DirectorReader::read(const ipc::DirectorRequest& request, Done done) {
  const auto reading = std::make_shared<Reading>();
  reading->deadline = ports_.clock->now() + kPatience;
  reading->done = std::move(done);
  for (const std::string& resource : std::set(request.resources().begin(), request.resources().end())) {
    if (resource.find_first_of(std::string_view("/\0", 2)) != std::string::npos) continue;
    auto socket = connect_to(paths_.director_socket(resource), Seconds(0));
    if (!socket && socket.error().code != Errc::kDenied && socket.error().code != Errc::kIo) continue;
    ipc::DirectorStatus* entry = reading->response.add_directors();
    entry->set_resource(resource);
    if (socket)
      reading->open.push_back({std::move(*socket), entry});
    else
      entry->set_problem(socket.error().message);
  }
  collect(reading);
}

void DirectorReader::collect(const std::shared_ptr<Reading>& reading) {
  const bool late = ports_.clock->now() >= reading->deadline;
  std::erase_if(reading->open, [&](const Reading::Open& open) {
    const bool complete = receive_more(open.socket.get(), *open.entry->mutable_json());
    const bool too_large = reading->bytes + open.entry->json().size() > kMostBytes;
    if (too_large || (late && !complete)) {
      open.entry->clear_json();
      open.entry->set_problem(
          too_large ? "its status is too large to send to other nodes"
                    : fmt::format("the director did not answer within {} s", kPatience.count()));
      return true;
    }
    if (complete) reading->bytes += open.entry->json().size();
    return complete;
  });
  if (reading->open.empty()) return reading->done(reading->response);
  ports_.timers->after(Milliseconds(5), [this, alive = alive_.watch(), reading] {
    if (alive) collect(reading);
  });
}

}  // namespace systole::daemon
