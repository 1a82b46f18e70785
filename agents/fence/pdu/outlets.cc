#include "agents/fence/pdu/outlets.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "agents/fence/pdu/models.h"
#include "agents/fence/protocol/plugin.h"
#include "base/text.h"

namespace systole::fence::pdu {
namespace {

using Number = std::uint32_t;

bool has_secret(const Options& options, const std::string& name) {
  return options.given(name) || options.given(name + "_script");
}

Result<void> check_security_options(const Options& options) {
  if (options.text("snmp_version") != "3") {
    for (const char* name : {"username", "password", "password_script", "snmp_sec_level", "snmp_auth_prot",
                             "snmp_priv_prot", "snmp_priv_passwd", "snmp_priv_passwd_script"}) {
      if (options.given(name))
        return fail(Errc::kInvalidConfig, "Parameter {} needs snmp_version=3. Set that, or remove it", name);
    }
    return {};
  }
  if (options.given("community")) return fail(Errc::kInvalidConfig, "SNMPv3 has no community. Remove it");
  if (!options.given("username")) return fail(Errc::kInvalidConfig, "SNMPv3 needs username");
  const bool auth = has_secret(options, "password"), privacy = has_secret(options, "snmp_priv_passwd");
  if (!auth && (privacy || options.given("snmp_auth_prot")))
    return fail(Errc::kInvalidConfig, "snmp_auth_prot and snmp_priv_passwd need password");
  if (!privacy && options.given("snmp_priv_prot"))
    return fail(Errc::kInvalidConfig, "snmp_priv_prot needs snmp_priv_passwd");
  const std::string level = privacy ? "authPriv" : auth ? "authNoPriv" : "noAuthNoPriv";
  if (options.given("snmp_sec_level") && options.text("snmp_sec_level") != level) {
    return fail(
        Errc::kInvalidConfig,
        "snmp_sec_level is {}, but the passwords given amount to {}. Check password and snmp_priv_passwd",
        options.text("snmp_sec_level"), level);
  }
  return {};
}

Result<Credentials> credential_options(const Options& options) {
  const auto auth = secret_option(options, "password");
  if (!auth) return fail(auth.error());
  const auto privacy = secret_option(options, "snmp_priv_passwd");
  if (!privacy) return fail(privacy.error());
  return Credentials{options.text("snmp_version"),
                     options.text("community"),
                     options.text("username"),
                     options.text("snmp_auth_prot"),
                     *auth,
                     options.text("snmp_priv_prot"),
                     *privacy};
}

// A name from the device, made fit for one line of output.
std::string printable_name(std::string name) {
  std::ranges::replace_if(
      name, [](unsigned char c) { return c < 0x20 || c == 0x7f; }, ' ');
  name.erase(name.find_last_not_of(' ') + 1);
  return name;
}

Oid cell(Oid column, Number outlet) {
  column.push_back(outlet);
  return column;
}

class Outlets : public PowerDevice {
 public:
  Outlets(const Options& options, Trace& trace, std::vector<Model> candidates)
      : options_(options), trace_(trace), candidates_(std::move(candidates)) {}

  Result<void> open() override {
    const auto credentials = credential_options(options_);
    if (!credentials) return fail(credentials.error());
    const auto endpoint = resolve_endpoint(options_.text("ip"), options_.integer("ipport"));
    if (!endpoint) return fail(endpoint.error());
    const auto opened = snmp_.open(*endpoint, *credentials, timeout_option(options_, "login_timeout"),
                                   timeout_option(options_, "shell_timeout"));
    if (!opened) return failed("connecting", opened.error(), "ip and ipport");
    auto found = find_model();  // SNMP has no login, but this sends the first request.
    login_refused_ = !found && found.error().code == Errc::kDenied;
    return found.and_then([this] { return find_outlets(); });
  }
  bool login_refused() const override { return login_refused_; }

  Result<void> monitor() override {
    // Opening has read the outlet table already.
    if (outlets_.empty()) return {};
    return read().transform([](const std::vector<Feed>&) {});
  }

  Result<std::vector<Feed>> read() override {
    std::vector<Oid> cells;
    cells.reserve(outlets_.size());
    for (const Number outlet : outlets_) cells.push_back(cell(model_.state, outlet));
    const auto values = snmp_.get_integers(cells);
    if (!values) {
      return failed(fmt::format("reading outlet {}", fmt::join(outlets_, " and ")), values.error(),
                    "plug or pcmk_host_map against the action list");
    }
    std::vector<Feed> feeds;
    for (const Number outlet : outlets_) {
      const auto on = is_on(outlet, (*values)[feeds.size()]);
      if (!on) return fail(on.error());
      feeds.push_back({fmt::format("outlet {}", outlet), *on});
      trace_.note(fmt::format("Outlet {} is {}", outlet, *on ? "on" : "off"));
    }
    return feeds;
  }

