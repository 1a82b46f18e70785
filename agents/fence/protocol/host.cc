#include "agents/fence/protocol/host.h"

#include <fcntl.h>
#include <netdb.h>
#include <spawn.h>
#include <sys/wait.h>

#include <array>
#include <cstring>
#include <memory>

#include "base/os/fd.h"

namespace systole::fence {
namespace {

constexpr std::size_t kMostScriptOutput = 65536;

Result<pid_t> spawn_script(std::vector<std::string> words, const Fd& output) {
  std::vector<char*> argv;
  argv.reserve(words.size() + 1);
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, output.get(), STDOUT_FILENO);
  pid_t pid = 0;
  const int error = ::posix_spawnp(&pid, words.at(0).c_str(), &actions, nullptr, argv.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  if (error != 0) return fail(Errc::kIo, "could not be run: {}", std::strerror(error));
  return pid;
}

Result<std::string> first_line_of_script(const std::string& command) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return fail(Errc::kIo, "has no pipe: {}", std::strerror(errno));
  Fd reader(ends[0]);
  const auto pid = spawn_script(split_list(command, " \t"), Fd(ends[1]));
  if (!pid) return fail(pid.error());
  std::string output;
  std::array<char, 512> chunk{};
  for (ssize_t size = 0;
       output.size() < kMostScriptOutput && (size = ::read(reader.get(), chunk.data(), chunk.size())) > 0;) {
    output.append(chunk.data(), static_cast<std::size_t>(size));
  }
  reader.reset();
  int status = 0;
  if (::waitpid(*pid, &status, 0) < 0 || !WIFEXITED(status)) return fail(Errc::kIo, "did not exit normally");
  if (WEXITSTATUS(status) != 0) return fail(Errc::kIo, "exited with status {}", WEXITSTATUS(status));
  output.resize(std::min(output.find_first_of("\r\n"), output.size()));
  if (output.empty()) return fail(Errc::kIo, "printed nothing");
  return output;
}

}  // namespace

Milliseconds timeout_option(const Options& options, const std::string& name) {
  const Milliseconds limit = options.time(name);
  return limit == Milliseconds::zero() || options.flag("disable_timeout") ? std::chrono::hours(24) : limit;
}

std::string seconds_text(Duration time) {
  return fmt::format("{:g} s", static_cast<double>(to_ms(time)) / 1000);
}

Result<Endpoint> resolve_endpoint(const std::string& host, int port) {
  const bool bracketed = host.starts_with('[') && host.ends_with(']');
  const std::string name = bracketed ? host.substr(1, host.size() - 2) : host;
  addrinfo hints{};
  hints.ai_socktype = SOCK_DGRAM;
  addrinfo* list = nullptr;
  if (const int error = ::getaddrinfo(name.c_str(), nullptr, &hints, &list); error != 0)
    return fail(Errc::kNotFound, "could not resolve {}: {}. Check ip", host, gai_strerror(error));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(list, freeaddrinfo);
  const addrinfo* chosen = list;
  for (const addrinfo* each = list; each != nullptr && chosen->ai_family != AF_INET; each = each->ai_next) {
    if (each->ai_family == AF_INET) chosen = each;
  }
  std::array<char, NI_MAXHOST> text{};
  const int error =
      ::getnameinfo(chosen->ai_addr, chosen->ai_addrlen, text.data(), NI_MAXHOST, nullptr, 0, NI_NUMERICHOST);
  if (error != 0)
    return fail(Errc::kNotFound, "could not resolve {}: {}. Check ip", host, gai_strerror(error));
  return Endpoint{text.data(), chosen->ai_family == AF_INET6, port};
}

Result<std::string> secret_option(const Options& options, const std::string& name) {
  const std::string script = name + "_script";
  if (!options.given(script)) return options.text(name);
  auto line = first_line_of_script(options.text(script));
  if (!line) return fail(line.error().code, "the program in {} {}", script, line.error().message);
  return line;
}

Result<void> Trace::open(const Options& options) {
  verbose_ = options.flag("verbose") || options.integer("verbose_level") > 0;
  if (!options.given("debug_file")) return {};
  file_.open(options.text("debug_file"), std::ios::app);
  if (file_) return {};
  return fail(Errc::kIo, "Could not open debug_file {}: {}", options.text("debug_file"),
              std::strerror(errno));
}

void Trace::note(std::string_view text) {
  if (!verbose_ && !file_.is_open()) return;
  const std::chrono::duration<double> elapsed = monotonic_now() - began_;
  const std::string line = fmt::format("{:.4f} {}\n", elapsed.count(), text);
  if (verbose_) std::fputs(line.c_str(), stderr);
  if (file_.is_open()) file_ << line << std::flush;
}

}  // namespace systole::fence
