#include "admin/session/context.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "admin/session/host.h"
#include "admin/session/tcp_ports.h"

extern char** environ;

namespace systole::cli {
namespace {

class ProcessConsole : public Console {
 public:
  ~ProcessConsole() override {
    flush();
    if (file_ != nullptr) std::fclose(file_);
  }
  void out(std::string_view text) override {
    note(std::fwrite(text.data(), 1, text.size(), file_ != nullptr ? file_ : stdout) == text.size());
  }
  void err(std::string_view text) override {
    flush();
    std::fwrite(text.data(), 1, text.size(), stderr);
  }
  void flush() override { note(std::fflush(file_ != nullptr ? file_ : stdout) == 0); }
  Result<void> written() override {
    flush();
    if (error_ == 0) return {};
    return fail(Errc::kIo, "the output is incomplete, because it could not be written: {}",
                std::strerror(error_));
  }
  Result<void> redirect(const std::string& path) override {
    file_ = std::fopen(path.c_str(), "we");
    if (file_ == nullptr) return fail(Errc::kIo, "cannot write {}: {}", path, std::strerror(errno));
    return {};
  }
  Result<std::string> input() override { return read_file("-"); }
  bool terminal() const override { return file_ == nullptr && ::isatty(1) == 1 && ::isatty(0) == 1; }
  bool colour() const override {
    const char* kind = std::getenv("TERM");
    return file_ == nullptr && ::isatty(1) == 1 && kind != nullptr && std::strcmp(kind, "dumb") != 0 &&
           std::getenv("NO_COLOR") == nullptr;
  }

 private:
  void note(bool good) {
    if (!good && error_ == 0) error_ = errno;
  }
  std::FILE* file_ = nullptr;
  int error_ = 0;  // The first.
};

}  // namespace

std::string Context::variable(const std::string& key) const {
  const auto at = environment.find(key);
  return at == environment.end() ? "" : at->second;
}

Context process_context(std::string name, std::vector<std::string> args) {
  static ProcessConsole console;
  Context context;
  context.name = std::move(name);
  context.args = std::move(args);
  context.console = &console;
  context.paths = paths_from_environment();
  context.choice = choice_from_environment();
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::size_t equals = text.find('=');
    if (equals != std::string_view::npos)
      context.environment.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  context.now = [] { return host_now(); };
  context.try_ports = try_connections;
  context.open = [paths = context.paths, client = context.name](const SessionChoice& choice) {
    return open_session(choice, paths, client);
  };
  return context;
}

}  // namespace systole::cli
