#define _GNU_SOURCE
#include "CPictures.h"

#include <errno.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#if defined(__x86_64__)
#define OWN_ARCHITECTURE AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define OWN_ARCHITECTURE AUDIT_ARCH_AARCH64
#endif

#ifdef OWN_ARCHITECTURE
#define FIELD(name) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, name))
#define IF(test, value, yes, no) BPF_JUMP(BPF_JMP | BPF_K | (test), value, yes, no)
#define END(action) BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_##action)
#define ALLOW(call) IF(BPF_JEQ, __NR_##call, 0, 1), END(ALLOW)
#define REFUSE(call) IF(BPF_JEQ, __NR_##call, 0, 1), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EACCES)

/* For all threads, so that none can be made to work for another. */
static void filter(struct sock_filter *rules, size_t count) {
    struct sock_fprog program = {(unsigned short)count, rules};
    syscall(__NR_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, &program);
}
#endif

void roost_forbid_calls(void) {
#ifdef OWN_ARCHITECTURE
    struct sock_filter rules[] = {
        FIELD(arch), IF(BPF_JEQ, OWN_ARCHITECTURE, 1, 0), END(KILL_PROCESS),
        FIELD(nr),
        /* Memory, but none that can be executed. */
        IF(BPF_JEQ, __NR_mmap, 1, 0), IF(BPF_JEQ, __NR_mprotect, 0, 4),
        FIELD(args[2]), IF(BPF_JSET, PROT_EXEC, 0, 1), END(KILL_PROCESS), END(ALLOW),
        ALLOW(brk), ALLOW(munmap), ALLOW(mremap), ALLOW(madvise), ALLOW(getrandom),
        ALLOW(read), ALLOW(write), ALLOW(futex), ALLOW(sched_yield), ALLOW(clock_gettime), ALLOW(rt_sigreturn),
        ALLOW(exit), ALLOW(exit_group),
        /* The C library looks for settings and goes on without them. */
        REFUSE(openat), END(KILL_PROCESS),
    };
    filter(rules, sizeof(rules) / sizeof(rules[0]));
#endif
}

void roost_forbid_connections(void) {
#ifdef OWN_ARCHITECTURE
    struct sock_filter rules[] = {
        FIELD(arch), IF(BPF_JEQ, OWN_ARCHITECTURE, 1, 0), END(KILL_PROCESS),
        FIELD(nr),
#ifdef __x86_64__
        /* The same calls by other numbers. */
        IF(BPF_JGE, 0x40000000, 0, 1), END(KILL_PROCESS),
#endif
        REFUSE(socket), REFUSE(io_uring_setup), REFUSE(ptrace), REFUSE(process_vm_readv), REFUSE(process_vm_writev),
        REFUSE(kill), END(ALLOW),
    };
    filter(rules, sizeof(rules) / sizeof(rules[0]));
#endif
}
