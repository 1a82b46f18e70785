// systole-bundle NODE AGENT ACTION: runs the agent of a bundle's container so that the container becomes the
// guest node NODE. It adds mounts of this host's programs, with their libraries and loader, and replaces the
// members' shared key by the replica's own. systole-in-bundle is the other half.
#include <link.h>
#include <sys/auxv.h>
#include <unistd.h>

#include <cstdio>
#include <cstring>
#include <filesystem>
#include <map>
#include <sstream>

#include "base/ocf.h"
#include "base/os/asio_runtime.h"
#include "base/os/run_program.h"
#include "base/paths.h"
#include "base/version_option.h"
#include "lrmd/invocation.h"
#include "lrmd/remote_keys.h"
#include "lrmd/replica_keys.h"
#include "lrmd/watch/watching_agents.h"

namespace systole::daemon {
namespace {

namespace fs = std::filesystem;

const fs::path kTop = "/opt/systole-bundle";  // In the container.
constexpr const char* kKeyInside = "/etc/pacemaker/authkey";

using Mounts = std::map<fs::path, fs::path>;  // Target in the container, and source.

std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

fs::path own_loader() {
  fs::path found;
  ::dl_iterate_phdr(
      [](dl_phdr_info* object, std::size_t, void* result) {
        if (object->dlpi_addr == ::getauxval(AT_BASE)) *static_cast<fs::path*>(result) = object->dlpi_name;
        return 0;
      },
      &found);
  return found;
}

// False: the program is static.
Result<bool> add_program(const fs::path& program, Mounts& mounts) {
  if (::access(program.c_str(), X_OK) != 0) return fail(Errc::kNotFound, "{} is missing", program.string());
  mounts[kTop / "programs" / program.filename()] = program;
  const auto listed =
      run_program({.words = {own_loader(), "--list", program}, .capture = ProgramCall::Capture::kMerged});
  if (!listed) return fail(listed.error());
  bool dynamic = false;
  std::istringstream lines(listed->output);
  for (std::string line; std::getline(lines, line);) {
    std::string name, arrow, path;
    std::istringstream(line) >> name >> arrow >> path;
    if (arrow != "=>" || name.starts_with('/')) continue;
    mounts[kTop / "lib" / name] = path;
    dynamic = true;
  }
  return dynamic;
}

// Links for the container: the names of all tools, and the process helper.
Result<void> link_tools(const fs::path& tools, const fs::path& links, bool helper_is_dynamic) {
  std::error_code error;
  const auto link = [&](const fs::path& name, const fs::path& target) {
    fs::remove(links / name, error);
    if (!error) fs::create_symlink(target, links / name, error);
  };
  link("systole-execd", helper_is_dynamic ? kTop / "run" : kTop / "programs/systole-execd");
  if (!error) link("systole-check", kTop / "run");
  for (fs::directory_iterator it(tools, error), end; !error && it != end; it.increment(error)) {
    std::error_code other;
    if (it->is_symlink(other) && fs::equivalent(it->path(), tools / "systole", other))
      link(it->path().filename(), kTop / "run");
    if (error) break;
  }
  if (error) return fail(Errc::kIo, "cannot make links in {}: {}", links.string(), error.message());
  return {};
}

// Our compiled agents could not load their libraries in the container. A script takes their place, which runs
// Process with the host's libraries, and says of the others why they belong on the host.
void replace_compiled_agents(Files& files, const Paths& paths, Mounts& mounts) {
  const fs::path provider = fs::path(paths.own_agents) / "systole";
  for (const std::string& name : files.list(provider).value_or(std::vector<std::string>{})) {
    if (const auto content = files.read(provider / name); content && !as_text(*content).starts_with("#!"))
      mounts[kTop / "agents/systole" / name] = fs::path(paths.tools) / "systole-in-bundle";
  }
}

Result<Mounts> prepare(const Paths& paths, const std::string& node) {
  const auto files = posix_files();
  const auto key =
      lrmd::write_replica_key(paths, lrmd::remote_key_path(), variable("OCF_RESKEY_CRM_meta_on_node"), node);
  if (!key) return fail(key.error());
  const fs::path tools = paths.tools, own = fs::path(*key).parent_path();
  Mounts mounts{{kKeyInside, *key},
                {kTop / "bin", own / "bin"},
                {kTop / "lib/ld.so", own_loader()},
                {kTop / "agents", paths.own_agents}};
  // So a run-command that ends in Pacemaker's daemon works too.
  for (const fs::path& name :
       {kTop / "run", fs::path("/usr/sbin/pacemaker-remoted"), fs::path("/usr/sbin/pacemaker_remoted")})
    mounts[name] = tools / "systole-in-bundle";
  replace_compiled_agents(*files, paths, mounts);
  for (const fs::path& program : {tools / "systole-remote", tools / "systole", tools / "systole-check",
                                  fs::path(lrmd::process_program(paths))})
    if (const auto added = add_program(program, mounts); !added) return fail(added.error());
  const auto helper = add_program(tools / "systole-execd", mounts);
  if (!helper) return fail(helper.error());
  return files->make_directory(own / "bin", 0755)
      .and_then([&] { return link_tools(tools, own / "bin", *helper); })
      .transform([&] { return mounts; });
}

Result<std::string> with_mounts(std::string options, const Mounts& mounts) {
  const std::string shared = fmt::format(" -v {0}:{0}", kKeyInside);
  const std::size_t at = options.rfind(shared);
  if (at == std::string::npos) return fail(Errc::kUnsupported, "only podman and docker can run it");
  std::string ours;
  for (const auto& [target, source] : mounts) {
    // The agent splits its options at spaces.
    if (source.string().find_first_of(" \t\n:*?[") != std::string::npos)
      return fail(Errc::kUnsupported, "the path {} cannot be mounted", source.string());
    ours += fmt::format(" -v {}:{}:ro", source.string(), target.string());
  }
  return options.replace(at, shared.size(), ours);
}

int run_agent(const std::string& node, char** agent) {
  const auto options = prepare(paths_from_environment(), node).and_then([](const Mounts& mounts) {
    return with_mounts(variable("OCF_RESKEY_run_opts"), mounts);
  });
  if (options) {
    ::setenv("OCF_RESKEY_run_opts", options->c_str(), 1);
    ::execvp(agent[0], agent);
  }
  fmt::print(stderr, "{}Cannot prepare the container of {}: {}\n", lrmd::kReasonPrefix, node,
             options ? std::strerror(errno) : options.error().message);
  return ocf::kNotInstalled;
}

}  // namespace
}  // namespace systole::daemon

int main(int argc, char** argv) {
  if (argc == 4) return systole::daemon::run_agent(argv[1], argv + 2);
  if (systole::answered_version(argc, argv)) return 0;
  std::fputs("usage: systole-bundle NODE AGENT ACTION\nThe cluster runs it to start a bundle's container.\n",
             stderr);
  return 64;
}
