// UnitManager over sd-bus.
#include <systemd/sd-bus.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <map>
#include <thread>
#include <utility>

#include "base/text.h"
#include "lrmd/systemd/manager.h"

namespace systole::lrmd {
namespace {

constexpr const char* kDirectAddress = "unix:path=/run/systemd/private";
constexpr const char* kSystemd = "org.freedesktop.systemd1";
constexpr const char* kManagerObject = "/org/freedesktop/systemd1";
constexpr const char* kManagerInterface = "org.freedesktop.systemd1.Manager";
constexpr const char* kProperties = "org.freedesktop.DBus.Properties";
constexpr Duration kCallTimeout = Seconds(25);
constexpr Duration kReconnectPause = Milliseconds(100);
constexpr std::size_t kMostJobResults = 1024;

using Bus = std::unique_ptr<sd_bus, decltype(&sd_bus_close_unref)>;
using Message = std::unique_ptr<sd_bus_message, decltype(&sd_bus_message_unref)>;

struct Method {
  const char* object;
  const char* interface;
  const char* name;
  Duration timeout = kCallTimeout;
};

Method of_manager(const char* name) { return {kManagerObject, kManagerInterface, name}; }

std::uint64_t microseconds(Duration time) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(1, time / std::chrono::microseconds(1)));
}

Bus connect_directly() {
  sd_bus* raw = nullptr;
  if (sd_bus_new(&raw) < 0) return {nullptr, sd_bus_close_unref};
  Bus bus(raw, sd_bus_close_unref);
  if (sd_bus_set_address(raw, kDirectAddress) < 0 || sd_bus_start(raw) < 0) bus.reset();
  return bus;
}

Error to_error(const char* method, int code, const sd_bus_error& error) {
  const std::string_view name = error.name != nullptr ? error.name : "";
  const std::string text = error.message != nullptr ? error.message : std::strerror(-code);
  if (code == -EACCES || code == -EPERM)
    return {Errc::kDenied, fmt::format("systemd denied {}: {}", method, text)};
  if (name.starts_with(kSystemd) || name == SD_BUS_ERROR_INVALID_ARGS || name == SD_BUS_ERROR_NOT_SUPPORTED ||
      name == SD_BUS_ERROR_FAILED || name.starts_with("org.freedesktop.DBus.Error.Unknown"))
    return {Errc::kInvalidArgument, fmt::format("systemd refused {}: {}", method, text)};
  return {Errc::kUnavailable, fmt::format("systemd did not answer {}: {}", method, text)};
}

std::string read_string(sd_bus_message* variant) {
  const char *text = nullptr, *type = nullptr;
  if (sd_bus_message_peek_type(variant, nullptr, &type) > 0 && type != nullptr && *type == 't') {
    std::uint64_t number = 0;
    return sd_bus_message_read(variant, "v", "t", &number) > 0 ? std::to_string(number) : "";
  }
  return sd_bus_message_read(variant, "v", "s", &text) > 0 ? text : "";
}

std::vector<std::string> read_strings(sd_bus_message* variant) {
  std::vector<std::string> all;
  if (sd_bus_message_enter_container(variant, 'v', "as") <= 0) return all;
  sd_bus_message_enter_container(variant, 'a', "s");
  for (const char* text = nullptr; sd_bus_message_read(variant, "s", &text) > 0;) all.emplace_back(text);
  sd_bus_message_exit_container(variant);
  sd_bus_message_exit_container(variant);
  return all;
}

// The reply to GetAll of the Unit interface. `job_object` is set if the unit has a job.
UnitState read_unit(sd_bus_message* reply, std::string& job_object) {
  UnitState state;
  const std::map<std::string_view, std::string*> strings{{"Id", &state.id},
                                                         {"LoadState", &state.load_state},
                                                         {"ActiveState", &state.active_state},
                                                         {"SubState", &state.sub_state}};
  int condition = 1;
  std::uint64_t condition_checked = 0;
  const char* job = "";
  sd_bus_message_enter_container(reply, 'a', "{sv}");
  while (sd_bus_message_enter_container(reply, 'e', "sv") > 0) {
    const char* key = "";
    sd_bus_message_read(reply, "s", &key);
    const std::string_view name = key;
    if (const auto found = strings.find(name); found != strings.end()) {
      *found->second = read_string(reply);
    } else if (name == "DropInPaths" || name == "After") {
      (name == "After" ? state.after : state.drop_ins) = read_strings(reply);
    } else if (name == "Job") {
      sd_bus_message_read(reply, "v", "(uo)", &state.job, &job);
    } else if (name == "ConditionResult") {
      sd_bus_message_read(reply, "v", "b", &condition);
    } else if (name == "ConditionTimestamp") {
      sd_bus_message_read(reply, "v", "t", &condition_checked);
    } else {
      sd_bus_message_skip(reply, "v");
    }
    if (sd_bus_message_exit_container(reply) < 0) break;
  }
  state.condition_failed = condition == 0 && condition_checked != 0;
  job_object = job;
  return state;
}

