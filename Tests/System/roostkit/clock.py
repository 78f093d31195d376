"""A wall clock that is ahead, for a node's whole life. Under libfaketime such a node does not become ready."""
import subprocess

SOURCE = """
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *time) {
    int result = (int)syscall(SYS_clock_gettime, clock, time);
    if (result == 0 && clock == CLOCK_REALTIME) time->tv_sec += SECONDS;
    return result;
}
"""


def ahead(folder, hours):
    """The environment for it."""
    library = str(folder / "clock.so")
    subprocess.run(["cc", "-shared", "-fPIC", f"-DSECONDS={round(hours * 3600)}", "-o", library, "-xc", "-"], input=SOURCE, text=True, check=True)
    return {"LD_PRELOAD": library}
