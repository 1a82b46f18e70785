#include "agents/fence/protocol/plugin.h"

#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <thread>

#include "base/fence_plugin.h"
#include "base/version.h"

namespace systole::fence {
namespace {

constexpr std::size_t kMostInput = 65536;

Result<Assignments> read_standard_input() {
  if (::isatty(STDIN_FILENO) != 0)
    std::fputs("Reading NAME=VALUE lines until end of input; see --help\n", stderr);
  std::string input(kMostInput + 1, '\0');
  input.resize(std::fread(input.data(), 1, input.size(), stdin));
  if (input.size() > kMostInput) return fail(Errc::kParse, "Standard input exceeds {} bytes", kMostInput);
  return parse_input(input);
}

Result<void> check_common_options(const Description& description, const Options& options) {
  if (std::ranges::count(description.actions, options.text("action")) == 0) {
    return fail(Errc::kInvalidArgument, "Unknown action \"{}\" (expected one of {})", options.text("action"),
                fmt::join(description.actions, ", "));
  }
  for (const Parameter& parameter : description.parameters) {
    if (parameter.required && !options.given(parameter.name))
      return fail(Errc::kInvalidConfig, "Parameter {} is required", parameter.name);
    if (options.given(parameter.name) && options.given(parameter.name + "_script"))
      return fail(Errc::kInvalidConfig, "Set either {0} or {0}_script, not both", parameter.name);
  }
  if (options.given("ipport") && (options.integer("ipport") < 1 || options.integer("ipport") > 65535))
    return fail(Errc::kInvalidConfig, "Invalid value for ipport: {} (expected 1 to 65535)",
                options.text("ipport"));
  return {};
}

// One action on a device whose options are valid.
class Call {
 public:
  Call(const Options& options, Trace& trace, PowerDevice& device, std::string device_name)
      : options_(options),
        trace_(trace),
        device_(device),
        power_(device, options, trace),
        device_name_(std::move(device_name)),
        action_(options.text("action")) {}

  int run() {
    const bool cuts = action_ == "off" || action_ == "reboot";
    if (cuts) std::this_thread::sleep_for(options_.time("delay"));
    const auto opened = cuts || action_ == "on" ? power_.open() : device_.open();
    const auto code = opened.and_then([this] { return act(); });
    if (code) return *code;
    report(fmt::format("Action {} failed", action_), code.error());
    return device_.login_refused() && fencers_time() ? kExitLoginRefused : kExitFailure;
  }

 private:
  static int succeed(const char* text) {
    std::puts(text);
    return kExitSuccess;
  }

  Result<int> act() {
    if (action_ == "monitor") return device_.monitor().transform([] { return kExitSuccess; });
    if (action_ == "status") return status();
    if (action_ == "off") return power_.off().transform([] { return succeed("Success: Powered OFF"); });
    if (action_ == "on") return power_.on().transform([] { return succeed("Success: Powered ON"); });
    if (action_ == "reboot") return reboot();
    return list();
  }

  Result<int> status() {
    const auto on = power_.has_power();
    if (!on) return fail(on.error());
    std::puts(*on ? "Status: ON" : "Status: OFF");
    return *on ? kExitSuccess : kExitPowerOff;
  }

  Result<int> reboot() {
    if (options_.text("method") == "cycle") {
      const auto on = power_.has_power();
      if (!on) return fail(on.error());
      if (*on) return power_.cycle().transform([] { return succeed("Success: Rebooted"); });
    }
    if (const auto off = power_.off(); !off) return fail(off.error());
    // The node is fenced now, whether or not its power returns.
    const auto on = power_.on();
    if (!on) report("The power is off, but switching it on again failed", on.error());
    return succeed(on ? "Success: Rebooted" : "Success: Powered OFF");
  }

  Result<int> list() {
    const auto outlets = device_.list();
    if (!outlets) return fail(outlets.error());
    const std::string separator = options_.text("separator");
    for (const Outlet& outlet : *outlets) {
      const std::string state = action_ == "list" ? "" : separator + (outlet.on ? "ON" : "OFF");
      fmt::print("{}{}{}{}\n", outlet.number, separator, outlet.name, state);
    }
    return kExitSuccess;
  }

