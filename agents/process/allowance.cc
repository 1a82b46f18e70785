#include "agents/process/allowance.h"

#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <fstream>
#include <map>

#include "base/text.h"

namespace systole::agents::process {
namespace {

constexpr rlim_t kUsualOpenFiles = 65536;

struct LimitKind {
  const char* parameter;
  int resource;
  bool counts_bytes;
  const char *summary, *description;
};
constexpr LimitKind kLimitKinds[] = {
    {"limit_nofile", RLIMIT_NOFILE, false, "Limit of open files",
     "A number, infinity, or SOFT:HARD, like LimitNOFILE of systemd. By default the soft limit is raised to "
     "65536, "
     "as far as the daemon's hard limit allows."},
    {"limit_nproc", RLIMIT_NPROC, false, "Limit of the user's processes and threads",
     "Written like limit_nofile. By default it is the daemon's."},
    {"limit_memlock", RLIMIT_MEMLOCK, true, "Limit of locked memory",
     "Written like limit_nofile, in bytes or with K, M, G or T. By default it is the daemon's."},
    {"limit_core", RLIMIT_CORE, true, "Limit of a core dump's size",
     "Written like limit_memlock. By default it is the daemon's."},
    {"limit_stack", RLIMIT_STACK, true, "Limit of the stack's size",
     "Written like limit_memlock. By default it is the daemon's."}};

rlimit present_limit(int resource) {
  rlimit limit{};
  ::getrlimit(resource, &limit);
  return limit;
}

std::optional<rlim_t> limit_from(std::string_view text, const LimitKind& kind) {
  if (text == "infinity") {
    rlim_t most = RLIM_INFINITY;
    // The kernel takes no larger number for open files.
    if (kind.resource == RLIMIT_NOFILE) std::ifstream("/proc/sys/fs/nr_open") >> most;
    return most;
  }
  const auto number = take_number<rlim_t>(text);
  if (!number || text.empty()) return number;
  const std::size_t unit = std::string_view("KMGT").find(text);
  if (!kind.counts_bytes || text.size() > 1 || unit == std::string_view::npos) return std::nullopt;
  const std::uint64_t factor = std::uint64_t{1} << (10 * (unit + 1));
  return *number <= RLIM_INFINITY / factor ? std::optional<rlim_t>(*number * factor) : std::nullopt;
}

Result<rlimit> read_limit(const std::string& given, const LimitKind& kind) {
  const std::size_t colon = given.find(':');
  const auto soft = limit_from(given.substr(0, colon), kind);
  const auto hard = colon == std::string::npos ? soft : limit_from(given.substr(colon + 1), kind);
  if (!soft || !hard)
    return fail(Errc::kInvalidArgument, "{} is \"{}\"; write {}, infinity, or SOFT:HARD", kind.parameter,
                given, kind.counts_bytes ? "a size such as 64M" : "a number");
  if (*soft > *hard)
    return fail(Errc::kInvalidArgument, "{} is \"{}\", but the soft limit cannot be above the hard one",
                kind.parameter, given);
  return rlimit{*soft, *hard};
}

Result<std::vector<unsigned>> read_capabilities() {
  static const std::map<std::string, unsigned> kKnown{{"cap_net_bind_service", CAP_NET_BIND_SERVICE},
                                                      {"cap_net_raw", CAP_NET_RAW},
                                                      {"cap_net_admin", CAP_NET_ADMIN}};
  std::vector<unsigned> capabilities;
  for (const std::string& word : split(parameter("ambient_capabilities"))) {
    const auto known = kKnown.find(lower_case(word));
    if (known == kKnown.end())
      return fail(Errc::kInvalidArgument,
                  "ambient_capabilities has \"{}\"; use CAP_NET_BIND_SERVICE, CAP_NET_RAW or CAP_NET_ADMIN",
                  word);
    capabilities.push_back(known->second);
  }
  return capabilities;
}

// A capability must be inheritable before it can be ambient.
bool make_ambient(unsigned capability) {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3]{};
  if (::syscall(SYS_capget, &header, sets) != 0) return false;
  sets[CAP_TO_INDEX(capability)].inheritable |= CAP_TO_MASK(capability);
  return ::syscall(SYS_capset, &header, sets) == 0 &&
         ::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, capability, 0, 0) == 0;
}

}  // namespace

std::vector<AgentParameter> allowance_parameters() {
  std::vector<AgentParameter> parameters{
      {{"umask", "string", "0022", "Umask",
        "The octal mask for the permissions of the files that the program creates."}},
      {{"ambient_capabilities", "string", "", "Capabilities",
        "Rights for a user other than root, separated by blanks. CAP_NET_BIND_SERVICE allows ports below "
        "1024. "
        "The others are CAP_NET_RAW and CAP_NET_ADMIN."}}};
  for (const LimitKind& kind : kLimitKinds)
    parameters.push_back({{kind.parameter, "string", "", kind.summary, kind.description}});
  return parameters;
}

Result<Allowance> read_allowance() {
  const auto mask = number_from<mode_t>(parameter("umask", "0022"), 8);
  if (!mask || *mask > 0777)
    return fail(Errc::kInvalidArgument, "umask is \"{}\", which is no octal mask such as 0027",
                parameter("umask"));
  const auto capabilities = read_capabilities();
  if (!capabilities) return fail(capabilities.error());
  Allowance allowance{.capabilities = *capabilities, .umask = *mask};
  for (const LimitKind& kind : kLimitKinds) {
    if (const std::string given = parameter(kind.parameter); !given.empty()) {
      const auto values = read_limit(given, kind);
      if (!values) return fail(values.error());
      allowance.limits.push_back({kind.parameter, kind.resource, *values});
    } else if (kind.resource == RLIMIT_NOFILE) {
      rlimit files = present_limit(RLIMIT_NOFILE);
      files.rlim_cur = std::clamp(kUsualOpenFiles, files.rlim_cur, files.rlim_max);
      allowance.limits.push_back({kind.parameter, kind.resource, files});
    }
  }
  return allowance;
}

Result<void> prepare_allowance(const Allowance& allowance) {
  for (const Allowance::Limit& limit : allowance.limits) {
    const rlimit present = present_limit(limit.resource), raised{present.rlim_cur, limit.values.rlim_max};
    if (raised.rlim_max > present.rlim_max && ::setrlimit(limit.resource, &raised) != 0)
      return fail(Errc::kDenied, "cannot raise {} above this node's hard limit of {}: {}", limit.parameter,
                  present.rlim_max, std::strerror(errno));
  }
  // The change of user clears the ambient capabilities. With the permitted ones kept, they can be raised
  // again.
  if (allowance.capabilities.empty() || (std::ranges::all_of(allowance.capabilities, make_ambient) &&
                                         ::prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0) == 0))
    return {};
  return fail(Errc::kDenied, "cannot grant {}: {}", parameter("ambient_capabilities"), std::strerror(errno));
}

void apply_allowance(const Allowance& allowance) {
  ::umask(allowance.umask);
  for (const Allowance::Limit& limit : allowance.limits) ::setrlimit(limit.resource, &limit.values);
  std::ranges::for_each(allowance.capabilities, make_ambient);
}

}  // namespace systole::agents::process