class BusUnitManager : public UnitManager {
 public:
  Time now() const override { return Time(std::chrono::steady_clock::now().time_since_epoch()); }

  Result<UnitState> state(const std::string& unit) override {
    const auto loaded = call(of_manager("LoadUnit"), "s", unit.c_str());
    if (!loaded) return fail(loaded.error());
    const char* object = "";
    sd_bus_message_read(loaded->get(), "o", &object);
    const auto all = call({object, kProperties, "GetAll"}, "s", "org.freedesktop.systemd1.Unit");
    if (!all) return fail(all.error());
    std::string job;
    UnitState found = read_unit(all->get(), job);
    found.object = object;
    if (found.active_state.empty()) return fail(Errc::kUnavailable, "systemd reported no state of {}", unit);
    if (found.job == 0) return found;
    found.job_type = get(job, "org.freedesktop.systemd1.Job", "JobType");
    if (found.job_type.empty()) return fail(Errc::kUnavailable, "a job of {} has just ended", unit);
    return found;
  }

  std::string property(const UnitState& unit, const std::string& name) override {
    std::string type = unit.id.substr(unit.id.rfind('.') + 1);
    if (!type.empty()) type[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(type[0])));
    return get(unit.object, fmt::format("{}.{}", kSystemd, type), name);
  }

  Result<std::size_t> processes(const std::string& unit) override {
    const auto reply = call(of_manager("GetUnitProcesses"), "s", unit.c_str());
    if (!reply) return fail(reply.error());
    std::size_t count = 0;
    sd_bus_message_enter_container(reply->get(), 'a', "(sus)");
    while (sd_bus_message_read(reply->get(), "(sus)", nullptr, nullptr, nullptr) > 0) ++count;
    return count;
  }

  Result<std::uint32_t> enqueue(Verb verb, const std::string& unit, Ordering ordering) override {
    constexpr std::array kMethods{"StartUnit", "StopUnit", "ReloadUnit"};
    const auto reply = call(of_manager(kMethods.at(static_cast<std::size_t>(verb))), "ss", unit.c_str(),
                            ordering == Ordering::kObey ? "replace" : "ignore-dependencies");
    if (!reply) return fail(reply.error());
    const char* object = "";
    sd_bus_message_read(reply->get(), "o", &object);
    const std::string path = object;  // It ends with the job's id.
    return leading_number<std::uint32_t>(path.substr(path.rfind('/') + 1));
  }

  Result<std::vector<QueuedJob>> blockers(std::uint32_t job) override {
    // systemd lists under "before" the jobs that this one waits for.
    const auto reply = call(of_manager("GetJobBefore"), "u", job);
    if (!reply) return fail(reply.error());
    std::vector<QueuedJob> jobs;
    std::uint32_t id = 0;
    const char* unit = "";
    sd_bus_message_enter_container(reply->get(), 'a', "(usssoo)");
    while (sd_bus_message_read(reply->get(), "(usssoo)", &id, &unit, nullptr, nullptr, nullptr, nullptr) > 0)
      jobs.push_back({id, unit});
    return jobs;
  }

  std::string job_result(std::uint32_t job) const override {
    const auto found = job_results_.find(job);
    return found == job_results_.end() ? "" : found->second;
  }

  void reset_failed(const std::string& unit) override {
    (void)call(of_manager("ResetFailedUnit"), "s", unit.c_str());  // Refused for a unit that is not loaded.
  }

  Result<void> set_drop_in(const std::string& path, const std::string& text) override {
    const std::filesystem::path file = path;
    std::error_code error, ignored;
    if (text.empty()) {
      if (std::filesystem::remove(file, error)) std::filesystem::remove(file.parent_path(), ignored);
    } else if (!std::filesystem::exists(file, ignored)) {
      const std::string draft = path + ".new";
      std::filesystem::create_directories(file.parent_path(), ignored);
      if (!(std::ofstream(draft) << text << std::flush))
        return fail(Errc::kIo, "cannot write {}: {}", draft, std::strerror(errno));
      std::filesystem::rename(draft, file, error);
    }
    if (error) return fail(Errc::kIo, "cannot change {}: {}", path, error.message());
    return {};
  }

  Result<void> reload(Duration patience) override {
    const auto reply = call({kManagerObject, kManagerInterface, "Reload", patience}, "");
    if (!reply && reply.error().code != Errc::kUnavailable) return fail(reply.error());
    return {};
  }

  Changes wait(Duration most) override {
    const Time end = now() + most;
    if (!bus_) std::this_thread::sleep_for(std::min(most, kReconnectPause));
    while (bus_ && changes_.objects.empty() && !changes_.unknown && now() < end) {
      const int waited = sd_bus_wait(bus_.get(), microseconds(end - now()));
      if (waited < 0 && waited != -EINTR) bus_.reset();
      dispatch();
    }
    changes_.unknown = changes_.unknown || !bus_;
    return std::exchange(changes_, {});
  }

 private:
  Result<void> connect() {
    bus_ = connect_directly();
    if (!bus_) {
      sd_bus* raw = nullptr;
      if (const int code = sd_bus_open_system(&raw); code < 0)
        return fail(Errc::kNotFound, "cannot connect to systemd: {}", std::strerror(-code));
      bus_.reset(raw);
      sd_bus_match_signal(raw, nullptr, kSystemd, nullptr, nullptr, nullptr, nullptr, nullptr);
    }
    sd_bus_add_filter(bus_.get(), nullptr, on_message, this);
    sd_bus_call_method_async(bus_.get(), nullptr, kSystemd, kManagerObject, kManagerInterface, "Subscribe",
                             nullptr, nullptr, "");
    changes_.unknown = changes_.unknown || std::exchange(was_connected_, true);
    return {};
  }

  template <typename... Args>
  Result<Message> call(const Method& method, const char* types, Args... args) {
    if (const auto connected = bus_ ? Result<void>() : connect(); !connected) return fail(connected.error());
    sd_bus_message* raw = nullptr;
    int code = sd_bus_message_new_method_call(bus_.get(), &raw, kSystemd, method.object, method.interface,
                                              method.name);
    const Message request(std::exchange(raw, nullptr), sd_bus_message_unref);
    if (code >= 0) code = sd_bus_message_append(request.get(), types, args...);
    sd_bus_error error{};
    if (code >= 0) code = sd_bus_call(bus_.get(), request.get(), microseconds(method.timeout), &error, &raw);
    Result<Message> reply = Message(raw, sd_bus_message_unref);
    if (code < 0) reply = fail(to_error(method.name, code, error));
    sd_bus_error_free(&error);
    if (!reply && reply.error().code == Errc::kUnavailable) bus_.reset();
    dispatch();
    return reply;
  }

  std::string get(const std::string& object, const std::string& interface, const std::string& name) {
    const auto reply = call({object.c_str(), kProperties, "Get"}, "ss", interface.c_str(), name.c_str());
    return reply ? read_string(reply->get()) : "";
  }

  // Takes the signals that have arrived.
  void dispatch() {
    while (bus_) {
      const int code = sd_bus_process(bus_.get(), nullptr);
      if (code == 0) return;
      if (code < 0) bus_.reset();
    }
  }

  static int on_message(sd_bus_message* message, void* self, sd_bus_error*) {
    static_cast<BusUnitManager*>(self)->note(message);
    return 0;
  }

  void note(sd_bus_message* message) {
    if (sd_bus_message_is_signal(message, kProperties, "PropertiesChanged") > 0) {
      changes_.objects.insert(sd_bus_message_get_path(message));
    } else if (sd_bus_message_is_signal(message, kManagerInterface, "Reloading") > 0) {
      changes_.unknown = true;
    } else if (sd_bus_message_is_signal(message, kManagerInterface, "JobRemoved") > 0) {
      std::uint32_t id = 0;
      const char *object = "", *result = "";
      if (sd_bus_message_read(message, "uoss", &id, &object, nullptr, &result) <= 0) return;
      changes_.objects.insert(object);
      job_results_[id] = result;
      if (job_results_.size() > kMostJobResults) job_results_.erase(job_results_.begin());
    }
  }

  Bus bus_{nullptr, sd_bus_close_unref};
  bool was_connected_ = false;
  Changes changes_;
  std::map<std::uint32_t, std::string> job_results_;
};

}  // namespace

std::unique_ptr<UnitManager> bus_unit_manager() { return std::make_unique<BusUnitManager>(); }

}  // namespace systole::lrmd
