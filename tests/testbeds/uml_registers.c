// Preloaded into user-mode-linux, so that it also runs on processors with AMX.
//
// Its version 6.1 saves a process's vector registers in a buffer that ends before those of AMX, and the host
// refuses to restore less than all registers. Guests cannot enable AMX, so the rest is filled with zeros.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <linux/ptrace.h>
#include <string.h>
#include <sys/types.h>
#include <sys/uio.h>

static long (*real_ptrace)(int, ...);

__attribute__((constructor)) static void find_real_ptrace(void) { real_ptrace = dlsym(RTLD_NEXT, "ptrace"); }

long ptrace(int request, pid_t pid, void* address, void* data) {
  if (request != PTRACE_SETREGSET || address != (void*)NT_X86_XSTATE)
    return real_ptrace(request, pid, address, data);

  static char padded[1 << 16];  // The guest has one processor, and small stacks.
  const struct iovec* given = data;
  if (given->iov_len > sizeof padded) return real_ptrace(request, pid, address, data);
  memcpy(padded, given->iov_base, given->iov_len);
  struct iovec all = {padded, sizeof padded};  // The host takes as much as it needs.
  return real_ptrace(request, pid, address, &all);
}
