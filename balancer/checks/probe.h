// Probe: one run of one check. Destroying it abandons the run at once.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "balancer/checks/checker.h"
#include "balancer/checks/pattern.h"
#include "balancer/checks/poller.h"

namespace systole::balancer::checks {

class Children;
class CurlMulti;

// A server that sends more than this in one run fails.
constexpr std::size_t kMaxReplyBytes = 16 << 20;

struct Outcome {
  CheckResult result;
  bool shortage = false;  // The director lacked a resource; this says nothing about the server.
};

Outcome passed(std::string_view reason);
Outcome failed(std::string_view reason, Impairment impairment = Impairment::kNone);
Outcome reply_too_long();
Outcome system_failure(int error);  // From errno; a shortage where the number says so.
// For libraries, which hide errno: a shortage if descriptors cannot be had now.
Outcome library_failure(std::string_view reason, Impairment impairment = Impairment::kNone);
// Passes if `search`, for the expression `text`, found what is `wanted`.
Outcome judge_search(Search& search, const std::string& text, std::string_view reason, bool wanted = true);

std::string local_host_name();
std::string default_identity();  // ldirectord@HOSTNAME
std::string random_bytes(std::size_t count);

// What all probes share.
struct Context {
  Poller& poller;
  CurlMulti& curl;
  Children& children;
  std::map<std::pair<std::string, std::vector<std::string>>, Pattern> patterns;

  // Compiled once. The expression has passed validate_check().
  Pattern pattern(const std::string& text, const std::vector<std::string>& options = {});
};

class Probe {
 public:
  Probe(Context& context, const Check& check) : context_(context), check_(check) {}
  Probe(const Probe&) = delete;
  Probe& operator=(const Probe&) = delete;
  virtual ~Probe() = default;

  // `done` is rung when there is an outcome, so that the probe is never destroyed from within itself.
  void run(Timer& done) {
    done_ = &done;
    start();
  }
  const std::optional<Outcome>& outcome() const { return outcome_; }
  virtual bool silence_passes() const { return false; }
  virtual std::optional<Outcome> outcome_so_far() {
    return std::nullopt;
  }  // If time runs out now; else it fails.

 protected:
  virtual void start() = 0;
  void finish(Outcome result) {  // The first call counts.
    if (outcome_) return;
    outcome_ = std::move(result);
    outcome_->result.certificate_expires = certificate_expires_;
    done_->soon();
  }
  bool finished() const { return outcome_.has_value(); }
  // Whether `text` has a match of the check's `receive`.
  Outcome judge_receive(std::string_view text, std::string_view reason);
  void watch_or_finish(Watch& watch, int fd, std::uint32_t events);

  Context& context_;
  const Check& check_;
  std::int64_t certificate_expires_ = 0;  // For the outcome.

 private:
  Timer* done_ = nullptr;
  std::optional<Outcome> outcome_;
};

// The check outlives the probe.
using ProbePtr = std::unique_ptr<Probe>;
ProbePtr connect_probe(Context& context, const Check& check);
ProbePtr dialogue_probe(Context& context, const Check& check);
ProbePtr simple_tcp_probe(Context& context, const Check& check);
ProbePtr simple_udp_probe(Context& context, const Check& check);
ProbePtr ping_probe(Context& context, const Check& check);
ProbePtr udp_probe(Context& context, const Check& check);
ProbePtr radius_probe(Context& context, const Check& check);
ProbePtr redis_probe(Context& context, const Check& check);
ProbePtr sip_probe(Context& context, const Check& check);
ProbePtr dns_probe(Context& context, const Check& check);
ProbePtr http_probe(Context& context, const Check& check);
ProbePtr ftp_probe(Context& context, const Check& check);
ProbePtr ldap_probe(Context& context, const Check& check);
ProbePtr mysql_probe(Context& context, const Check& check);
ProbePtr pgsql_probe(Context& context, const Check& check);
ProbePtr external_probe(Context& context, const Check& check);
ProbePtr file_probe(Context& context, const Check& check);

Result<void> load_ldap_library();
Result<void> load_mysql_library();
Result<void> load_pgsql_library();
Result<void> validate_dns(const Check& check);
Result<void> validate_http(const Check& check);
Result<void> validate_external(const Check& check);

}  // namespace systole::balancer::checks
