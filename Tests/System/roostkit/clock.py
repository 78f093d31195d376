"""A wall clock that is ahead, for a node's whole life. Under libfaketime such a node does not become ready."""
import subprocess

from roostkit.c_programs import COMPILER

SOURCE = """
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *time) {
    int result = (int)syscall(SYS_clock_gettime, clock, time);
    if (result == 0 && clock == CLOCK_REALTIME) time->tv_sec += *SWITCH && access(SWITCH, F_OK) ? 0 : SECONDS;
    return result;
}

#ifdef WITH_TLS
time_t time(time_t *result) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (result) *result = now.tv_sec;
    return now.tv_sec;
}
#endif
"""


def ahead(folder, hours, with_tls=False, switch=""):
    """The environment for it. Nodes that are a day ahead accept each other's certificates only `with_tls`.

    With a `switch`, the clock is ahead only while that file exists."""
    library = str(folder / "clock.so")
    subprocess.run([COMPILER, "-shared", "-fPIC", f'-DSWITCH="{switch}"', f"-DSECONDS={round(hours * 3600)}", "-o", library, "-xc", "-"], input="#define WITH_TLS\n" * with_tls + SOURCE, text=True, check=True)
    return {"LD_PRELOAD": library}
