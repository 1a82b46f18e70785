#include "membership/corosync/corosync_access.h"

#include <algorithm>
#include <filesystem>
#include <thread>

#include "membership/corosync/corosync_libraries.h"

namespace systole::membership {
namespace {

constexpr Seconds kUsualStart{2};
constexpr Seconds kSlowStart{30};
constexpr auto kPause = std::chrono::milliseconds(50);

// Whether the file had to be written.
Result<bool> write_file(Files& files, const std::string& conf, unsigned uid) {
  const std::string folder = std::filesystem::path(conf).parent_path() / "uidgid.d";
  const std::string text =
      fmt::format("# Written by systoled: lets its user use Corosync.\nuidgid {{\n  uid: {}\n}}\n", uid);
  if (const auto there = files.read(folder + "/systole"); there && as_text(*there) == text) return false;
  if (auto made = files.make_directory(folder, 0755); !made) return fail(made.error());
  return files.write_atomic(folder + "/systole", as_bytes(text), 0644).transform([] { return true; });
}

bool tell_running(unsigned uid) {
  cmap_handle_t handle = 0;
  if (corosync().cmap_initialize(&handle) != CS_OK) return false;
  const bool set = corosync().cmap_set_uint8(handle, fmt::format("uidgid.uid.{}", uid).c_str(), 1) == CS_OK;
  corosync().cmap_finalize(handle);
  return set;
}

bool tell_within(Duration time, unsigned uid) {
  for (Duration waited{}; waited < time; waited += kPause) {
    if (tell_running(uid)) return true;
    std::this_thread::sleep_for(kPause);
  }
  return false;
}

bool corosync_has_process(Files& files) {
  const auto names = files.list("/proc");
  return names && std::ranges::any_of(*names, [&](const std::string& name) {
           const auto program = files.read(fmt::format("/proc/{}/comm", name));
           return program && as_text(*program) == "corosync\n";
         });
}

// A Corosync that is starting may have looked for a new file too early. One that starts later will read it.
Result<void> tell(Files& files, unsigned uid, bool file_is_new, const Logger& log) {
  for (Seconds waited{}; waited < kSlowStart; waited += kUsualStart) {
    if (waited == kUsualStart)
      log.notice("Waiting up to {} s for Corosync to finish starting", kSlowStart.count());
    if (tell_within(kUsualStart, uid)) return {};
    if (!file_is_new || !corosync_has_process(files))
      return fail(Errc::kUnavailable,
                  "Corosync does not answer yet; if it refuses user {} once it runs, restart systoled", uid);
  }
  return fail(Errc::kUnavailable,
              "Corosync has not answered within {} s; if it refuses user {} later, restart systoled",
              kSlowStart.count(), uid);
}

}  // namespace

Result<void> admit_to_corosync(Files& files, const std::string& conf, unsigned uid, const Logger& log) {
  if (auto loaded = load_corosync_libraries(); !loaded) return loaded;
  const auto written = write_file(files, conf, uid);
  auto told = tell(files, uid, written.value_or(true), log);
  if (!written) return fail(written.error());
  return told;
}

}  // namespace systole::membership
