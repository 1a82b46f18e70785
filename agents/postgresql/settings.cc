#include "agents/postgresql/settings.h"

#include <fcntl.h>
#include <glob.h>

#include <algorithm>

#include "agents/postgresql/child.h"
#include "agents/postgresql/config_files.h"
#include "agents/postgresql/data_directory.h"
#include "agents/postgresql/environment.h"
#include "agents/postgresql/own_settings.h"
#include "base/text.h"
#include "cib/reading/resources.h"

namespace systole::agents::postgresql {
namespace {

constexpr Seconds kToolLimit{15};
constexpr unsigned kOldestVersion = 14;

std::vector<Path> paths_like(const char* pattern) {
  glob_t found{};
  std::vector<Path> paths;
  if (::glob(pattern, 0, nullptr, &found) == 0) paths.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  ::globfree(&found);
  return paths;
}

// Debian has its configurations in /etc/postgresql/VERSION/NAME. Elsewhere they are in the data directory.
std::vector<Layout> usual_layouts() {
  std::vector<Layout> layouts;
  for (const Path& config : paths_like("/etc/postgresql/*/*/postgresql.conf")) {
    const std::string name = config.parent_path().filename(),
                      version = config.parent_path().parent_path().filename();
    layouts.push_back({.bin = fmt::format("/usr/lib/postgresql/{}/bin", version),
                       .data = fmt::format("/var/lib/postgresql/{}/{}", version, name),
                       .config = config,
                       .log = fmt::format("/var/log/postgresql/postgresql-{}-{}.log", version, name)});
  }
  for (const Path& server : paths_like("/usr/pgsql-*/bin/postgres")) {
    const std::string version =
        server.parent_path().parent_path().filename().string().substr(std::size("pgsql"));
    layouts.push_back({.bin = server.parent_path(), .data = fmt::format("/var/lib/pgsql/{}/data", version)});
  }
  if (is_there("/usr/bin/postgres")) layouts.push_back({.bin = "/usr/bin", .data = "/var/lib/pgsql/data"});
  return layouts;
}

Path path_parameter(const char* name) {
  const Path path = Path(parameter(name)).lexically_normal();
  return path.has_filename() ? path : path.parent_path();
}

// Debian's postgresql.conf names its data directory. Without a readable one, the usual place is better than
// none.
void ask_for_data_directory(Layout& layout) {
  if (layout.config.empty()) return;
  const auto said = run_tool(layout.owner,
                             {layout.tool("postgres"), "-D", layout.config.parent_path(), "-c",
                              "config_file=" + layout.config.string(), "-C", "data_directory"},
                             kToolLimit);
  if (said && !said->empty()) layout.data = said->back();
}

// A restored copy in a second instance has the record too, but not the mark. Release 0.3.0 left no mark.
void prefer_known(std::vector<Layout>& layouts) {
  const auto narrow = [&](const auto& is_known) {
    if (std::ranges::count_if(layouts, is_known) == 1) std::erase_if(layouts, std::not_fn(is_known));
  };
  narrow([](Layout each) {
    std::error_code error;
    each.data = weakly_canonical(each.data, error);
    return stored_mark(each).resource == resource_name();
  });
  narrow([](const Layout& each) { return stored_record(each) && stored_mark(each).resource.empty(); });
}

Result<Layout> choose_layout(const Layout& given) {
  std::vector<Layout> layouts = usual_layouts();
  std::erase_if(layouts, [&](const Layout& each) {
    return (!given.bin.empty() && each.bin != given.bin) ||
           (!given.config.empty() && each.config != given.config);
  });
  for (Layout& each : layouts) {
    each.owner = given.owner;
    ask_for_data_directory(each);
  }
  std::erase_if(layouts, [&](const Layout& each) { return !given.data.empty() && each.data != given.data; });
  prefer_known(layouts);
  if (layouts.size() == 1) return layouts.front();
  std::vector<std::string> places;
  places.reserve(layouts.size());
  for (const Layout& each : layouts) places.push_back(each.data);
  if (!places.empty())
    return fail(Errc::kInvalidConfig,
                "PostgreSQL is set up more than once ({}); set the parameter data_directory",
                fmt::join(places, ", "));

  Layout layout = given;
  if (layout.bin.empty()) {
    std::vector<Path> servers = paths_like("/usr/lib/postgresql/*/bin/postgres");
    for (const Layout& each : usual_layouts())
      if (each.config.empty()) servers.push_back(each.bin / "postgres");
    if (servers.empty())
      return fail(Errc::kNotFound, "PostgreSQL is not installed; or set the parameter bin_directory");
    if (servers.size() > 1)
      return fail(Errc::kInvalidConfig,
                  "several versions of PostgreSQL are installed; set the parameter bin_directory");
    layout.bin = servers.front().parent_path();
  }
  if (layout.data.empty()) ask_for_data_directory(layout);
  if (layout.data.empty())
    return fail(layout.config.empty() ? Errc::kNotFound : Errc::kInvalidConfig,
                "no data directory of PostgreSQL was found; set the parameter data_directory");
  return layout;
}

Result<void> check_replaceable(const Path& data) {
  if (::eaccess(data.parent_path().c_str(), W_OK) != 0)
    return fail(Errc::kInvalidConfig,
                "the database's owner must be able to write to {}, where new copies are made",
                data.parent_path().string());
  if (is_mount_point(data))
    return fail(Errc::kInvalidConfig,
                "{} is a mount point, so it could not be replaced by a copy; use a directory in it",
                data.string());
  return {};
}

Result<void> check_directory(const Path& data) {
  if (auto checked = check_replaceable(data); !checked) return checked;
  if (std::error_code error; is_directory(data / "pg_wal", error))
    if (auto checked = check_replaceable(canonical(data / "pg_wal", error)); !checked) return checked;
  if (is_there(data / "recovery.signal"))
    return fail(Errc::kInvalidConfig,
                "{} has a file recovery.signal. If this copy is to become a replica, remove that file. Only "
                "if it is to replace the database, finish that recovery by hand",
                data.string());
  return {};
}

struct Demand {
  const char* setting;
  const char* unless_named;  // PostgreSQL's default. Null: it depends on the build.
  std::function<bool(const std::string&)> is_met;
  std::string reason;
};

std::vector<Demand> demands(std::size_t nodes) {
  const auto one_of = [](std::vector<std::string> good) {
    return [good = std::move(good)](const std::string& value) { return std::ranges::count(good, value) > 0; };
  };
  const auto at_least = [](std::size_t least) {
    return [least](const std::string& value) { return leading_number<std::size_t>(value) >= least; };
  };
  const auto is_reachable = [](const std::string& value) {
    return std::ranges::any_of(split(value, ", "), [](const std::string& host) {
      return host != "localhost" && host != "::1" && !host.starts_with("127.");
    });
  };
  std::vector<Demand> all = {
      {"wal_level", "replica", one_of({"replica", "logical"}), "replication needs replica or logical"},
      {"fsync", "on", one_of({"on"}), "a power loss would lose acknowledged transactions"},
      {"full_page_writes", "on", one_of({"on"}), "pg_rewind needs it"},
      {"synchronous_commit", "on", one_of({"on", "remote_apply"}),
       "commits must wait for the replicas' disks"},
      {"max_wal_senders", "10", at_least(2 * nodes), fmt::format("{} nodes need {}", nodes, 2 * nodes)},
      {"max_replication_slots", "10", at_least(2 * nodes), fmt::format("{} nodes need {}", nodes, 2 * nodes)},
      {"listen_addresses", "localhost", is_reachable, "the other nodes could not connect; set it to '*'"},
      {"unix_socket_directories", nullptr, [](const std::string& value) { return !value.empty(); },
       "the agent logs in through a socket"},
      {"recovery_min_apply_delay", "0", one_of({"0"}), "a replica must be ready to take over"}};
  for (const char* target : {"recovery_target", "recovery_target_lsn", "recovery_target_name",
                             "recovery_target_time", "recovery_target_xid"})
    all.push_back({target, "", one_of({""}), "a replica must replay all WAL"});
  return all;
}

Result<std::unique_ptr<Child>> ask_for(const Layout& layout, const char* setting) {
  std::vector<std::string> words = layout.server(layout.config);
  words.insert(words.end(), {"-C", setting});
  return Child::start(layout.owner, {words});
}

Result<std::string> answer_of(const Result<std::unique_ptr<Child>>& asked, Time deadline) {
  if (!asked) return fail(asked.error());
  const auto said = (*asked)->finish(deadline - clock_now());
  if (!said && said.error().code == Errc::kTimeout)
    return fail(Errc::kTimeout, "PostgreSQL takes too long to read its configuration");
  if (!said)
    return fail(Errc::kInvalidConfig, "PostgreSQL cannot read its configuration: {}", said.error().message);
  // An empty setting is answered with an empty line.
  if (said->empty())
    return fail(
        Errc::kIo,
        "postgres -C printed nothing when it was asked for a setting; SELinux may discard its output");
  return said->back();
}

}  // namespace

std::vector<std::string> Layout::server(const Path& config_file) const {
  return {tool("postgres"), "-D", data, "-c", "config_file=" + config_file.string()};
}

std::string resource_name() {
  const char* name = std::getenv("OCF_RESOURCE_INSTANCE");
  return cib::configured_id(name != nullptr ? name : "default");
}

Result<Layout> find_layout() {
  const auto owner = find_owner(parameter("user", "postgres"));
  if (!owner) return fail(owner.error());
  if (const auto acting = act_as(*owner); !acting) return fail(acting.error());
  auto layout = choose_layout({*owner, path_parameter("bin_directory"), path_parameter("data_directory"),
                               path_parameter("config_file")});
  if (!layout) return layout;
  std::error_code error;
  if (const Path real = weakly_canonical(layout->data, error); !error) layout->data = real;
  if (layout->config.empty()) layout->config = layout->data / "postgresql.conf";
  if (!is_there(layout->log.parent_path())) layout->log = beside(layout->data, ".log");
  layout->log = parameter("log_file", layout->log.string());
  return layout;
}

Result<std::string> configured_value(const Layout& layout, const char* setting) {
  return answer_of(ask_for(layout, setting), clock_now() + kToolLimit);
}

std::vector<std::string> raising_options(const Layout& layout, const std::map<std::string, unsigned>& least) {
  // A question takes longer than the start itself, so none is asked about a default that is high enough.
  const std::map<std::string, unsigned> defaults = {{"max_connections", 100},
                                                    {"max_worker_processes", 8},
                                                    {"max_wal_senders", 10},
                                                    {"max_prepared_transactions", 0},
                                                    {"max_locks_per_transaction", 64}};
  const auto named = settings_named_in({layout.config, layout.auto_config()});
  std::map<std::string, Result<std::unique_ptr<Child>>> asked;
  for (const auto& [setting, value] : least)
    if (value > (named && !named->contains(setting) ? defaults.at(setting) : 0))
      asked.emplace(setting, ask_for(layout, setting.c_str()));
  std::vector<std::string> options;
  for (const auto& [setting, child] : asked)
    if (const auto value = answer_of(child, clock_now() + kToolLimit);
        value && leading_number<unsigned>(*value) < least.at(setting))
      options.push_back(fmt::format("--{}={}", setting, least.at(setting)));
  return options;
}

Result<void> check_installation(const Layout& layout, std::size_t nodes, Time deadline) {
  for (const char* name :
       {"postgres", "psql", "pg_ctl", "pg_isready", "pg_controldata", "pg_rewind", "pg_basebackup"})
    if (::eaccess(layout.tool(name).c_str(), X_OK) != 0)
      return fail(Errc::kNotFound, "{} is not installed", layout.tool(name));
  if (auto directory = check_directory(layout.data); !directory) return directory;
  if (const auto environment = read_environment(layout); !environment) return fail(environment.error());
  if (const auto version = read_text(layout.data / "PG_VERSION");
      version && leading_number<unsigned>(*version) < kOldestVersion)
    return fail(Errc::kInvalidConfig, "{} is of PostgreSQL {}, and the agent needs {} or later",
                layout.data.string(), trimmed(*version), kOldestVersion);
  if (!is_there(layout.config) && layout.config.parent_path() == layout.data)
    return {};                               // It comes with the first copy.
  if (unfinished_rewind(layout)) return {};  // Its files may be cut short, and a copy replaces them.

  // PostgreSQL reads no configuration unless the directory that it is given exists.
  Layout present = layout;
  if (!is_there(layout.data)) present.data = layout.config.parent_path();
  if (const auto named = answer_of(ask_for(present, "data_directory"), deadline); !named) {
    return fail(named.error());
  } else if (std::error_code error;
             *named != present.data && weakly_canonical(Path(*named), error) != layout.data) {
    return fail(Errc::kInvalidConfig, "{} names the data directory {}, and not {}", layout.config.string(),
                *named, layout.data.string());
  }
  // Each question starts a server program, which takes long on a slow machine.
  std::vector<Demand> all = demands(nodes);
  const auto named = settings_named_in({layout.config, layout.auto_config()});
  const auto file_of = [&](const Demand& demand) {
    return named && named->contains(demand.setting) ? named->at(demand.setting) : layout.config;
  };
  std::erase_if(all, [&](const Demand& demand) {
    if (file_of(demand) == layout.auto_config()) return is_cleared_by_agent(demand.setting);
    return named && !named->contains(demand.setting) && demand.unless_named != nullptr &&
           demand.is_met(demand.unless_named);
  });
  std::vector<Result<std::unique_ptr<Child>>> asked;
  asked.reserve(all.size());
  for (const Demand& demand : all) asked.push_back(ask_for(present, demand.setting));
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto value = answer_of(asked[i], deadline);
    if (!value) return fail(value.error());
    if (!all[i].is_met(*value))
      return fail(Errc::kInvalidConfig, "{} is '{}' in {}: {}", all[i].setting, *value,
                  file_of(all[i]).string(), all[i].reason);
  }
  return {};
}

}  // namespace systole::agents::postgresql
