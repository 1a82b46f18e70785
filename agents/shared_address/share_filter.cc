#include "agents/shared_address/share_filter.h"

#include <fcntl.h>
#include <net/if.h>
#include <spawn.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "agents/ocf.h"

namespace systole::agents {
namespace {

// Its output. kNotFound: the program is not installed; kIo: it failed.
Result<std::string> run_nft(std::string commands) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    return fail(Errc::kIo, "cannot run nft: {}", std::strerror(errno));
  const Fd reading(ends[0]);
  Fd writing(ends[1]);
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, writing.get(), STDOUT_FILENO);
  ::posix_spawn_file_actions_adddup2(&actions, writing.get(), STDERR_FILENO);
  std::string program = "nft", numeric = "-n";
  const std::array<char*, 4> arguments{program.data(), numeric.data(), commands.data(), nullptr};
  pid_t child = 0;
  const int problem = ::posix_spawnp(&child, "nft", &actions, nullptr, arguments.data(), environ);
  ::posix_spawn_file_actions_destroy(&actions);
  if (problem == ENOENT)
    return fail(Errc::kNotFound, "a shared address needs the program nft: install the package nftables");
  if (problem != 0) return fail(Errc::kIo, "cannot run nft: {}", std::strerror(problem));
  writing.reset();
  std::string output;
  std::array<char, 4096> buffer{};
  for (ssize_t got = 0; (got = ::read(reading.get(), buffer.data(), buffer.size())) > 0;)
    output.append(buffer.data(), static_cast<std::size_t>(got));
  int status = 0;
  if (::waitpid(child, &status, 0) == child && status == 0) return output;
  return fail(Errc::kIo, "nft failed: {}", output.substr(0, output.find('\n')));
}

// A kernel without nftables has no tables either, so only a table that is listed has to be readable.
Result<Shares> shares_in_kernel(const std::string& table) {
  const auto tables = run_nft("list tables ip");
  if (!tables || tables->find(fmt::format("table ip {}\n", table)) == std::string::npos) return Shares{};
  return run_nft("list table ip " + table).map(read_shares);
}

Result<void> receive_multicast(const Link& link, const Mac& mac, bool wanted) {
  const Fd socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ifreq request{};
  link.name.copy(request.ifr_name, IFNAMSIZ - 1);
  request.ifr_hwaddr.sa_family = AF_UNSPEC;
  std::memcpy(request.ifr_hwaddr.sa_data, mac.data(), mac.size());
  if (::ioctl(socket.get(), wanted ? SIOCADDMULTI : SIOCDELMULTI, &request) == 0 || !wanted) return {};
  return fail(Errc::kIo, "{} cannot receive frames for {}: {}", link.name, to_string(mac),
              std::strerror(errno));
}

}  // namespace

Result<ShareFilter> ShareFilter::open(const Address& address) {
  const std::string table = share_table(address), path = state_directory() + "/" + table + ".lock";
  ::mkdir(state_directory().c_str(), 0755);
  Fd lock(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!lock.open() || ::flock(lock.get(), LOCK_EX) != 0)
    return fail(Errc::kIo, "cannot lock {}: {}", path, std::strerror(errno));
  auto shares = shares_in_kernel(table);
  if (!shares) return fail(shares.error());
  return ShareFilter(std::move(lock), std::move(*shares));
}

Result<void> ShareFilter::change(const SharedAddress& shared, const Link& link, const Shares& shares) {
  if (const auto ran = run_nft(share_script(shared, link.index, shares)); !ran) return fail(ran.error());
  shares_ = shares;
  return receive_multicast(link, shared.mac, !shares.here.empty());
}

}  // namespace systole::agents
