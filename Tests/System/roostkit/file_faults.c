// Preloaded into a node by file_faults.py. It applies the rules in the shared file RULES to reads and syncs.

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { RULE_COUNT = 64, READ = 1, SYNC = 2, STEP_MILLISECONDS = 5 };

/// As `Rule` in file_faults.py.
typedef struct {
    /// 0 while the rule is off. It is written last.
    _Atomic int64_t operation;
    _Atomic int64_t calls;
    int64_t skip, times, error, milliseconds, start, end;
    char pattern[960];
} rule;

static rule *rules;

__attribute__((constructor)) static void map_rules(void) {
    int file = open(RULES, O_RDWR | O_CLOEXEC);
    // A child in a sandbox may not see the file.
    if (file < 0) return;
    void *memory = mmap(NULL, RULE_COUNT * sizeof(rule), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (memory != MAP_FAILED) rules = memory;
    close(file);
}

static void find_path(int file, char path[PATH_MAX]) {
    char link[32];
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, PATH_MAX - 1);
    if (length > 0) path[length] = 0;
}

/// Waits as the rules say. Returns nonzero, with errno set, if the call must fail.
static int fails(int operation, int file, int64_t offset, size_t count) {
    char path[PATH_MAX];
    path[0] = 0;
    for (rule *each = rules; rules != NULL && each < rules + RULE_COUNT; each++) {
        if (each->operation != operation) continue;
        if (path[0] == 0) find_path(file, path);
        if (fnmatch(each->pattern, path, FNM_PATHNAME) != 0) continue;
        if (operation == READ) {
            if (offset < 0) offset = lseek(file, 0, SEEK_CUR);
            if (offset >= each->end || offset + (int64_t)count <= each->start) continue;
        }
        int64_t number = each->calls++ - each->skip;
        if (number < 0 || number >= each->times) continue;
        for (int64_t left = each->milliseconds; left > 0 && each->operation != 0; left -= STEP_MILLISECONDS) {
            usleep(STEP_MILLISECONDS * 1000);
        }
        if (each->error == 0) continue;
        errno = (int)each->error;
        return 1;
    }
    return 0;
}

ssize_t read(int file, void *buffer, size_t count) {
    return fails(READ, file, -1, count) ? -1 : syscall(SYS_read, file, buffer, count);
}

ssize_t pread(int file, void *buffer, size_t count, off_t offset) {
    return fails(READ, file, offset, count) ? -1 : syscall(SYS_pread64, file, buffer, count, offset);
}

ssize_t pread64(int file, void *buffer, size_t count, off64_t offset) { return pread(file, buffer, count, offset); }

int fsync(int file) { return fails(SYNC, file, 0, 0) ? -1 : (int)syscall(SYS_fsync, file); }

int fdatasync(int file) { return fails(SYNC, file, 0, 0) ? -1 : (int)syscall(SYS_fdatasync, file); }