  void report(const std::string& event, const Error& error) {
    const std::string node = options_.text("nodename");
    const std::string text = fmt::format("{}{} on {}: {}", event, node.empty() ? "" : " for node " + node,
                                         device_name_, error.message);
    trace_.note(text);
    if (!options_.flag("quiet") && !trace_.verbose()) fmt::print(stderr, "{}\n", text);
  }

  const Options& options_;
  Trace& trace_;
  PowerDevice& device_;
  PowerSwitch power_;
  std::string device_name_, action_;
};

Result<int> run_with_options(const Plugin& plugin, const Options& options) {
  if (options.flag("help") || options.flag("version") || options.text("action") == "metadata") {
    fmt::print("{}", options.flag("help") ? help_text(plugin.description)
                     : options.flag("version")
                         ? fmt::format("systole-fence-{} {}\n", plugin.description.type, SYSTOLE_VERSION)
                         : metadata_xml(plugin.description));
    return kExitSuccess;
  }
  if (const auto valid = check_common_options(plugin.description, options); !valid)
    return fail(valid.error());
  Trace trace;
  const auto device = plugin.create(options, trace);
  if (!device) return fail(device.error());
  if (options.text("action") == "validate-all") return kExitSuccess;
  // A full disk must not prevent fencing.
  if (const auto opened = trace.open(options); !opened) fmt::print(stderr, "{}\n", opened.error().message);
  return Call(options, trace, **device, plugin.device_name(options)).run();
}

}  // namespace

std::vector<Parameter> with_common_parameters(std::vector<Parameter> own) {
  using enum ValueType;
  own.insert(own.begin(),
             {"action", "", 'o', kString, "reboot", "What to do. In a cluster the fencer sets it"});
  own.insert(
      own.end(),
      {{"delay", "", 0, kSeconds, "0", "Wait before off and reboot"},
       {"login_timeout", "", 0, kSeconds, "5", "Time limit for each answer while connecting"},
       {"shell_timeout", "", 0, kSeconds, "3", "Time limit for each later answer, including retransmissions"},
       {"power_timeout", "", 0, kSeconds, "20",
        "Time limit for the power state to change. Unset in a cluster: the fencer's timeout"},
       {"disable_timeout", "", 0, kBoolean, "",
        "Lift these three limits, so that only the fencer's timeout applies"},
       {"power_wait", "", 0, kSeconds, "0", "Wait between a power command and the first reading"},
       {"stonith_status_sleep", "", 0, kSeconds, "0.2", "Longest pause between readings of the power state"},
       {"off_time", "", 0, kSeconds, "2", "Wait before switching on, so that the power supply drains"},
       {"retry_on", "", 0, kInteger, "1", "Number of attempts to switch on"},
       {"quiet", "", 'q', kBoolean, "", "Do not print device errors"},
       {"verbose", "", 'v', kBoolean, "", "Print each step on standard error"},
       {"verbose_level", "", 0, kInteger, "", "Above 0, the same as verbose"},
       {"debug_file", "debug", 'D', kString, "", "Append each step to this file"},
       {"version", "", 'V', kBoolean, "", "Print the version and exit"},
       {"help", "", 'h', kBoolean, "", "Print the options and exit"}});
  return own;
}

bool acts_on_node(const Options& options) {
  const std::string action = options.text("action");
  return action == "on" || action == "off" || action == "reboot" || action == "status";
}

int run_plugin(const Plugin& plugin, int argc, char** argv) {
  const Description& description = plugin.description;
  const auto assignments =
      argc > 1 ? parse_flags(description, std::span(argv + 1, argv + argc)) : read_standard_input();
  const auto code =
      assignments.and_then([&](const Assignments& all) { return Options::read(description, all); })
          .and_then([&](const Options& options) -> Result<int> {
            // Its exit status 0 would confirm a fencing that has not happened.
            for (const char* name : {"help", "version"}) {
              if (argc <= 1 && options.flag(name) && options.given("action"))
                return fail(Errc::kInvalidConfig, "Parameter {} cannot be used with an action. Remove it",
                            name);
            }
            return run_with_options(plugin, options);
          });
  if (!code) fmt::print(stderr, "stonith:{}: {}\n", description.type, code.error().message);
  return code.value_or(kExitFailure);
}

}  // namespace systole::fence