  // One request for each outlet, because some PDUs act only on the first variable of a request.
  Result<void> command(bool on) override {
    Result<void> result;
    for (const Number outlet : outlets_) {
      const std::string step = fmt::format("switching outlet {} {}", outlet, on ? "on" : "off");
      trace_.note(step);
      const auto set =
          snmp_.set_integer(cell(model_.control, outlet), on ? model_.control_on : model_.control_off);
      if (!set && result) result = failed(step, set.error(), "that the community or user may write");
    }
    return result;
  }

  Result<std::vector<Outlet>> list() override {
    auto names = read_names();
    if (!names) return fail(names.error());
    const auto states = snmp_.walk(model_.state);
    if (!states) return failed("listing the outlets", states.error(), "model");
    std::vector<Outlet> all;
    for (const Variable& state : *states) {
      const Number outlet = state.name.back();
      // The fencer's list must not lose all outlets because one has an unknown state.
      const auto on = is_on(outlet, state.integer.value_or(-1));
      if (!on && options_.text("action") != "list") return fail(on.error());
      all.push_back({std::to_string(outlet), (*names)[outlet], on.value_or(true)});
    }
    return all;
  }

 private:
  // An agent stays silent on a wrong community, so silence has several possible causes.
  std::unexpected<Error> failed(std::string_view step, const Error& cause, std::string_view remedy) const {
    const char* login = options_.text("snmp_version") == "3"
                            ? "username, the passwords, snmp_auth_prot and snmp_priv_prot"
                            : "community";
    const bool silent = cause.code == Errc::kTimeout || cause.code == Errc::kUnavailable;
    return fail(
        cause.code, "{}: {}. Check {}{}", step, cause.message,
        silent                        ? fmt::format("ip, ipport, snmp_version, {}", login)
        : cause.code == Errc::kDenied ? std::string(login)
        : may_pass(cause)             ? std::string("the PDU")
                                      : std::string(remedy),
        cause.code == Errc::kTimeout ? ". If the PDU is slow, raise login_timeout and shell_timeout" : "");
  }

  Result<bool> is_on(Number outlet, long value) const {
    if (value == model_.state_on || value == model_.state_off) return value == model_.state_on;
    return fail(Errc::kParse,
                "reading outlet {}: its state is {}, neither on ({}) nor off ({}). Check the PDU and model",
                outlet, value, model_.state_on, model_.state_off);
  }

  Result<void> find_model() {
    for (const Model& model : candidates_) {
      const Oid& column = model.names.empty() ? model.state : model.names;
      const auto row = snmp_.next(column, column);
      if (!row) return failed("connecting", row.error(), "the PDU");
      if (!*row || (*row)->name.size() != column.size() + 1) continue;
      model_ = model;
      trace_.note("The outlet table is " + model.id);
      return {};
    }
    return fail(
        Errc::kNotFound,
        "finding the outlets: the device has no such outlet table. Check ip and model, or describe the "
        "table with state_oid and control_oid");
  }

  Result<std::map<Number, std::string>> read_names() {
    std::map<Number, std::string> names;
    if (model_.names.empty()) return names;
    const auto rows = snmp_.walk(model_.names);
    if (!rows) return failed("reading the outlet names", rows.error(), "model");
    for (const Variable& row : *rows) names[row.name.back()] = printable_name(row.text.value_or(""));
    return names;
  }

  // A name stands for all outlets that have it.
  Result<void> find_outlets() {
    if (options_.text("action").starts_with("list")) return {};
    std::vector<std::string> wanted;
    for (const std::string& plug : split_list(options_.text("plug"), options_.text("plug_separator"))) {
      if (const auto number = number_from<Number>(plug))
        outlets_.insert(*number);
      else
        wanted.push_back(plug);
    }
    if (wanted.empty()) return {};
    const auto names = read_names();
    if (!names) return fail(names.error());
    for (const std::string& plug : wanted) {
      bool found = false;
      for (const auto& [number, name] : *names) {
        if (!equal_ignoring_case(name, plug)) continue;
        outlets_.insert(number);
        found = true;
      }
      if (found) continue;
      return fail(
          Errc::kNotFound,
          "finding the outlets: none is named \"{}\". Check plug or pcmk_host_map against the action list",
          plug);
    }
    return {};
  }

  const Options& options_;
  Trace& trace_;
  std::vector<Model> candidates_;
  Model model_;
  Snmp snmp_;
  std::set<Number> outlets_;
  bool login_refused_ = false;
};

}  // namespace

Result<std::unique_ptr<PowerDevice>> create_outlets(const Options& options, Trace& trace) {
  if (acts_on_node(options) && split_list(options.text("plug"), options.text("plug_separator")).empty())
    return fail(Errc::kInvalidConfig, "Action {} needs plug: the number or name of an outlet",
                options.text("action"));
  if (auto loaded = load_snmp_library(); !loaded) return fail(loaded.error());
  auto models = check_security_options(options).and_then([&] { return model_options(options); });
  if (!models) return fail(models.error());
  return std::make_unique<Outlets>(options, trace, std::move(*models));
}

}  // namespace systole::fence::pdu
