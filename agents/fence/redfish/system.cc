#include "agents/fence/redfish/system.h"

#include "agents/fence/protocol/bmc_address.h"
#include "agents/fence/redfish/service.h"

namespace systole::fence::redfish {
namespace {

// For so long after a reading, a command goes to the kept path without another one.
constexpr Seconds kTrustReading{60};
constexpr std::size_t kMostSystemsShown = 4;

std::unexpected<Error> in_step(std::string_view step, const Error& error) {
  return fail(error.code, "{}: {}", step, error.message);
}

std::string identity_of(const Json& system) {
  return digest_of(fmt::format("{}\n{}\n{}", text_at(system, {"@odata.id"}), text_at(system, {"UUID"}),
                               text_at(system, {"SerialNumber"})));
}

// Only "Off" is off. A system that is powering off still runs, and a paused one can go on.
Result<Feed> feed_of(const Json& system) {
  const std::string state = text_at(system, {"PowerState"});
  if (state == "Off") return Feed{"the system", false};
  if (state == "On" || state == "PoweringOn" || state == "PoweringOff" || state == "Paused")
    return Feed{"the system", true, state == "PoweringOff"};
  if (state.empty()) return fail(Errc::kUnavailable, "the BMC gives no PowerState. Check the BMC");
  return fail(Errc::kParse, "the BMC gives the unknown PowerState {}. Check the BMC", shown_word(state));
}

class ComputerSystem : public PowerDevice {
 public:
  ComputerSystem(const Options& options, Trace& trace)
      : options_(options),
        trace_(trace),
        state_(trace),
        known_(state_.kept().system),
        service_(options, trace, state_) {}

  Result<void> open() override { return bmc_host(options_).empty() ? Result<void>() : service_.open(); }
  bool login_refused() const override { return service_.login_refused(); }
  bool login_given_up() const override { return service_.login_given_up(); }

  // Checks what a node needs that has nothing kept: the password, and the way to the system.
  Result<void> monitor() override {
    if (bmc_host(options_).empty()) return monitor_without_bmc();
    service_.prove_password();
    const auto checked = find_system().and_then(feed_of).and_then([&](const Feed&) { return check_reset(); });
    if (!checked) return in_step("checking the system", checked.error());
    service_.tend_session();
    return {};
  }

  Result<std::vector<Feed>> read() override {
    const auto feed = read_system().and_then(feed_of);
    if (!feed) return in_step("reading the power state", feed.error());
    trace_.note(feed->going_off ? "The system is powering off"
                : feed->on      ? "The system is on"
                                : "The system is off");
    // No recovery waits for the answer "on".
    if (feed->on && !feed->going_off && options_.text("action") == "status") service_.tend_session();
    return std::vector{*feed};
  }

  bool command_checks_feeds() const override { return true; }

  Result<void> command(bool on) override {
    const Duration age = monotonic_now() - known_.read_at;
    const bool trusted = !known_.reset_path.empty() && age >= Duration::zero() && age < kTrustReading;
    auto sent = trusted ? reset(on) : read_and_reset(on);
    if (trusted && sent && (sent->status == 404 || sent->status == 405)) sent = read_and_reset(on);
    const std::string_view step = on ? "switching on" : "switching off";
    if (!sent) return in_step(step, sent.error());
    // Also 202, which promises a task: only the power state decides.
    if (sent->succeeded()) return {};
    if (sent->may_pass()) return failed_step(step, {Errc::kConflict, refusal_text(*sent)}, "the BMC");
    return failed_step(step, {Errc::kInvalidArgument, refusal_text(*sent)},
                       "the BMC, and that the user may switch power");
  }

 private:
  Result<Response> reset(bool on) {
    return service_.post(known_.reset_path, {{"ResetType", on ? "On" : "ForceOff"}});
  }

  Result<Response> read_and_reset(bool on) {
    return read_system().and_then([&](const Json&) { return check_reset(); }).and_then([&] {
      return reset(on);
    });
  }

