#include "agents/fence/ipmi/bmc.h"

#include <algorithm>

#include "agents/fence/ipmi/session.h"
#include "agents/fence/protocol/bmc_address.h"
#include "base/text.h"

namespace systole::fence::ipmi {
namespace {

constexpr std::uint8_t kChassis = 0x00, kGetChassisStatus = 0x01, kChassisControl = 0x02;
constexpr std::uint8_t kPowerDown = 0, kPowerUp = 1, kPowerCycle = 2;

Result<Bytes> kg_option(const Options& options) {
  const std::string text = options.text("hexadecimal_kg");
  std::string_view digits = text;
  if (digits.starts_with("0x")) digits.remove_prefix(2);
  Bytes key;
  for (; digits.size() >= 2 && key.size() < 20; digits.remove_prefix(2)) {
    const auto byte = leading_hex_byte(digits);
    if (!byte) break;
    key.push_back(*byte);
  }
  if (!digits.empty())
    return fail(Errc::kInvalidConfig,
                "Invalid value for hexadecimal_kg (expected up to 20 bytes in hexadecimal)");
  // A key of zeros means that the BMC has none.
  if (std::ranges::all_of(key, [](std::uint8_t byte) { return byte == 0; })) key.clear();
  return key;
}

Result<std::optional<bool>> lanplus_option(const Options& options) {
  std::optional<bool> lanplus;
  if (options.given("lanplus")) lanplus = options.flag("lanplus");
  for (const char* name : {"cipher", "hexadecimal_kg"}) {
    if (!options.given(name)) continue;
    if (!lanplus.value_or(true))
      return fail(Errc::kInvalidConfig, "Parameter {} applies only to IPMI 2.0. Remove it, or set lanplus=1",
                  name);
    lanplus = true;
  }
  if (!options.given("auth")) return lanplus;
  if (lanplus.value_or(false))
    return fail(Errc::kInvalidConfig, "Parameter auth applies only to IPMI 1.5. Remove it to use IPMI 2.0");
  return std::optional(false);
}

// Without the password, which may need a script.
Result<Login> login_options(const Options& options) {
  const auto kg = kg_option(options);
  if (!kg) return fail(kg.error());
  const auto lanplus = lanplus_option(options);
  if (!lanplus) return fail(lanplus.error());
  if (options.text("username").size() > 16)
    return fail(Errc::kInvalidConfig, "The username exceeds 16 bytes");
  const std::string level = options.text("privlvl"), auth = options.text("auth");
  Login login;
  login.user = options.text("username");
  login.kg = *kg;
  login.privilege = level == "callback" ? 1 : level == "user" ? 2 : level == "operator" ? 3 : 4;
  login.lanplus = *lanplus;
  if (options.text("cipher") != "3") login.suites.push_back(kSuite17);
  if (options.text("cipher") != "17") login.suites.push_back(kSuite3);
  login.auth = auth == "none" ? AuthType::kNone : auth == "password" ? AuthType::kPassword : AuthType::kMd5;
  login.limit = timeout_option(options, "login_timeout");
  return login;
}

class Bmc : public PowerDevice {
 public:
  Bmc(const Options& options, Trace& trace, Login login)
      : options_(options),
        trace_(trace),
        login_(std::move(login)),
        limit_(timeout_option(options, "shell_timeout")),
        link_(trace, termination_, options.time("ipmitool_timeout")),
        session_(link_, trace) {}

  Result<void> open() override {
    if (bmc_host(options_).empty()) return {};
    const auto password = secret_option(options_, "password");
    if (!password) return fail(password.error());
    login_.password = *password;
    const auto endpoint = resolve_endpoint(bmc_host(options_), options_.integer("ipport"));
    if (!endpoint) return fail(endpoint.error());
    if (const auto connected = link_.connect(*endpoint); !connected)
      return failed_step("connecting", connected.error(), "ip and the route to it");
    termination_.defer();
    auto opened = session_.open(login_);
    login_refused_ = !opened && opened.error().code == Errc::kDenied;
    return opened;
  }
  bool login_refused() const override { return login_refused_; }

  Result<void> monitor() override {
    if (bmc_host(options_).empty()) return monitor_without_bmc();
    return read().transform([](const std::vector<Feed>&) {});
  }

  Result<std::vector<Feed>> read() override {
    const auto status = session_.call({kChassis, kGetChassisStatus, {}}, 3, limit_);
    if (!status)
      return failed_step("reading the power state", status.error(),
                         remedy(status.error(), "the BMC and its network"));
    const bool on = ((*status)[0] & 1U) != 0;
    trace_.note(on ? "The chassis is on" : "The chassis is off");
    return std::vector<Feed>{{"the chassis", on}};
  }

  Result<void> command(bool on) override {
    return on ? control(kPowerUp, "switching on") : control(kPowerDown, "switching off");
  }
  Result<void> cycle() override { return control(kPowerCycle, "cycling the power"); }
  Result<void> pause(Duration time) override { return termination_.pause(time); }

 private:
  static std::string_view remedy(const Error& cause, std::string_view otherwise) {
    if (may_pass(cause)) return "the BMC";
    return cause.code == Errc::kTimeout ? "the BMC and its network, or raise shell_timeout" : otherwise;
  }

  Result<void> control(std::uint8_t operation, std::string_view step) {
    trace_.note(fmt::format("Chassis control: {}", step));
    const auto done = session_.call({kChassis, kChassisControl, {operation}, true}, 0, limit_);
    if (!done)
      return failed_step(step, done.error(),
                         remedy(done.error(), "the BMC, and that privlvl is operator or administrator"));
    return {};
  }

  const Options& options_;
  Trace& trace_;
  Login login_;
  Milliseconds limit_;
  Termination termination_;  // Outlives the session.
  Link link_;
  Session session_;
  bool login_refused_ = false;
};

}  // namespace

Result<std::unique_ptr<PowerDevice>> create_bmc(const Options& options, Trace& trace) {
  auto login = check_host_options(options).and_then([&] { return login_options(options); });
  if (!login) return fail(login.error());
  return std::make_unique<Bmc>(options, trace, std::move(*login));
}

}  // namespace systole::fence::ipmi
