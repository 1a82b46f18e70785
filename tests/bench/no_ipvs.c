// Preloaded into keepalived by balancer.py: its IPVS socket options succeed and find an empty table.
#define _GNU_SOURCE
#include <errno.h>
#include <linux/ip_vs.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static int is_ipvs(int level, int name) { return level == 0 && name >= IP_VS_BASE_CTL && name <= IP_VS_SO_SET_MAX; }

int setsockopt(int fd, int level, int name, const void* value, socklen_t size) {
  return is_ipvs(level, name) ? 0 : (int)syscall(SYS_setsockopt, fd, level, name, value, size);
}

int getsockopt(int fd, int level, int name, void* value, socklen_t* size) {
  if (!is_ipvs(level, name)) return (int)syscall(SYS_getsockopt, fd, level, name, value, size);
  if (name != IP_VS_SO_GET_INFO) {
    errno = ESRCH;
    return -1;
  }
  memset(value, 0, *size);
  ((struct ip_vs_getinfo*)value)->version = IP_VS_VERSION_CODE;
  return 0;
}
