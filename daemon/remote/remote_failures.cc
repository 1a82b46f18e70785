#include "daemon/remote/remote_failures.h"

#include "cib/document/fail_counts.h"
#include "ipc/systole.pb.h"

namespace systole::daemon {

RemoteFailures::RemoteFailures(Ports ports, Logger log, const Paths& paths, controller::RemoteNode& node)
    : node_(node),
      passing_(ports, std::move(log), paths,
               {.count = [this](const Counter& counter) { return counts_[counter]; },
                .set_count = std::bind_front(&RemoteFailures::set_count, this),
                // This node cannot tell, and so it assumes that a return might disturb a service.
                .running =
                    [this] {
                      std::set<std::string> all;
                      for (const auto& [counter, count] : counts_) all.insert(counter.resource);
                      return all;
                    }}) {}

void RemoteFailures::on_operation(const controller::Recorded& op) {
  if (op.by_check || !controller::counts_as(op, false, false)) return;
  const Counter counter{op.resource, op.task, Milliseconds(op.interval_ms)};
  passing_.on_failure(counter, op.obstacle);
  ++counts_[counter];
}

void RemoteFailures::on_cleanup(const std::string& resource) {
  std::erase_if(counts_, [&](const auto& each) { return each.first.resource == resource; });
  passing_.on_change();
}

void RemoteFailures::set_count(const Counter& counter, int count, lrmd::PassingFailures::Done done) {
  constexpr Seconds kAnswerWithin{30};
  ipc::Request request;
  ipc::AttributeRequest& body = *request.mutable_attribute();
  body.set_name(cib::kFailCount + counter.suffix());
  body.set_kind(count > 0 ? ipc::AttributeRequest::SET : ipc::AttributeRequest::DELETE);
  if (count > 0) body.set_value(std::to_string(count));
  node_.request(request.SerializeAsString(), kAnswerWithin,
                [this, counter, count, done = std::move(done)](const std::optional<std::string>& bytes) {
                  ipc::Response response;
                  if (!bytes || !response.ParseFromString(*bytes))
                    return done(fail(Errc::kUnavailable, "the cluster has not answered"));
                  if (response.error() != 0) return done(fail(Errc::kIo, "{}", response.message()));
                  counts_[counter] = count;
                  done({});
                });
}

}  // namespace systole::daemon