  Result<void> check_reset() const {
    if (!known_.reset_path.empty()) return {};
    return fail(Errc::kUnsupported, "{} has no action ComputerSystem.Reset on this BMC. Check systems_uri",
                known_.path);
  }

  // One request, unless the kept path is gone or leads to another machine.
  Result<Json> read_system() {
    if (known_.path.empty()) return find_system();
    auto system = service_.get(known_.path);
    if (!system && system.error().code != Errc::kNotFound) return system;
    if (system && identity_of(*system) == known_.identity) return remember(known_.path, std::move(*system));
    trace_.note("The kept path no longer leads to the same system");
    forget();
    return find_system();
  }

  Result<Json> find_system() {
    const auto path = options_.given("systems_uri") ? options_.text("systems_uri") : only_system();
    if (!path) return fail(path.error());
    auto system = service_.get(*path);
    if (!system) return system;
    return remember(*path, std::move(*system));
  }

  Result<std::string> only_system() {
    const auto systems = service_.get_root()
                             .and_then([&](const Json& root) {
                               return service_.path_of(text_at(root, {"Systems", "@odata.id"}));
                             })
                             .and_then([&](const std::string& path) { return service_.get(path); });
    if (!systems) return fail(systems.error());
    const Json& members = value_at(*systems, {"Members"});
    const std::size_t listed = members.is_array() ? members.size() : 0;
    if (listed == 1 && member_count(*systems) == 1)
      return service_.path_of(text_at(members[0], {"@odata.id"}));
    forget();
    if (listed == 0) return fail(Errc::kNotFound, "the BMC lists no system. Check ip and the user's rights");
    std::string paths;
    for (std::size_t i = 0; i < std::min(listed, kMostSystemsShown); ++i)
      paths += (i == 0 ? "" : ", ") + shown_word(text_at(members[i], {"@odata.id"}));
    return fail(Errc::kInvalidConfig, "the BMC has {} systems, such as {}. Set systems_uri to the node's",
                member_count(*systems), paths);
  }

  Result<Json> remember(std::string path, Json system) {
    const std::string reset_link = text_at(system, {"Actions", "#ComputerSystem.Reset", "target"});
    // A chassis, a manager and an outlet have a PowerState too, which need not be the node's.
    if (reset_link.empty() && !text_at(system, {"@odata.type"}).starts_with("#ComputerSystem.")) {
      forget();
      return fail(Errc::kInvalidConfig, "{} is not a ComputerSystem. Check systems_uri", path);
    }
    known_ = {std::move(path), service_.path_of(reset_link).value_or(""), identity_of(system),
              monotonic_now()};
    state_.save();
    return system;
  }

  void forget() {
    known_ = {};
    state_.save();
  }

  const Options& options_;
  Trace& trace_;
  StateFile state_;  // Outlives the service.
  KeptSystem& known_;
  Service service_;
};

Result<void> check_redfish_options(const Options& options) {
  if (!options.given("password") && !options.given("password_script"))
    return fail(Errc::kInvalidConfig, "Parameter password or password_script is required");
  for (const char* name : {"redfish_uri", "systems_uri"}) {
    if (options.given(name) && !is_path(options.text(name)))
      return fail(Errc::kInvalidConfig, "Invalid value for {} (expected a path, such as /redfish/v1)", name);
  }
  for (const char* name : {"ssl_ca_file", "state_dir"}) {
    if (options.given(name) && !options.text(name).starts_with('/'))
      return fail(Errc::kInvalidConfig, "Invalid value for {} (expected an absolute path)", name);
  }
  return check_https_options(options);
}

}  // namespace

Result<std::unique_ptr<PowerDevice>> create_system(const Options& options, Trace& trace) {
  const auto valid = check_host_options(options).and_then([&] { return check_redfish_options(options); });
  if (!valid) return fail(valid.error());
  return std::make_unique<ComputerSystem>(options, trace);
}

}  // namespace systole::fence::redfish
